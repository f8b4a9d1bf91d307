import { expect, test } from 'vitest';
import { generatePlan } from '../../../../../src/harness/generate/generator.ts';
import { runSimulated } from '../../../../../src/harness/run/one-run.ts';
import { durability } from '../../../../../src/systems/zookeeper/checkers/durability.ts';
import { acknowledgedWrites } from '../../../../../src/systems/zookeeper/facts/acknowledged.ts';
import { workloads } from '../../../../../workloads/index.ts';
import { callOf, connectionOf, disksWith } from '../checkers/evidence.ts';

test.each([...workloads])('both checks of durability look at every write of %s', (_, workload) => {
  const plan = generatePlan({
    ...{ seed: '1', workload, world: 'simulation', nodes: 3, concurrency: 2 },
    ...{ nemesis: ['none'], timeLimitMs: 1000 },
  });
  const { recording, result } = runSimulated(plan, workload, { now: () => 0, commit: null });
  const asked = new Map();
  let count = 0;
  for (const { type, client, xid, request, reply } of recording.sessions) {
    if (type === 'request') asked.set(`${client} ${xid}`, request.op);
    if (type !== 'reply' || reply.error !== undefined) continue;
    if (['create', 'setData', 'delete'].includes(asked.get(`${client} ${xid}`))) count++;
  }
  const checks = result.checks.filter(({ checker }) => checker.startsWith('durability'));
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'pass']);
  for (const { looked } of checks) expect(looked).toBeGreaterThanOrEqual(count);
});

const create = { op: 'create', path: '/q/n-', data: null, flags: 3 };
const statOf = (czxid: number, ephemeralOwner: string) => ({
  ...{ czxid, mzxid: czxid, pzxid: czxid, ctime: 0, mtime: 0, ephemeralOwner },
  ...{ version: 0, cversion: 0, aversion: 0, dataLength: 0, numChildren: 0 },
});
const exists = (path: string) => ({ op: 'exists', path, watch: false });

test('a write counts if it succeeded, or if its client found its own node', () => {
  const sessions = connectionOf(2, 5, [
    ...callOf(1, create, 7, { path: '/q/n-0' }),
    ...callOf(2, exists('/q/n-0'), 7, { stat: statOf(7, '0x1') }),
    ...callOf(3, create, 8, { error: 'NoNode' }),
    ...callOf(4, { op: 'multi', operations: [create] }, 9, { results: [{ error: 'NoNode' }] }),
    ...callOf(5, exists('/q/n-1'), 12, { stat: statOf(10, '0x1') }),
    ...callOf(6, exists('/q/n-2'), 12, { stat: statOf(11, '0x2') }),
    ...callOf(7, { op: 'close' }, 13),
  ]);
  expect(acknowledgedWrites({ history: [], sessions })).toMatchObject([
    { zxid: 7n, path: '/q/n-0', isAnswered: true },
    { zxid: 10n, path: '/q/n-1', isAnswered: false },
  ]);
});

test('a lost write names its operation, whatever that is called', () => {
  const operation = { process: 4, client: 4, f: 'any-name' };
  const history = [
    { ...operation, index: 0, type: 'invoke', time: 1e9 },
    { ...operation, index: 1, type: 'ok', time: 3e9, session: '0x1' },
  ];
  const sessions = connectionOf(2, 2e9, callOf(1, create, 7, { path: '/q/n-0' }));
  const [{ anomalies, loss }] = durability.check({
    history,
    sessions,
    events: new Map(),
    disks: disksWith([]),
  });
  expect(anomalies[0].message).toBe(
    "create /q/n-0 (zxid 0x7) was acknowledged to client 4 by server 2 at 2.000 s, but it is on no server's disk after the run",
  );
  expect(loss).toEqual({ lost: 1, acknowledged: 1, entries: [1] });
});
