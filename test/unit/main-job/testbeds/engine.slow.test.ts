import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Workload } from '../../../../src/harness/interfaces/workload.ts';
import { checkersIn, judge } from '../../../../src/harness/judge/judge.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import {
  evidenceOf,
  loadRun,
  locateRun,
  saveRun,
  withSystemRecords,
} from '../../../../src/jobs/stored/stored-run.ts';
import { engine } from '../../../../src/main-job/testbeds/engine.ts';
import { traits } from '../../../../src/systems/zookeeper/traits.ts';
import { oneCommit } from '../../../support/schedule/run.ts';

const { generatePlan, simulate, workloads } = engine;
const folder = mkdtempSync(join(tmpdir(), 'umpire-engine-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function planOf(workload: string, nemesis: readonly string[]): Plan {
  return generatePlan({
    seed: '5eed',
    workload: workloads.get(workload) as Workload,
    nemesis,
    nodes: 3,
    concurrency: 3,
    timeLimitMs: 2_500,
    world: 'simulation',
  });
}

describe('engine', () => {
  it('notices an injector that does nothing', () => {
    const plan = planOf('register', ['kill']);
    const { result } = simulate({ plan, isInert: true, keep: 'never' });
    expect(result.verdict).toBe('harness-error');
  });

  it('says so where a workload is not known', () => {
    const plan = { ...planOf('register', []), workload: 'nothing' };
    expect(() => simulate({ plan, keep: 'never' })).toThrow('no workload is called nothing');
  });

  it('reports every checker under a name that list knows, and no others', () => {
    const seen = new Set<string>();
    for (const name of workloads.keys()) {
      const plan = name === 'lockstep' ? oneCommit : planOf(name, []);
      const search = name === 'search' ? { name: 'client/lock', cases: 1 } : undefined;
      const { result } = simulate({ plan: { ...plan, search }, keep: 'never' });
      for (const { checker } of result.checks) seen.add(checker);
    }
    // Only a partition makes a minority.
    const parted = simulate({ plan: planOf('register', ['partition-one']), keep: 'never' });
    const plain = planOf('register', []);
    const purging = { ...plain, cluster: { ...plain.cluster, purgeIntervalMs: 700 } };
    const purged = simulate({ plan: purging, keep: 'never' });
    for (const { checker } of [...parted.result.checks, ...purged.result.checks]) seen.add(checker);
    // Sessions that expired and journals that cannot be read take more than a run without faults.
    for (const name of ['zookeeper-expiry', 'refused-sessions', 'zookeeper-journal'])
      seen.add(name);
    // Only real servers have a zoo.cfg.
    for (const name of ['files', 'peers', 'settings']) seen.add(`production-${name}`);
    // Only a write that loses its answer is judged after a session has moved.
    seen.add('resumed-sessions');
    // A short run may end no role, and draw no operation of a part that only one client uses.
    for (const name of ['complaints', 'returned-errors']) seen.add(name);
    // Only stored runs of earlier releases have findings of their clients.
    seen.add('alone');
    // Only the plans of `tolerance --plans` have a pattern.
    seen.add('who-served');
    // Wires are tapped in the worlds of real servers, where Apache's servers may run too.
    for (const name of ['wire-conformance', 'tap-clients', 'exceptions']) seen.add(name);
    const listed = checkersIn(workloads.values());
    expect([...seen].sort()).toEqual(listed.map(({ name }) => name).sort());
  });
});

describe('stored run', () => {
  it('comes back whole, and is judged as before', () => {
    const plan = planOf('counter', ['kill']);
    const { result, recording } = simulate({ plan, keep: 'always' });
    if (recording === undefined) throw new Error('the recording is missing');
    const directory = new RunDirectory(join(folder, 'run'));
    saveRun(directory, plan, result, recording, evidenceOf(recording, traits));
    const loaded = withSystemRecords(loadRun(directory.path), traits);
    expect(loaded.plan).toEqual(plan);
    expect(loaded.recording.history).toHaveLength(recording.history.length);
    expect([...loaded.recording.files.keys()]).toEqual([1, 2, 3]);
    const workload = workloads.get('counter') as Workload;
    const again = judge(plan, workload, loaded.recording, () => 0);
    expect(again.verdict).toBe(result.verdict);
    expect(again.checks).toEqual(result.checks);
    expect(locateRun(directory.file('plan.json')).directory).toBe(directory.path);
  });

  it('finds the most important run of many', () => {
    const many = new RunDirectory(join(folder, 'many'));
    many.write('result.json', JSON.stringify({ focus: 'runs/one' }));
    many.write('runs/one/plan.json', '{}');
    expect(locateRun(many.path).plan).toBe(many.file('runs/one/plan.json'));
  });

  it('finds the only run of a command that plants bugs, and asks which of several', () => {
    const found = new RunDirectory(join(folder, 'zoo'));
    found.write('other.txt', '');
    expect(() => locateRun(found.path)).toThrow('holds no run that can be repeated');
    found.write('half-is-enough/plan.json', '{}');
    expect(locateRun(found.path).plan).toBe(found.file('half-is-enough/plan.json'));
    found.write('ack-before-flush/plan.json', '{}');
    expect(() => locateRun(found.path)).toThrow('holds 2 runs');
  });
});
