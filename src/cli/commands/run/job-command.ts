/** The main job: `umpire run` without options, with `--job` or with `--from-model`. */

import type { JobDetails } from '../../../harness/judge/job-result.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { runMainJob } from '../../../pipeline/main-job.ts';
import type { JobRequest } from '../../../systems/zookeeper/scenarios/job-scenario.ts';
import { zooEntries } from '../../../systems/zookeeper/zoo.ts';
import { parseCount } from '../../shared/arguments.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import {
  type AskedRun,
  againCommands,
  onlyRunOptions,
  type RunFlags,
  type RunOptions,
  runFlags,
  runOptions,
} from '../../shared/run-options.ts';
import { readVersion, type Shell } from '../../shared/shell.ts';

type OptionName = keyof RunOptions;

const COMMON = ['world', 'nemesis', 'seed', 'budget', 'twice', 'zoo'] as const;
const taken: Readonly<Record<keyof RunFlags, readonly OptionName[]>> = {
  job: [...COMMON, 'timeLimit', 'concurrency'],
  fromModel: [...COMMON, 'runs'],
};
/** All plans are drawn before the first run, and no two have the same faults. */
const ZAB_RUNS_MAX = 500;

export async function jobCommand(
  options: RunOptions & RunFlags,
  asked: AskedRun,
  shell: Shell,
): Promise<number> {
  const request = jobRequest(options, asked);
  const { world, seed, isFromModel } = request;
  await enterWorld(world ?? 'process');
  const where =
    world === undefined
      ? 'in simulation and on real servers, two to four minutes on two cores'
      : `in the world ${world}`;
  shell.progress.line(`Testing Umpire's ZooKeeper server ${readVersion()} ${where}; seed ${seed}`);
  const command = isFromModel ? 'run --from-model' : options.job === true ? 'run --job' : 'run';
  // A larger budget adds no plans from models.
  const again = againCommands(options, seed, command).slice(0, isFromModel ? 1 : undefined);
  const { summary, many, durationMs } = await runMainJob(request, again, shell);
  const details = describeJob(many.job, durationMs);
  for (const line of [...conformanceSummary(many.results), ...details]) shell.progress.line(line);
  return printSummary(shell, summary);
}

function jobRequest(options: RunOptions & RunFlags, asked: AskedRun): JobRequest {
  const mode = options.fromModel === true ? 'fromModel' : 'job';
  const { flags } = runFlags[mode];
  const flagOf = (name: OptionName): string => runOptions[name].flags.replace(/ .*/, '');
  const given = Object.keys(onlyRunOptions(options)) as OptionName[];
  const refused = given.filter((name) => !taken[mode].includes(name)).map(flagOf);
  const special = asked.nemesis.find((kind) => kind === 'members' || !faultKinds.has(kind));
  if (special !== undefined && refused.length === 0) refused.push(`--nemesis ${special}`);
  if (refused.length > 0) {
    throw new UsageError({
      code: 'not-for-job',
      what: `${flags} does not take ${refused.join(', ')}.`,
      why: 'It has its own list of workloads and ensembles.',
      next: `Leave out ${flags}, or use only ${taken[mode].map(flagOf).join(', ')}.`,
    });
  }
  if (options.runs !== undefined) parseCount(options.runs, '--runs', 1, ZAB_RUNS_MAX);
  // An unknown bug is refused before it can look like a failure of the containers.
  zooEntries(asked.zoo ?? []);
  const world = options.world === undefined ? undefined : asked.world;
  return { ...asked, world, isFromModel: mode === 'fromModel' };
}

function describeJob({ models, times, notes }: JobDetails, totalMs: number): string[] {
  const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
  const lanes = [...new Set(times.map(({ lane }) => lane))].map((name) => {
    const own = times.filter(({ lane }) => lane === name);
    const sum = own.reduce((all, { durationMs }) => all + durationMs, 0);
    const parts = own.map(({ part, durationMs }) => `${part} ${seconds(durationMs)}`);
    return `  ${name.padEnd(12)} ${seconds(sum).padStart(6)}  ${parts.join('; ')}`;
  });
  return [
    '',
    'Models',
    ...models.map(({ model, sentence }) => `  ${model.padEnd(7)} ${sentence}`),
    `Time: ${seconds(totalMs)}${lanes.length > 2 ? ', with the simulation beside the real servers' : ''}`,
    ...lanes,
    ...notes,
  ];
}
