/** The values of nodes are exact on every path, and no reply is dropped. */

import { expect, test } from 'vitest';
import { RpcError } from '../../src/api/node.ts';
import { simulateNode } from '../../src/api/systems.ts';
import { exactText } from '../../src/base/exact-text.ts';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { evidenceOf, loadRun, saveRun } from '../../src/jobs/stored/stored-run.ts';
import { parseMessage } from '../../src/systems/maelstrom/protocol/parse-message.ts';
import { scratchFolder, umpire } from '../support/cli/releases.ts';
import { pairs } from '../support/maelstrom/nodes.ts';

const small = { nodes: 1, rate: 20, timeLimitMs: 1000, seed: '5eed' };
const BIG = 2n ** 70n;

test('large ids differ, also in the stored run', async () => {
  let id = BIG;
  const { plan, result, recording } = simulateNode(
    (node) => node.on('generate', () => ({ id: id++ })),
    { ...small, workload: 'unique-ids' },
  );
  expect(result.verdict).toBe('pass');
  const folder = scratchFolder();
  saveRun(
    new RunDirectory(folder),
    { ...plan, system: 'maelstrom' },
    result,
    recording,
    evidenceOf(recording),
  );
  const { history, wires } = loadRun(folder).recording;
  expect(history).toEqual(recording.history);
  expect(wires).toEqual(recording.wires);
  expect((await umpire('check', folder)).exitCode).toBe(0);
});

test('a message to a node keeps its numbers as they were written', () => {
  const line = `{"src":"a","dest":"b","body":{"n":[${BIG},1.0,-0,1E400,0.12345678901234567890123,"#0#1","#1#2",null]}}`;
  expect(exactText(parseMessage(line))).toBe(`{"message":${line}}`);
});

test('a service separates large keys, and returns bigints and numbers as such', () => {
  const value = [BIG + 1n, 2 ** 60, 0.1];
  let read: unknown;
  simulateNode(
    (node) =>
      node.on('init', function* () {
        yield* node.request('lin-kv', { type: 'write', key: BIG, value });
        yield* node.request('lin-kv', { type: 'write', key: BIG + 1n, value: 0 });
        read = (yield* node.request('lin-kv', { type: 'read', key: BIG })).value;
      }),
    { ...small, workload: 'echo' },
  );
  expect(read).toEqual(value);
});

test('a log may have offsets above 2^53', () => {
  const log: { key: unknown; offset: bigint; msg: unknown }[] = [];
  const committed: Record<string, bigint> = {};
  const { result } = simulateNode(
    (node) => {
      node.on('send', ({ key, msg }) => ({
        offset: BIG + BigInt(log.push({ key, msg, offset: BIG + BigInt(log.length) }) - 1),
      }));
      node.on('poll', ({ offsets }) => {
        const found = Object.entries(offsets).map(([key, from]) => [
          key,
          log
            .filter((one) => one.key === key && one.offset >= from)
            .map((one) => [one.offset, one.msg]),
        ]);
        return { msgs: Object.fromEntries(found) };
      });
      node.on('commit_offsets', ({ offsets }) => void Object.assign(committed, offsets));
      node.on('list_committed_offsets', () => ({ offsets: committed }));
    },
    { ...small, rate: 100, workload: 'kafka' },
  );
  expect(result.reasons).toEqual([]);
});

test.each([
  ['lin-kv', 'cas'],
  ['kafka', 'commit_offsets'],
])('%s does not pass if every %s is refused', (workload, type) => {
  const { result } = simulateNode(
    (node) => {
      pairs.find((pair) => pair.workload === workload)?.right(node);
      node.on(type, () => {
        throw new RpcError(11);
      });
    },
    { ...small, timeLimitMs: 4000, workload },
  );
  expect(result.verdict).toBe('not-exercised');
  expect(result.sentence).toContain(`no ${type} succeeded`);
});

test('a reply with its number as a text is a violation of the named node', () => {
  const { result } = simulateNode(
    (node) =>
      node.on('echo', ({ echo, msg_id: id }, from) => {
        node.send(from, { type: 'echo_ok', echo, in_reply_to: `${id}` });
        return { echo };
      }),
    { ...small, workload: 'echo', nodeNames: 'db7' },
  );
  expect(result.sentence).toMatch(/^Wrong answer: db7 answered .* "in_reply_to" is a text/);
});

test('a broken message just before the end of the run is reported', () => {
  const breakingAt = (ms: number) =>
    simulateNode(
      (node) => {
        node.on('echo', ({ echo }) => ({ echo }));
        node.spawn(function* () {
          yield* node.sleep(ms);
          node.send('nowhere', { type: 'echo_ok' });
        });
      },
      { ...small, workload: 'echo' },
    );
  const endMs = breakingAt(1e6).recording.durationNs / 1e6;
  expect(breakingAt(endMs - 1).result.sentence).toContain('nowhere, which does not exist');
});
