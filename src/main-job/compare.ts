/** Gives several service registries the same operations and the same fault, and stores what each did. */
import { dirname } from 'node:path';
import { comparisonPlan, numbersOf } from '../../workloads/discovery/comparison.ts';
import type { DiscoveryWorkload } from '../../workloads/discovery/workload.ts';
import { counted } from '../base/counted.ts';
import { commandLine } from '../build/installation.ts';
import { mergeVerdicts } from '../checker/verdict.ts';
import { ExitCode } from '../harness/interfaces/result.ts';
import type { WorldName } from '../harness/interfaces/world.ts';
import type { Plan } from '../harness/plan/plan.ts';
import { createRunDirectory, RunDirectory } from '../harness/store/store.ts';
import { shellWord } from '../harness/support/shell-word.ts';
import { enterWorld } from '../harness/world/namespace/enter.ts';
import { inOrder } from '../jobs/engine/in-order.ts';
import type { RunContext } from '../jobs/engine/run-context.ts';
import { injectableFaults } from '../jobs/plans/plan-run.ts';
import { carryOut } from '../jobs/runs/carry-out.ts';
import { countsOf, pathsOf, saveFinished } from '../jobs/stored/save-run.ts';
import { saveJobResult } from '../jobs/stored/stored-reports.ts';
import { exitCodeOf } from '../jobs/summary/exit-code.ts';
import { describeEnvironment } from '../jobs/summary/host.ts';
import type { Summary } from '../jobs/summary/summary.ts';
import type { JobContext } from '../jobs/tasks/job-context.ts';
import type { ComparedSystem } from '../report/comparison/index.ts';

export interface Contestant {
  /** As it was given. */
  readonly name: string;
  readonly title: string;
  readonly workload: DiscoveryWorkload;
  readonly context: RunContext;
  /** What its plans say beside the operations. */
  readonly stamp: Pick<Plan, 'system' | 'file'>;
  readonly canSimulate: boolean;
}

export interface Comparison {
  readonly contestants: readonly Contestant[];
  readonly fault: string;
  readonly world: WorldName;
  readonly nodes: number;
  readonly seed: string;
  readonly timeLimitMs: number;
}

export async function compare(
  asked: Comparison,
  context: JobContext,
): Promise<{ readonly systems: readonly ComparedSystem[]; readonly summary: Summary }> {
  const { contestants, fault, world, nodes, seed, timeLimitMs } = asked;
  for (const { context } of contestants) await context.testbed.enter?.(world, []);
  await enterWorld(world);
  const plans = contestants.map(({ workload, stamp }): Plan => {
    return { ...comparisonPlan(workload, asked), ...stamp };
  });
  if (world !== 'simulation') {
    for (const [index, one] of contestants.entries()) {
      await injectableFaults(plans[index] as Plan, world, true, [fault], one.context);
    }
  }
  const startedMs = Date.now();
  const directory = createRunDirectory(context.out, 'compare', startedMs);
  const length = `${timeLimitMs / 1000} ${world === 'simulation' ? 'simulated ' : ''}seconds`;
  const names = contestants.map(({ title }) => title).join(' and ');
  context.progress.line(
    `Comparing ${names}: ${fault}, ${counted(nodes, 'server')}, ${length} each`,
  );
  const runOne = async ([index, one]: [number, Contestant]): Promise<ComparedSystem> => {
    const plan = plans[index] as Plan;
    const path = `runs/${index + 1}-${one.workload.system.name}`;
    const run = await carryOut(plan, world, one.context);
    const { traits } = one.context.testbed;
    const result = saveFinished(new RunDirectory(directory.file(path)), run, { traits });
    return {
      title: one.title,
      lists: one.workload.promises.lists,
      timings: one.workload.describeTimings(plan),
      result,
      numbers: numbersOf(result, run.recording.history),
      link: `${path}/report.html`,
    };
  };
  const systems: ComparedSystem[] = [];
  // Real servers would disturb each other's timings.
  const width = world === 'simulation' ? contestants.length : 1;
  for await (const system of inOrder(contestants.entries(), width, runOne)) systems.push(system);
  const results = systems.map(({ result }) => result);
  const verdict = mergeVerdicts(results.map((result) => result.verdict));
  const worst = systems.find(({ result }) => result.verdict === verdict);
  const sentence =
    verdict === 'pass'
      ? 'Each system has the properties that it states.'
      : `${worst?.title}: ${worst?.result.sentence}`;
  const command = commandOf(asked);
  const stored = {
    name: `comparison of ${names}`,
    ...{ verdict, sentence, world, fault, seed },
    commit: context.commit,
    date: new Date(startedMs).toISOString(),
    durationMs: Date.now() - startedMs,
    environment: describeEnvironment(),
    replay: [command],
    ...{
      system: systems.map(({ title }) => title),
      workload: 'discovery',
      nemesis: [fault],
      nodes,
    },
    systems: systems.map(storedSystem),
    // Other commands take this run where they are given the comparison.
    focus: dirname(worst?.link ?? ''),
  };
  saveJobResult(directory, 'comparison', stored);
  const summary: Summary = {
    verdict,
    sentence,
    reasons: systems.flatMap(({ title, result }) =>
      result.reasons
        .filter((reason) => !sentence.endsWith(reason))
        .map((reason) => `${title}: ${reason}`),
    ),
    seed,
    planHash: null,
    traceHash: null,
    counts: countsOf(results),
    exitCode: context.signal.aborted ? ExitCode.interrupted : exitCodeOf(verdict),
    paths: pathsOf(directory, {}),
    next: [command],
  };
  return { systems, summary };
}

function storedSystem({
  result,
  numbers,
  ...system
}: ComparedSystem): Readonly<Record<string, unknown>> {
  const { verdict, sentence } = result;
  const measured = numbers === undefined ? null : { ...numbers, strips: [...numbers.strips] };
  return { ...system, verdict, sentence, numbers: measured };
}

function commandOf({ contestants, fault, world, nodes, seed, timeLimitMs }: Comparison): string {
  const systems = contestants.map(({ name }) => name).join(',');
  const options =
    `--systems ${shellWord(systems)} --nemesis ${fault} --world ${world} --nodes ${nodes} ` +
    `--time-limit ${timeLimitMs / 1000}s --seed ${seed}`;
  return commandLine('compare', options);
}
