/** `umpire maelstrom`: tests a node that speaks Maelstrom's protocol, and runs such tests again. */

import { existsSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exactText } from '../../../base/exact-text.ts';
import { prngStream } from '../../../base/prng.ts';
import { messageOf } from '../../../base/thrown.ts';
import { HarnessError } from '../../../harness/harness-error.ts';
import type { Plan } from '../../../harness/index.ts';
import { ExitCode } from '../../../harness/result.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import type { FinishedRun, RunContext } from '../../../harness/runner/context.ts';
import { checkRunnable } from '../../../harness/runner/plan-mistakes.ts';
import { planRun } from '../../../harness/runner/plan-run.ts';
import { createRunDirectory, type RunDirectory } from '../../../harness/store/store.ts';
import { requireWorld } from '../../../harness/world/platform.ts';
import { describeShrunk, nothingToShrink } from '../../../pipeline/stored/shrunk.ts';
import type { Summary } from '../../../pipeline/summary.ts';
import { typeScriptLauncher, useTypeScript } from '../../../pipeline/systems/system-file.ts';
import type { TestParams } from '../../../systems/maelstrom/params.ts';
import { describeRequests } from '../../../systems/maelstrom/protocol/requests.ts';
import { statisticsOf } from '../../../systems/maelstrom/statistics.ts';
import { paramsIn } from '../../../systems/maelstrom/stored-params.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { type MaelstromTest, maelstromTestbed } from '../../../systems/maelstrom/testbed.ts';
import { definitions } from '../../../systems/maelstrom/workloads/index.ts';
import { printSummary, summarizeRun } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { workloadOf } from '../../shared/stored/other-version.ts';
import { isTypeScript, type MaelstromOptions, parseMaelstromOptions } from './maelstrom-request.ts';

type MaelstromWorldName = 'simulation' | 'process';

export async function maelstromCommand(
  args: readonly string[],
  options: MaelstromOptions,
  shell: Shell,
): Promise<number> {
  const { world, testCount, ...request } = parseMaelstromOptions(options, args);
  requireWorld(world);
  const { workload, params } = request;
  const context = await contextOf(workload, params, world, shell, options);
  const asked = { ...request, workloads: [workload], system: maelstrom.name };
  const seeds = prngStream(request.seed, 'tests');
  for (let turn = 1, { seed } = request; ; turn++) {
    if (testCount > 1) shell.progress.line(`test ${turn} of ${testCount}, seed ${seed}`);
    const plan = await planRun({ ...asked, seed }, workload, world, context);
    const directory = createRunDirectory(shell.options.out, `maelstrom-${workload}`, Date.now());
    const summary = await runAndSave(plan, world, directory, context, shell);
    if (summary.exitCode !== ExitCode.pass || turn === testCount)
      return printSummary(shell, summary);
    shell.progress.line(`passed: ${summary.sentence}`);
    seed = seeds.int(0, 2 ** 30).toString(16);
  }
}

async function contextOf(
  workload: string,
  params: TestParams,
  world: MaelstromWorldName,
  { commit, signal, progress }: Shell,
  { logStderr, logNetSend, logNetRecv }: MaelstromOptions = {},
): Promise<RunContext> {
  const onLine = (node: string, line: string): void => progress.line(`${node}: ${line}`);
  const testbed = maelstromTestbed({
    workload,
    params,
    onMessage(step, message) {
      if ((step === 'send' ? logNetSend : logNetRecv) === true)
        progress.line(`${step} ${exactText(message)}`);
    },
    ...(logStderr === true ? { onLine } : {}),
    ...(isTypeScript(params.bin) ? { launcher: typeScriptLauncher() } : {}),
    ...(world === 'simulation' ? { node: await importNode(params.bin) } : {}),
  });
  return { testbed, commit, signal, progress };
}

/** The node that a module exports as `node`. */
async function importNode(file: string): Promise<NonNullable<MaelstromTest['node']>> {
  useTypeScript();
  const exported = (await import(pathToFileURL(file).href).catch((error) => {
    throw new HarnessError(
      'not-simulated',
      `${file} cannot be loaded.`,
      'Name a module that exports a node of umpire/node.',
      messageOf(error),
    );
  })) as { readonly node?: unknown };
  if (typeof exported.node === 'function')
    return exported.node as NonNullable<MaelstromTest['node']>;
  throw new HarnessError(
    'not-simulated',
    `${file} cannot be simulated: it does not export a node.`,
    'Write: export const node = defineNode(…), with umpire/node. Other programs run in real time, without --world.',
  );
}

