/** A stored run shows its messages in `umpire report`, in whichever format it has them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { MessageTrace } from '../../../../src/harness/messages/message-trace.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { evidenceOf, loadRun, saveRun } from '../../../../src/jobs/stored/stored-run.ts';
import { scratchFolder, setFields, umpire, unpack } from '../../../support/cli/releases.ts';

async function reportedTrace(run: string): Promise<MessageTrace> {
  await umpire('report', run);
  const page = readFileSync(join(run, 'report.html'), 'utf8');
  expect(page).toContain('See it happen');
  const [, encoding, data = ''] = /data-encoding="(\w+)">([^<]*)/.exec(page) ?? [];
  const json = encoding === 'json' ? data : gunzipSync(Buffer.from(data, 'base64')).toString();
  return JSON.parse(json).messageTrace;
}

test('the film of a release, whose cuts are those of its partitions', async () => {
  const run = unpack('ca8249e8', 'runs/planted');
  const file = join(run, 'recording.json');
  const { flights } = JSON.parse(readFileSync(file, 'utf8')).film;
  setFields(file, { faults: [{ kind: 'partition-one', nodes: [2], applied: 5000 }] });
  const { messages, cuts, nodeNames } = await reportedTrace(run);
  expect(messages.map(({ text }) => text)).toEqual(flights.map(({ message }) => message));
  expect(messages[flights.findIndex(({ from }) => from === -2)]?.from).toBe('client 1');
  expect(cuts).toHaveLength(nodeNames.length - 1);
  expect(cuts[0]).toEqual({ from: 2, to: 1, fromUs: 5, toUs: null });
});

test('the film of programs, in the format of d06119f5', async () => {
  const run = unpack('ca8249e8', 'runs/planted');
  const programFilm = {
    ...{ toUs: 9, programs: ['test', 'n1'], omitted: 7 },
    messages: [
      { from: 'test', to: 'n1', text: 'GET /', sentUs: 1, arrivedUs: 2 },
      { from: 'n1', to: 'zk-1', text: 'ping', sentUs: 4, arrivedUs: null },
    ],
    cuts: [{ from: 'n1', to: 'zk-1', fromUs: 3, toUs: null }],
  };
  setFields(join(run, 'recording.json'), { film: undefined, programFilm });
  expect(await reportedTrace(run)).toEqual({
    ...{ fromUs: 0, toUs: 9, nodeNames: ['node 1'], omitted: 7 },
    messages: [
      { from: 'test', to: 1, text: 'GET /', sentUs: 1, dueUs: 2, arrivedUs: 2 },
      { from: 1, to: 'zk-1', text: 'ping', sentUs: 4, dueUs: 4, arrivedUs: null },
    ],
    cuts: [{ from: 1, to: 'zk-1', fromUs: 3, toUs: null }],
  });
});

test('a new run has its messages only in messages.json, and a newer version is refused', async () => {
  const { plan, result, recording } = loadRun(unpack('ca8249e8', 'runs/planted'));
  const run = scratchFolder();
  saveRun(new RunDirectory(run), plan, result, recording, evidenceOf(recording));
  expect(readFileSync(join(run, 'recording.json'), 'utf8')).not.toContain('sentUs');
  expect(await reportedTrace(run)).toEqual(recording.messageTrace);
  setFields(join(run, 'messages.json'), { v: 99 });
  await expect(umpire('report', run)).rejects.toThrow(
    /messages\.json is a message trace of version 99/,
  );
});
