/**
 * Every event of a thousand simulated runs under all kinds of faults is explained by the model of ZAB; and of
 * some hundred every message, when nothing but the wires is seen.
 * UMPIRE_CONFORM_RUNS and UMPIRE_CONFORM_WIRE_RUNS are how many; the seed is in the name of each run that is
 * not explained.
 */

import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/nemesis/faults.ts';
import type { Recording } from '../../src/harness/recording.ts';
import { interpret } from '../../src/harness/run/interpreter.ts';
import { runSimulated } from '../../src/harness/runner/one-run.ts';
import type { RunRequest } from '../../src/harness/runner/plan-run.ts';
import { swarmPlan } from '../../src/harness/runner/portfolio.ts';
import type { Workload } from '../../src/harness/workload.ts';
import { SimulationWorld } from '../../src/harness/world/simulation/simulation-world.ts';
import { checkWireConformance } from '../../src/systems/zookeeper/conformance.ts';
import { workloads } from '../../workloads/index.ts';

const RUNS = Number(process.env.UMPIRE_CONFORM_RUNS ?? 1000);
const WIRE_RUNS = Number(process.env.UMPIRE_CONFORM_WIRE_RUNS ?? 300);
const TOLD_EVERY = 100;
const portfolio: RunRequest = {
  seed: 'conform',
  workloads: [...workloads.keys()],
  nemesis: usualFaults.filter((name) => name !== 'none'),
  concurrency: 4,
  timeLimitMs: 3000,
  isNemesisOwed: false,
};

class Tally {
  readonly sums: Record<string, number> = {};
  readonly wrong: string[] = [];
  readonly faults = new Set<string>();
  runs = 0;
  skipped = 0;
  events = 0;
  checkMs = 0;
  totalMs = 0;

  run(index: number): void {
    const plan = swarmPlan(portfolio, [...workloads.values()], index);
    const startMs = performance.now();
    const { result } = runSimulated(plan, workloads.get(plan.workload) as Workload, {
      now: () => performance.now(),
      commit: null,
    });
    this.totalMs += performance.now() - startMs;
    this.checkMs += result.checkMs?.conformance ?? 0;
    const check = result.checks.find(({ checker }) => checker === 'conformance');
    // One server alone has nobody to agree with.
    if (check === undefined) {
      this.skipped++;
      expect(plan.cluster.nodes).toBe(1);
      return;
    }
    this.runs++;
    this.events += check.looked;
    for (const { kind } of plan.faults) this.faults.add(kind);
    for (const [name, count] of Object.entries(check.findings ?? {})) {
      const known = this.sums[name] ?? 0;
      this.sums[name] = name.endsWith('at most') ? Math.max(known, count) : known + count;
    }
    if (check.verdict === 'pass') return;
    const story = check.anomalies.flatMap((anomaly) => anomaly.story ?? []).join('\n');
    this.wrong.push(`${result.name} (run ${index}): ${check.summary}\n${story}`);
  }

  summary(): string {
    const { checkMs, events, faults, runs, skipped, sums, totalMs, wrong } = this;
    const share = ((100 * checkMs) / (totalMs - checkMs)).toFixed(1);
    return (
      `${runs} runs (${skipped} of one server), ${faults.size} kinds of faults, ${events} events, ` +
      `${wrong.length} not explained; ${JSON.stringify(sums)}; ${share} % of what the runs took`
    );
  }
}

test(
  `${RUNS} simulated runs with faults are explained, event by event`,
  () => {
    const tally = new Tally();
    for (let index = 0; tally.runs < RUNS; index++) {
      tally.run(index);
      if (tally.runs % TOLD_EVERY === 0) console.log(tally.summary());
    }
    console.log(tally.summary());
    expect(tally.wrong).toEqual([]);
    expect(tally.faults.size).toBeGreaterThan(10);
  },
  3 * 60 * 60 * 1000,
);

class WireTally {
  readonly sums: Record<string, number> = {};
  readonly wrong: string[] = [];
  readonly faults = new Set<string>();
  runs = 0;
  checkMs = 0;
  runMs = 0;

  run(index: number): void {
    const plan = swarmPlan({ ...portfolio, seed: 'wires' }, [...workloads.values()], index);
    const startMs = performance.now();
    const { system } = workloads.get(plan.workload) as Workload;
    const world = new SimulationWorld({ plan, system, isTapped: true });
    let recording: Recording | undefined;
    interpret(plan, world, workloads.get(plan.workload) as Workload, (ended) => {
      recording = ended;
    });
    const failure = world.drive(() => recording !== undefined);
    expect(failure).toBeUndefined();
    const ranMs = performance.now();
    const [check] = checkWireConformance({ ...recording, plan });
    // The wires do not show a single server, or members that change.
    if (check === undefined) return;
    this.checkMs += performance.now() - ranMs;
    this.runMs += ranMs - startMs;
    this.runs++;
    for (const { kind } of plan.faults) this.faults.add(kind);
    for (const [name, count] of Object.entries(check.findings ?? {})) {
      const known = this.sums[name] ?? 0;
      this.sums[name] = name.endsWith('at most') ? Math.max(known, count) : known + count;
    }
    if (check.verdict !== 'violation') return;
    const story = check.anomalies.flatMap((anomaly) => anomaly.story ?? []).join('\n');
    this.wrong.push(`run ${index}: ${check.summary}\n${story}`);
  }

  summary(): string {
    const { checkMs, faults, runMs, runs, sums, wrong } = this;
    const share = ((100 * checkMs) / runMs).toFixed(1);
    return (
      `${runs} runs seen on the wires only, ${faults.size} kinds of faults, ${wrong.length} not ` +
      `explained; ${JSON.stringify(sums)}; ${share} % of what the runs took`
    );
  }
}

test(
  `${WIRE_RUNS} simulated runs with faults are explained, message by message`,
  () => {
    const tally = new WireTally();
    for (let index = 0; tally.runs < WIRE_RUNS; index++) tally.run(index);
    console.log(tally.summary());
    expect(tally.wrong).toEqual([]);
    expect(tally.faults.size).toBeGreaterThan(10);
    expect(tally.sums['messages not followed, for bytes that could not be read']).toBe(0);
  },
  60 * 60 * 1000,
);
