/** Servers without a leader serve reads: old data, but only what was committed, and never a write. */
import { expect, test } from 'vitest';
import { zk } from '../../src/api/client.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { onEveryNode, type Workload } from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanFault } from '../../src/harness/plan/plan.ts';
import { type RunOutcome, runSimulated } from '../../src/harness/run/one-run.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureNode,
  finalReads,
  operationsOf,
  planClients,
} from '../../workloads/shared/operations.ts';
import { timed } from '../support/harness/fault-timing.ts';

const NAMES = ['1', '2', '3'];

/** Many writes are under way at any time, so that a lost leader has some that were never committed. */
const reading: Workload = {
  name: 'reading',
  title: 'Reads of clients that accept servers without a leader',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: 60, gapMs: 100 }, ({ client, push, more, prng }) => {
      while (more()) {
        if (client % 2 === 0) push({ f: 'setData', key: `/x/${prng.pick(NAMES)}`, after: 10 });
        else push({ f: prng.pick(['look', 'look', 'look', 'bye']) });
      }
    }),
    workloadParams: {},
  }),
  *setup() {
    yield* ensureNode('/x');
    for (const name of NAMES) yield* ensureNode(`/x/${name}`);
  },
  operation: operationsOf('reading', {
    *setData({ id, key = '' }) {
      const { stat } = yield* zk.setData(key, id);
      return { type: 'ok', value: id, zxid: formatHex(stat.mzxid) };
    },
    *look() {
      for (const name of NAMES) yield* zk.getData(`/x/${name}`);
      return { type: 'ok', value: { isReadOnly: (yield* zk.session()).isReadOnly === true } };
    },
    /** The next session may begin on a server without a leader. */
    *bye() {
      yield* zk.close();
      return { type: 'ok' };
    },
  }),
  final: onEveryNode(() => finalReads(NAMES.map((name) => `/x/${name}`))),
  goals: [mustSucceed('setData', 'look')],
  checkers: [],
};

/**
 * The leader is alone for eight seconds, with writes that the others never commit. New clients may find it, and it serves
 * reads two seconds after its role has ended, or a tick after.
 */
function run(): RunOutcome {
  const plan = generatePlan({
    ...{ seed: '5eed', workload: reading, nemesis: ['none'], nodes: 3, concurrency: 5 },
    ...{ timeLimitMs: 10_000, world: 'simulation' },
  });
  const alone: PlanFault = {
    ...{ id: 'f1', kind: 'partition-one', target: { pick: 'leader' }, params: {} },
    ...timed(1000, 8000),
  };
  const cluster = { ...plan.cluster, readOnlyMode: 1 };
  return runSimulated({ ...plan, cluster, faults: [alone] }, reading, {
    now: () => Date.now(),
    commit: null,
  });
}

test('a server without a leader answers reads with what was committed', () => {
  const { result, recording } = run();
  expect([result.verdict, ...result.reasons].join('\n')).toBe('pass');
  const looks = recording.history.filter(({ type, value }) => {
    return type === 'ok' && (value as { isReadOnly?: boolean } | undefined)?.isReadOnly === true;
  });
  expect(looks.length).toBeGreaterThan(2);
});
