/** `umpire run` on the servers that Umpire starts. Without options, or with `--job`, `--full` or `--from-model`, that is the main job. */

import { join } from 'node:path';
import { projectRoot } from '../../../build/installation.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';
import type { JobDetails } from '../../../harness/judge/job-result.ts';
import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import { runJob } from '../../../jobs/tasks/job.ts';
import { withTestbed } from '../../../jobs/tasks/job-context.ts';
import { unusedSourcesSeed } from '../../../main-job/job-seed.ts';
import { runMainJob, TEST_FILE } from '../../../main-job/main-job.ts';
import { testbed as ownServers } from '../../../main-job/testbeds/built-in.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { builtInJob } from '../../shared/jobs/built-in-job.ts';
import { jobRequest, mainJobArguments } from '../../shared/jobs/main-job.ts';
import { testJob } from '../../shared/jobs/test-job.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import {
  type AskedRun,
  againCommands,
  jobFlagOf,
  parseRunOptions,
  type RunFlags,
  type RunOptions,
  runFlags,
} from '../../shared/run-options.ts';
import { isSeedGiven } from '../../shared/seed-argument.ts';
import { readVersion, type Shell } from '../../shared/shell.ts';

export async function runOwnServers(options: RunOptions & RunFlags, shell: Shell): Promise<number> {
  const request = parseRunOptions(options, faultKindsOf(zookeeper));
  if (request.world === undefined || jobFlagOf(options) !== undefined)
    return (await runAndPrintJob(options, request, shell)).exitCode;
  return printSummary(shell, await runJob(builtInJob(options, request), shell));
}

/** `testbed` may observe the runs. */
export async function runAndPrintJob(
  options: RunOptions & RunFlags,
  asked: AskedRun,
  shell: Shell,
  testbed = ownServers,
): Promise<{ readonly exitCode: number; readonly results: readonly RunResult[] }> {
  const drawn = jobRequest(options, asked);
  const mayBeFirst = drawn.isShort === true && options.seed === undefined;
  const first = mayBeFirst ? unusedSourcesSeed(shell.out, drawn.zoo) : undefined;
  const request = { ...drawn, seed: first ?? drawn.seed };
  const { world, seed, isFromModel } = request;
  await enterWorld(world ?? 'process');
  const where = world === undefined ? '' : ` in the ${world} world`;
  const other = isSeedGiven(options.seed) ? 'given' : 'new';
  const origin =
    first === undefined
      ? other
      : 'from the sources; after a pass or a violation, jobs use random seeds';
  shell.progress.line(
    `Testing Umpire's ZooKeeper server ${readVersion()}${where}; seed ${seed} (${origin})`,
  );
  const flag = jobFlagOf(options);
  const command = flag === undefined ? 'run' : `run ${runFlags[flag].flags}`;
  // A larger budget adds no plans from models.
  const again = againCommands(options, seed, command).slice(0, isFromModel ? 1 : undefined);
  const isWhole = flag === 'full' && options.nemesis === undefined && options.zoo === undefined;
  const testFile =
    isWhole && (world ?? 'process') === 'process'
      ? await testJob(
          join(projectRoot, TEST_FILE),
          // These processes connect to each other directly. The other runs of the job have the partitions.
          { seed, world: 'process', timeLimit: '10s', without: 'partition' },
          shell,
        )
      : undefined;
  const { summary, many, durationMs } = await runMainJob(
    request,
    { again, testFile, argumentsFor: mainJobArguments(options) },
    withTestbed(shell, testbed),
  );
  const details = describeJob(many.job, durationMs);
  for (const line of [...conformanceSummary(many.results), ...details]) shell.progress.detail(line);
  // A note may say that a fault which the user has named did not take place.
  const hidesNotes = options.nemesis === undefined;
  const exitCode = printSummary(shell, summary, { hidesNotes, fullAdds: many.job.fullAdds });
  return { exitCode, results: many.results };
}

function describeJob({ models, times, notes }: JobDetails, totalMs: number): string[] {
  const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
  const lanes = [...new Set(times.map(({ lane }) => lane))].map((name) => {
    const own = times.filter(({ lane }) => lane === name);
    const sum = own.reduce((all, { durationMs }) => all + durationMs, 0);
    const parts = own.map(({ part, durationMs }) => `${part} ${seconds(durationMs)}`);
    return `  ${name.padEnd(16)} ${seconds(sum).padStart(6)}  ${parts.join('; ')}`;
  });
  return [
    '',
    'Models',
    ...models.map(({ model, sentence }) => `  ${model.padEnd(7)} ${sentence}`),
    `Time: ${seconds(totalMs)}${lanes.includes('simulation') && lanes.includes('real servers') ? ', with the simulation and the real servers in parallel' : ''}`,
    ...lanes,
    ...notes,
  ];
}
