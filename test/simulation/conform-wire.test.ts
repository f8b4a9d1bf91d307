/**
 * Compares the messages on the wires with the model of ZAB, without the servers' events: right runs are explained,
 * message by message; wrong records and wrong servers are not.
 */

import { describe, expect, test } from 'vitest';
import { follow } from '../../spec/conform/follow.ts';
import type { Observation } from '../../spec/conform/observation.ts';
import { describeWireRejection } from '../../spec/conform/rejection.ts';
import { followWires } from '../../spec/conform/wire.ts';
import { prngStream } from '../../src/base/prng.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import type { MakeServer } from '../../src/harness/interfaces/nodes.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import type { Recording } from '../../src/harness/recording/recording.ts';
import { interpret } from '../../src/harness/run/interpreter.ts';
import { SimulationWorld } from '../../src/harness/world/simulation/simulation-world.ts';
import { swarmPlan } from '../../src/jobs/plans/portfolio.ts';
import { zookeeperCheckers } from '../../src/systems/zookeeper/checkers/checkers.ts';
import { observationsOf } from '../../src/systems/zookeeper/checkers/conformance.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { ensembleOf } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { makeUmpireServer } from '../../src/systems/zookeeper/nodes/umpire.ts';
import type { TapRecording } from '../../src/systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { workloads } from '../../workloads/index.ts';
import { importWith } from '../support/planted/patched-modules.ts';
import { sized } from '../support/setup/size.ts';
import { type Mutation, mutations } from './conform-mutations.ts';
import { mutatedWires } from './wire-mutations.ts';

interface Run {
  readonly seed: string;
  readonly nemesis: readonly string[];
  readonly nodes: number;
  readonly workload?: string;
  readonly concurrency?: number;
  readonly timeLimitMs?: number;
}

interface Ran {
  readonly plan: Plan;
  readonly recording: Recording;
  readonly wires: TapRecording;
  readonly scope: { readonly servers: number; readonly commitLogCount: number };
}

function record(run: Run, makeServer: MakeServer = makeUmpireServer): Ran {
  const { concurrency = 3, timeLimitMs = 2000 } = run;
  const workload = workloads.get(run.workload ?? 'register') as Workload;
  const plan = generatePlan({ ...run, workload, concurrency, timeLimitMs, world: 'simulation' });
  return recordPlan(plan, makeServer);
}

function recordPlan(plan: Plan, makeServer: MakeServer = makeUmpireServer): Ran {
  const workload = workloads.get(plan.workload) as Workload;
  const world = new SimulationWorld({ plan, system: workload.system, makeServer, isTapped: true });
  let recording: Recording | undefined;
  interpret(plan, world, workload, (ended) => {
    recording = ended;
  });
  const failure = world.drive(() => recording !== undefined);
  const wires = recording?.wires as TapRecording | undefined;
  if (recording === undefined || wires === undefined) throw new Error(failure);
  const { commitLogCount, nodes } = ensembleOf(plan.cluster);
  return { plan, recording, wires, scope: { servers: nodes, commitLogCount } };
}

const checkerOf = (name: string) => (evidence: Evidence) =>
  zookeeperCheckers.filter((one) => one.name === name).flatMap((one) => one.check(evidence));
const checkConformance = checkerOf('conformance');
const checkWireConformance = checkerOf('wire-conformance');

/** As if its servers were Apache's. */
function check({ plan, recording, wires }: Ran): CheckResult {
  const evidence = evidenceOf({ ...plan, system: 'apache' }, wires, recording.events);
  expect(checkConformance(evidence)).toEqual([]);
  return checkWireConformance(evidence)[0] as CheckResult;
}

const evidenceOf = (plan: Plan, wires?: TapRecording, events: unknown = new Map()): Evidence =>
  ({ plan, wires, events, history: [], disks: new Map() }) as unknown as Evidence;

