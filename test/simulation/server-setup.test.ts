/** Simulated servers with the setup that default plans draw: a purge, clean stops, and disks that fail or are damaged. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { ClusterSpec, Plan, PlanFault, SimulationKnobs } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { defaultThresholds } from '../../src/server/core/context/thresholds.ts';
import { readServerDisk } from '../../src/systems/zookeeper/facts/disk-evidence.ts';
import { tunedConfig } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { tune } from '../../src/systems/zookeeper/nodes/tuning.ts';
import { workloads } from '../../workloads/index.ts';
import { timed } from '../support/harness/fault-timing.ts';

const workload = workloads.get('unique-ids') as Workload;
const base = generatePlan({
  seed: '1',
  workload,
  nemesis: [],
  nodes: 3,
  concurrency: 2,
  timeLimitMs: 1500,
  world: 'process',
});

function fault(kind: string, node: number, params: PlanFault['params'] = {}): PlanFault {
  return { id: 'f1', kind, target: { nodes: [node] }, params, ...timed(700, 600) };
}

/** Runs a plan that must pass, and returns what its last server has left. */
function run(cluster: Partial<ClusterSpec>, ...faults: PlanFault[]) {
  const plan: Plan = { ...base, cluster: { ...base.cluster, ...cluster }, faults };
  const { result, recording } = runSimulated(plan, workload, { now: () => 0, commit: null });
  expect(result.verdict, result.sentence).toBe('pass');
  const { nodes } = plan.cluster;
  const files = recording.files.get(nodes) ?? expect.fail('no files');
  return { files, log: recording.logs.get(nodes)?.join('\n') };
}

test('each threshold is lowered in some plans, and keeps its default in others', () => {
  const drawn = Array.from({ length: 80 }, (_, seed) =>
    tunedConfig(tune({ ...base, seed: `${seed}` }).cluster),
  );
  for (const [name, usual] of Object.entries(defaultThresholds)) {
    const values = drawn.map(({ thresholds = {} }) => Reflect.get(thresholds, name));
    expect(Math.min(...values), name).toBeLessThan(usual);
    expect(Math.max(...values), name).toBe(usual);
  }
});

test('time limits grow with the settings that slow a plan down', () => {
  const limitsWith = (slow: Partial<SimulationKnobs>) => {
    const simulation = { ...base.knobs.simulation, ...slow };
    const { cluster, knobs, final } = tune({
      ...base,
      cluster: { ...base.cluster, tickTimeMs: 200, initLimit: 10, syncLimit: 3 },
      knobs: { ...base.knobs, sessionTimeoutMs: 800, timeLimitMs: 12_000, simulation },
    });
    const { initLimit = 0, syncLimit } = cluster;
    return { initLimit, syncLimit, sessionMs: knobs.sessionTimeoutMs, finalMs: final.timeoutMs };
  };
  expect(limitsWith({})).toEqual({ initLimit: 10, syncLimit: 3, sessionMs: 800, finalMs: 60_000 });
  expect(200 * limitsWith({ windowBytes: 100 }).initLimit).toBeGreaterThan(12_000);
  const slow = limitsWith({ diskLatencyMs: [1, 2000] });
  expect(200 * slow.initLimit).toBeGreaterThan(16 * 2000);
  expect(slow.syncLimit).toBeGreaterThan(40);
  expect(slow.sessionMs).toBeGreaterThan(3 * 4 * 2000);
  expect(slow.finalMs).toBeGreaterThan(60_000);
});

test('the checkers get the whole log after a purge, and know when they do not', () => {
  const { files } = run({
    nodes: 1,
    snapCount: 4,
    purgeIntervalMs: 300,
    isSnapshotCompressed: 1,
    hasLogDirectory: 1,
  });
  const { log, lastZxid, hasLogGap } = readServerDisk(files);
  expect([BigInt(log.length), hasLogGap]).toEqual([lastZxid, undefined]);
  const present = new Map([...files].filter(([name]) => !name.startsWith('.')));
  expect(readServerDisk(present)).toMatchObject({ hasLogGap: true, lastZxid, problems: [] });
});

test('a server that does not end in time after SIGTERM is a violation', () => {
  const cluster = { nodes: 1, preallocationSizeBytes: 1024 };
  run(cluster, fault('kill', 1, { graceMs: 1000 }));
  expect(() => run(cluster, fault('kill', 1, { graceMs: 0.1 }))).toThrow('after SIGTERM');
});

test.each([
  ['disk-full', {}, /ended with code 1: .*no-space/],
  ['disk-error', { operation: 'write' }, /ended with code 1: append .*io-error/],
  ['disk-error', { operation: 'flush' }, /ended with code 1: flush.*io-error/],
  ['damage-wipe', {}, /ended with code 3: .*no snapshot/],
])('a single server stops at %s %j, and is started again', (kind, params, line) => {
  expect(run({ nodes: 1, healsLostData: 1 }, fault(kind, 1, params)).log).toMatch(line);
});

test('a member with a wiped disk heals', () => {
  expect(run({ healsLostData: 1 }, fault('damage-wipe', 3)).log).toContain('healed');
});

test('an older copy loses acknowledged writes of a single server, which the checkers report', () => {
  expect(() => run({ nodes: 1 }, fault('damage-older', 1))).toThrow("expected 'violation'");
});
