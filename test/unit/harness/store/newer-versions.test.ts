/** A file of a newer version is refused by name, and nothing is changed. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { createServer } from '../../../../src/api/server.ts';
import { readEvidence } from '../../../../src/cli/commands/claims/claims-files.ts';
import { readStored } from '../../../../src/cli/shared/stored/kill-matrix.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { findCampaign } from '../../../../src/jobs/campaign/files.ts';
import { createServers, findServers } from '../../../../src/local/local-servers.ts';
import { Store } from '../../../../src/report/store-page/index.ts';
import {
  filesIn,
  scratchFolder,
  setFields,
  umpire,
  unpack,
} from '../../../support/cli/releases.ts';

function withNewer(part: string, file: string): string {
  const path = unpack('ca8249e8', part);
  setFields(join(path, file), { v: 99 });
  return path;
}

const refusalOf = (file: string): RegExp =>
  new RegExp(`${file.replace('/', '[\\\\/]')} is .* of version 99, and this`);

test.each([
  ['runs/lock', 'plan.json', ['check', 'report', 'replay', 'shrink']],
  ['runs/lock', 'result.json', ['check', 'report', 'replay', 'shrink']],
  ['runs/lock', 'recording.json', ['check', 'report']],
  ['runs/lock', 'events/2.ndjson', ['check', 'report']],
  ['shard', 'result.json', ['check', 'report', 'replay', 'shrink']],
  ['shard', 'shard.json', ['merge']],
])('%s/%s', async (part, file, commands) => {
  const path = withNewer(part, file);
  const before = filesIn(path);
  for (const command of commands)
    await expect(umpire(command, path)).rejects.toThrow(refusalOf(file));
  expect(filesIn(path)).toEqual(before);
});

test('a campaign, evidence and a kill matrix', () => {
  const store = dirname(withNewer('campaign', 'old/campaign.json'));
  expect(() => findCampaign(store, 'old')).toThrow(refusalOf('campaign.json'));
  const evidence = withNewer('evidence', 'C3.simulation.json');
  expect(() => readEvidence(evidence)).toThrow(refusalOf('C3.simulation.json'));
  const matrix = withNewer('kill-matrix.json', '');
  expect(() => readStored(matrix)).toThrow(refusalOf('kill-matrix.json'));
});

test('the list of a store shows the reason in place of the verdict', () => {
  const [entry] = new Store(dirname(withNewer('runs/lock', 'result.json'))).read();
  expect(entry?.verdict).toBe('unknown');
  expect(entry?.sentence).toMatch(refusalOf('result.json'));
});

test('a directory of server start, which also opens without a version', () => {
  const folder = scratchFolder();
  createServers(folder, 1, 2181);
  const file = join(folder, 'server-1/umpire-server.json');
  setFields(file, { v: 99 });
  expect(() => findServers(folder)).toThrow(refusalOf('umpire-server.json'));
  rmSync(file);
  expect(findServers(folder)).toHaveLength(1);
});

test.each(['log', 'snapshot'])('the %s files of a server', async (kind) => {
  const dataDir = unpack('ca8249e8', 'data');
  const folder = join(dataDir, 'version-2');
  for (const name of readdirSync(folder).filter((one) => one.startsWith(kind))) {
    const bytes = readFileSync(join(folder, name));
    bytes.writeInt32BE(99, 4);
    writeFileSync(join(folder, name), bytes);
  }
  const before = filesIn(folder);
  await expect(createServer({ dataDir })).rejects.toThrow(new RegExp(`${kind}\\.1.*version 99`));
  expect(filesIn(folder)).toEqual(before);
});

test.each(['null', '[]', '{"v":"1"}', '{"v":0}', '{"v":1.5}'])(
  'the result %s is damaged',
  (text) => {
    const run = new RunDirectory(scratchFolder());
    run.write('result.json', text);
    expect(() => run.readResult()).toThrow('result.json is damaged');
  },
);
