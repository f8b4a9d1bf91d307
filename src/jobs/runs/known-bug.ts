/** Known bugs of the system under test: a harness that does not find them proves nothing. */
import { propertyOfCheck } from '../../checker/properties.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { parsePlan } from '../../harness/store/plan-file.ts';
import type { FinishedRun, RunContext } from '../engine/run-context.ts';
import { planRun } from '../plans/plan-run.ts';
import { runAll } from './run-all.ts';

export interface KnownBug {
  /** The testbed puts the bug of this name into a copy of the sources. */
  readonly id: string;
  /** Kinds of anomalies, any of which catches it. */
  readonly expected: readonly string[];
  readonly run: {
    readonly workload: string;
    readonly nemesis: readonly string[];
    /** On real servers, where some faults do not exist. */
    readonly processNemesis?: readonly string[] | undefined;
    readonly nodes: number;
    readonly concurrency: number;
    readonly timeLimitMs: number;
    readonly processTimeLimitMs?: number | undefined;
    /** Hex; the following ones are tried too. */
    readonly seed: string;
    readonly tries: number;
    /** Faults in a plan's format, instead of random ones. Some bugs show only at a certain moment. */
    readonly faults?: readonly object[] | undefined;
    readonly processFaults?: readonly object[] | undefined;
  };
}

export interface Catch {
  readonly isCaught: boolean;
  readonly text: string;
  /** The run that shows it, else the last one. */
  readonly run?: FinishedRun;
}

/** The plan with the faults of the bug, where it has some. */
export function withFaultsOf({ id, run }: KnownBug, plan: Plan, world: WorldName): Plan {
  const faults = world === 'simulation' ? run.faults : run.processFaults;
  if (faults === undefined) return plan;
  // Validates the plan like one from a file, so that a wrong fault is refused.
  return parsePlan(JSON.stringify({ ...plan, faults }), `zoo/${id}.json`);
}

/** Runs the bug's seeds until one of its expected anomalies is found. */
export async function catchBug(
  bug: KnownBug,
  world: WorldName,
  context: RunContext,
  tries = bug.run.tries,
): Promise<Catch> {
  const { id, expected, run } = bug;
  const { processNemesis = run.nemesis, processTimeLimitMs = run.timeLimitMs } = run;
  const isSimulated = world === 'simulation';
  const nemesis = isSimulated ? run.nemesis : processNemesis;
  const request = {
    ...run,
    workloads: [run.workload],
    nemesis,
    namedFaults: nemesis,
    timeLimitMs: isSimulated ? run.timeLimitMs : processTimeLimitMs,
    zoo: [id],
  };
  async function* tasks(): AsyncGenerator<{ plan: Plan; turn: number; isLazy: true }> {
    for (let turn = 0; turn < tries; turn++) {
      const seed = (BigInt(`0x${run.seed}`) + BigInt(turn)).toString(16);
      const drawn = await planRun({ ...request, seed }, run.workload, world, context);
      yield { plan: withFaultsOf(bug, drawn, world), turn, isLazy: true };
    }
  }
  const seen = new Set<string>();
  let last: FinishedRun | undefined;
  // The first run mostly finds the bug, so a second worker would start in vain.
  for await (const ended of runAll(tasks(), { world, workers: 1 }, context)) {
    last = ended;
    const { verdict, checks } = ended.result;
    const anomalies = checks.flatMap((check) => check.anomalies);
    const found = anomalies.find(({ kind }) => expected.includes(kind));
    const finder = checks.find((check) => check.anomalies.some((one) => one === found));
    for (const { kind } of anomalies) seen.add(kind);
    if (verdict !== 'violation' || found === undefined || finder === undefined) continue;
    const after = ended.task.turn === 0 ? '' : ` (run ${ended.task.turn + 1})`;
    return {
      isCaught: true,
      text: `caught${after}: ${propertyOfCheck(finder, found)}: ${found.message}`,
      run: last,
    };
  }
  const others = seen.size === 0 ? 'saw nothing' : `saw only ${[...seen].join(', ')}`;
  const text = `NOT caught in ${tries} runs: ${others}, not ${expected.join(' or ')}`;
  return { isCaught: false, text, ...(last === undefined ? {} : { run: last }) };
}
