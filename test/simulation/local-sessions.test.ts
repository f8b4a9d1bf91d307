/** Sessions that only one server knows, until they create an ephemeral node. */

import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { treeWorkload } from '../../workloads/tree/workload.ts';
import { sized } from '../support/setup/size.ts';

const workload = treeWorkload();

test.each(sized(['5eed'], ['5eed', 'a1', 'b2', 'c3', 'd4', 'e5']))(
  'keep the contract of ZooKeeper (seed %s)',
  (seed) => {
    const plan = generatePlan({
      ...{ seed, workload, nemesis: ['kill', 'partition-one', 'client-cut'], nodes: 3 },
      ...{ concurrency: 4, timeLimitMs: 5000, world: 'simulation' },
    });
    const cluster = { ...plan.cluster, localSessions: 1 };
    const settings = { now: () => Date.now(), commit: null };
    const { result, recording } = runSimulated({ ...plan, cluster }, workload, settings);
    expect([result.verdict, ...result.reasons].join('\n')).toBe('pass');
    const events = [...recording.events.values()].flat();
    const upgraded = new Set(
      events.flatMap(({ act, args }) =>
        act === 'SessionCreated' ? [(args as { readonly session: string }).session] : [],
      ),
    );
    const sessions = new Set(recording.history.flatMap(({ session = [] }) => session));
    expect(upgraded.size).toBeGreaterThan(0);
    expect(sessions.size).toBeGreaterThan(upgraded.size);
  },
);