describe('right servers are explained by their messages alone', () => {
  test.each<Run>([
    { seed: 'a1', nemesis: ['none'], nodes: 2 },
    { seed: 'a2', nemesis: ['kill', 'partition-one'], nodes: 3 },
    { seed: 'a3', nemesis: ['power-loss', 'pause', 'partition-one-way'], nodes: 4 },
    { seed: 'a4', nemesis: ['kill-all', 'partition-majorities-ring'], nodes: 5 },
  ])('$nodes servers under $nemesis', (run) => {
    const ran = record(run);
    expect(follow(ran.recording.events as Evidence['events'], ran.scope).rejected).toBeUndefined();
    const { findings, looked, summary, verdict } = check(ran);
    expect(summary).toMatch(/^Every message on the wires is explained by the model, partially obs/);
    expect(verdict).toBe('pass');
    expect(looked).toBe(observationsOf(ran.wires.events).length);
    expect(looked).toBeGreaterThan(200);
    expect(findings?.['states at once at most']).toBeLessThan(5);
    expect(findings?.['messages on connections that one side had left']).toBeLessThan(looked / 20);
  });

  test('under random mixes of all faults', () => {
    const request = {
      seed: 'wires',
      workloads: [...workloads.keys()],
      nemesis: usualFaults.filter((name) => name !== 'none'),
      concurrency: 4,
      timeLimitMs: 3000,
    };
    const faults = new Set();
    for (let index = 0; index < sized(10, 400); index++) {
      const { plan, recording } = recordPlan(swarmPlan(request, [...workloads.values()], index));
      const [checked] = checkWireConformance({ ...recording, plan });
      // The wires do not show a single server, or members that change.
      if (checked === undefined) continue;
      for (const { kind } of plan.faults) faults.add(kind);
      expect(checked.verdict, `run ${index}: ${checked.summary}`).not.toBe('violation');
      expect(checked.findings['messages not followed, for bytes that could not be read']).toBe(0);
    }
    expect(faults.size).toBeGreaterThan(10);
  });

  test('a stranger at the quorum port is no learner of the model', () => {
    const ran = record({ seed: '1', nemesis: [], nodes: 3, timeLimitMs: 100 });
    const first = ran.wires.events.find(({ message }) => message === 'FOLLOWERINFO');
    const events = [...ran.wires.events, { ...first, n: 1e6, connection: 1e6, from: 0 }];
    expect(check({ ...ran, wires: { ...ran.wires, events } }).verdict).toBe('pass');
  });

  test('what was never seen is not explained', () => {
    const ran = record({ seed: '1', nemesis: [], nodes: 3, timeLimitMs: 100 });
    const unseen = { ...ran, wires: { ...ran.wires, events: [] } };
    expect(check(unseen)).toMatchObject({ verdict: 'not-exercised', looked: 0 });
  });

  test('messages are checked where wires between servers were tapped, events where there are any', () => {
    const { plan, wires } = record({ seed: '1', nemesis: [], nodes: 3, timeLimitMs: 100 });
    const namesOf = (evidence: Evidence): string[] =>
      [...checkConformance(evidence), ...checkWireConformance(evidence)].map(
        ({ checker }) => checker,
      );
    const apache: Plan = { ...plan, system: 'apache' };
    expect(namesOf(evidenceOf(apache))).toEqual([]);
    expect(namesOf(evidenceOf(apache, { ...wires, links: ['client'] }))).toEqual([]);
    expect(namesOf(evidenceOf(apache, wires))).toEqual(['wire-conformance']);
    expect(namesOf(evidenceOf({ ...plan, system: 'mixed' }, wires))).toEqual(['wire-conformance']);
    const alone: Plan = { ...apache, cluster: { ...plan.cluster, weight1: 3 } };
    expect(namesOf(evidenceOf(alone, wires))).toEqual([]);
    expect(namesOf(evidenceOf(plan))).toEqual(['conformance']);
    expect(namesOf(evidenceOf(plan, wires))).toEqual(['conformance', 'wire-conformance']);
  });
});