async function runPlan(
  plan: Plan,
  world: MaelstromWorldName,
  context: RunContext,
): Promise<FinishedRun> {
  if (world === 'process') return await carryOut(plan, world, context);
  // The node of the user was imported here, and not in a worker.
  const { simulate } = await context.testbed.importEngine([]);
  const { result, recording } = simulate({ plan, commit: context.commit, keep: 'always' });
  return { plan, result, recording: recording as FinishedRun['recording'] };
}

async function runAndSave(
  plan: Plan,
  world: MaelstromWorldName,
  directory: RunDirectory,
  context: RunContext,
  shell: Shell,
  earlierHash?: string | null,
): Promise<Summary> {
  directory.writePlan(plan);
  const run = await runPlan(plan, world, context);
  for (const line of statisticsOf(run.recording)) shell.progress.line(line);
  const { traceHash } = run.result;
  if (earlierHash !== undefined && earlierHash !== null) {
    const isSame = traceHash === earlierHash;
    shell.progress.line(
      isSame
        ? `REPLAYED bit by bit, trace ${traceHash}`
        : `NOT the same trace: ${earlierHash} then`,
    );
  }
  return summarizeRun(directory, run, shell.signal.aborted);
}

/** What runs of a stored plan are carried out with. */
export function maelstromContext(
  plan: Plan,
  world: MaelstromWorldName,
  shell: Shell,
): Promise<RunContext> {
  return contextOf(plan.workload, paramsIn(plan), world, shell);
}

/** JavaScript that is not executable can only be imported. */
function isOnlyModule(bin: string): boolean {
  return /\.m?js$/.test(bin) && existsSync(bin) && (statSync(bin).mode & 0o111) === 0;
}

/** One more run of a stored plan. */
export async function replayMaelstrom(
  path: string,
  plan: Plan,
  earlier: { readonly world: string; readonly traceHash: string | null } | undefined,
  shell: Shell,
  asked: string | undefined,
): Promise<number> {
  const usual = isOnlyModule(paramsIn(plan).bin) ? 'simulation' : 'process';
  const world = (asked ?? earlier?.world ?? usual) === 'simulation' ? 'simulation' : 'process';
  const context = await maelstromContext(plan, world, shell);
  checkRunnable(plan, await workloadOf(plan, context.testbed));
  requireWorld(world);
  const name = `replay-${basename(resolve(path))}`;
  const directory = createRunDirectory(shell.options.out, name, Date.now());
  const earlierHash = world === 'simulation' ? earlier?.traceHash : undefined;
  return printSummary(shell, await runAndSave(plan, world, directory, context, shell, earlierHash));
}

/** The smallest plan that still fails in simulation. */
export async function shrinkMaelstrom(
  path: string,
  plan: Plan,
  budgetMs: number,
  shell: Shell,
): Promise<number> {
  const context = await maelstromContext(plan, 'simulation', shell);
  checkRunnable(plan, await workloadOf(plan, context.testbed));
  const { shrink } = await context.testbed.importEngine([]);
  const shrunk = shrink({ plan, budgetMs });
  if (shrunk.first.verdict !== 'violation') throw nothingToShrink(shrunk.first, 'in simulation');
  shell.progress.line(describeShrunk(plan, shrunk));
  const name = `shrink-${basename(resolve(path))}`;
  const directory = createRunDirectory(shell.options.out, name, Date.now());
  return printSummary(
    shell,
    await runAndSave(shrunk.plan, 'simulation', directory, context, shell),
  );
}

/** `umpire maelstrom workloads`: what clients send, and what they expect. */
export function maelstromWorkloadsCommand(shell: Shell): number {
  for (const { name, title } of definitions.values()) {
    shell.print(
      [`${name}: ${title}`, ...describeRequests(name).map((line) => `  ${line}`)].join('\n'),
    );
  }
  return ExitCode.pass;
}
