/** A stored file that parses, but has a wrong member, is refused with the name of that member. */

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { findCampaign, readRuns } from '../../../../src/jobs/campaign/files.ts';
import { umpire, unpack } from '../../../support/cli/releases.ts';

function edited(part, file, from, to) {
  const path = unpack('ca8249e8', part);
  const text = readFileSync(join(path, file), 'utf8');
  expect(text).toMatch(from);
  writeFileSync(join(path, file), text.replace(from, to));
  return path;
}

const refusal = (why) => ({ code: 'damaged-file', why: expect.stringContaining(why) });

test.each([
  ['shard', 'shard.json', /"seed": "\w+"/, '"seed": null', 'merge', 'options.seed'],
  ['shard', 'runs.ndjson', /"ok":(\d+)/, '"ok":"$1"', 'merge', 'result.counts'],
  ['shard', 'runs.ndjson', /"sentence":/, '"other":', 'merge', 'result.sentence'],
  ['runs/lock', 'sessions.ndjson', /"type":"\w+"/, '"type":null', 'check', 'line 1'],
  ['runs/lock', 'sessions.ndjson', /.+/s, '', 'check', 'it is empty'],
])('%s/%s with %s as %s', async (part, file, from, to, command, why) => {
  await expect(umpire(command, edited(part, file, from, to))).rejects.toMatchObject(refusal(why));
});

test('the options and the runs of a campaign', () => {
  const options = edited('campaign', 'old/campaign.json', /"seed": "\w+"/, '"seed": 7');
  expect(() => findCampaign(dirname(options), 'old')).toThrow(
    expect.objectContaining(refusal('options.seed')),
  );
  const runs = edited('campaign', 'old/runs.ndjson', /"index":(\d+)/, '"index":"$1"');
  expect(() => readRuns(new RunDirectory(join(runs, 'old')))).toThrow(
    expect.objectContaining(refusal('index')),
  );
});