describe('wrong records are rejected', () => {
  const ran = record({
    ...{ seed: 'mutants', nemesis: ['kill', 'partition-halves'], nodes: 3 },
    ...{ workload: 'counter', concurrency: 1, timeLimitMs: 500 },
  });
  const { scope } = ran;
  const seen = observationsOf(ran.wires.events).map((one, at) => ({ ...one, n: at + 1 }));
  const kinds = [...new Set(seen.map(({ message }) => message))];

  /** Changes that the wire check must accept: upstream does the same, or nothing depends on it. */
  const lenient: ReadonlySet<string> = new Set(['UPTODATE swapped', 'DIFF changed']);

  test('nearly every message deleted, repeated, exchanged or changed', () => {
    expect(followWires(seen, scope).rejected).toBeUndefined();
    const prng = prngStream('conform', 'wires');
    const rows: Record<string, { tried: number; rejected: number }> = {};
    for (const kind of kinds) {
      const places = [...seen.keys()].filter((at) => seen[at]?.message === kind);
      for (const mutation of [...mutations, ...mutations] as readonly Mutation[]) {
        const wrong = mutatedWires(seen, prng.pick(places), mutation, prng);
        if (wrong === undefined) continue;
        const name = `${kind} ${mutation}`;
        const row = rows[name] ?? { tried: 0, rejected: 0 };
        rows[name] = row;
        row.tried++;
        if (followWires(wrong, scope).rejected !== undefined) row.rejected++;
      }
    }
    const sum = (part: 'tried' | 'rejected') =>
      Object.values(rows).reduce((all, row) => all + row[part], 0);
    const weak = Object.entries(rows).filter(([name, row]) => {
      return !lenient.has(name) && row.rejected === 0;
    });
    expect(weak).toEqual([]);
    expect(kinds).toHaveLength(9);
    expect(sum('tried')).toBeGreaterThan(60);
    expect(sum('rejected') / sum('tried')).toBeGreaterThanOrEqual(0.93);
  });

  test('a rejection names the message, what is wrong with it and what came before', () => {
    const commit = seen.findLast(({ message }) => message === 'COMMIT') as Observation;
    // Of the acknowledgements before it none was ever seen: neither of this transaction nor of later ones.
    const zxid = 'zxid' in commit ? commit.zxid : '';
    const wrong = seen.filter((one) => one.message !== 'ACK' || one.zxid !== zxid);
    const { rejected } = followWires(wrong, scope);
    if (rejected === undefined) throw new Error('the record was accepted');
    const text = describeWireRejection(rejected, scope);
    expect(text.sentence).toMatch(
      /^server \d sent COMMIT of 0x\w+ to server \d, before a quorum had acknowledged it$/,
    );
    expect(text.reasons[0]).toMatch(
      /from server \d to \d \(message \d+ on the wires, connection \d+\)/,
    );
    expect(text.recent).toHaveLength(10);
    expect(text.chart).toContain('COMMIT seen ✗');
  });

  test('a connection begins with FOLLOWERINFO', () => {
    const { rejected } = followWires(seen.slice(0, 1).concat(seen.slice(2)), scope);
    expect(rejected).toBeDefined();
  });
});

test('what follows bytes that could not be read, or what servers did before, is left open', () => {
  const ran = record({ seed: '9', nemesis: ['kill'], nodes: 3, timeLimitMs: 500 });
  const seen = observationsOf(ran.wires.events);
  const middle = seen[40] as Observation;
  const gap: Observation = { ...middle, message: 'gap', reason: 'the capture missed packets' };
  const cut = followWires([...seen.slice(0, 40), gap, ...seen.slice(50)], ran.scope);
  expect(cut).toMatchObject({ rejected: undefined, messages: 40 });
  expect(cut.unfollowed).toBe(seen.length - 49);
  const since = seen.findIndex((one) => one.message === 'FOLLOWERINFO' && one.acceptedEpoch > 0);
  const late = followWires(seen.slice(since), ran.scope);
  expect(late).toMatchObject({ rejected: undefined, messages: 0, unfollowed: seen.length - since });
});

describe('wrong servers are rejected', () => {
  const wrong = [
    // A leader without a quorum.
    { id: 'half-is-enough', nemesis: ['partition-halves'], nodes: 4, tries: 10 },
    // A wire does not show what a disk has, but a server that has lost it does.
    { id: 'ack-before-flush', nemesis: ['power-loss'], nodes: 3, tries: 10 },
  ];

  test.each(wrong)('$id', ({ id, nemesis, nodes, tries }) => {
    const module = importWith(patchesOf(zooEntries([id])), 'src/systems/zookeeper/nodes/umpire.ts');
    let found: CheckResult | undefined;
    for (let seed = 1; seed <= tries && found === undefined; seed++) {
      const result = check(record({ seed: `${seed}`, nemesis, nodes }, module.makeUmpireServer));
      if (result.verdict === 'violation') found = result;
    }
    expect(found?.anomalies[0]?.kind).toMatch(/^(message-not-explained|promise-broken)$/);
    expect(found?.anomalies[0]?.story?.join('\n')).toContain('✗');
  });
});
