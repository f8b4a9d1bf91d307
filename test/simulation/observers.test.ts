/** Runs with observers are judged by the quorums of the voters. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { MakeServer } from '../../src/harness/interfaces/nodes.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { type RunOutcome, runSimulated } from '../../src/harness/run/one-run.ts';
import type { EnsembleSpec } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { workloads } from '../../workloads/index.ts';
import { votingObservers } from './broken-servers.ts';

function run(
  nodes: number,
  observers: number,
  makeServer?: MakeServer,
  settings: Partial<EnsembleSpec> = {},
): RunOutcome {
  const workload = workloads.get('register') as Workload;
  const plan = generatePlan({
    seed: '0b5e',
    workload,
    nemesis: ['kill', 'partition-one'],
    nodes,
    observers,
    concurrency: 4,
    timeLimitMs: 6000,
    world: 'simulation',
  });
  const options = { now: () => Date.now(), commit: null };
  return runSimulated(
    { ...plan, cluster: { ...plan.cluster, ...settings } },
    workload,
    makeServer === undefined ? options : { ...options, makeServer },
  );
}

test('observers serve clients under faults, and every check passes', () => {
  const { result, recording } = run(5, 2);
  expect([result.verdict, ...result.reasons]).toEqual(['pass']);
  expect(result.goals.find(({ name }) => name === 'observer synchronized')?.count).toBeGreaterThan(
    1,
  );
  const writes = recording.history.filter(({ f, type }) => f === 'write' && type === 'ok');
  expect(new Set(writes.map(({ node }) => node))).toContain(4);
});

test('observers may follow the followers', () => {
  const { result, recording } = run(5, 2, undefined, { observerMasterPort: 2889 });
  expect([result.verdict, ...result.reasons]).toEqual(['pass']);
  const writes = recording.history.filter(({ f, type }) => f === 'write' && type === 'ok');
  expect(writes.some(({ node = 0 }) => node > 3)).toBe(true);
  const events = [...recording.events.values()].flat();
  const synced = events.filter(({ act, args }) => {
    return act === 'SyncChosen' && 'learner' in args && Number(args.learner) > 3;
  });
  expect(synced.length).toBeGreaterThan(2);
});

test('an ensemble whose observers vote is found', () => {
  const { result } = run(3, 1, votingObservers);
  expect(result.verdict).toBe('violation');
  const found = result.checks.filter(({ verdict }) => verdict === 'violation');
  expect(found.map(({ checker }) => checker)).toContain('durability-events');
});
