/**
 * `umpire zoo`: plants each known bug in a copy of the sources, and looks for it with the plans of the full job. The
 * results make the kill matrix, `evidence/detection/zoo.ndjson`.
 */

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { commandLine, projectRoot } from '../../src/build/installation.ts';
import {
  parseCount,
  parseDuration,
  parseNames,
  unknownName,
} from '../../src/cli/shared/arguments.ts';
import { resolveNemesis } from '../../src/cli/shared/run-options.ts';
import { parseSeed } from '../../src/cli/shared/seed-argument.ts';
import type { Shell } from '../../src/cli/shared/shell.ts';
import {
  CONTROL,
  defaultRequest,
  FORMAT,
  isReal,
  type MatrixRow,
  matrixFile,
  readStored,
  type Stored,
} from '../../src/cli/shared/stored/kill-matrix.ts';
import { withOwnServers } from '../../src/cli/shared/systems.ts';
import { ExitCode, type RunResult } from '../../src/harness/interfaces/result.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { createRunDirectory, keepEarlier, RunDirectory } from '../../src/harness/store/store.ts';
import { requireWorld } from '../../src/harness/world/shared/platform.ts';
import { inOrder } from '../../src/jobs/engine/in-order.ts';
import { Meter } from '../../src/jobs/engine/meter.ts';
import { cores } from '../../src/jobs/engine/run-context.ts';
import { type FoundBug, searchBug } from '../../src/jobs/runs/bug-search.ts';
import { carryOut } from '../../src/jobs/runs/carry-out.ts';
import { saveFinished } from '../../src/jobs/stored/save-run.ts';
import { shownPath } from '../../src/jobs/summary/host.ts';
import { defaultPlanCount, endlessPlans } from '../../src/main-job/list/default-plans.ts';
import { realPlans, runtimePlans, searchForReal } from '../../src/main-job/list/real-search.ts';
import { isInRuntime, patchesOf, readZoo, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { workloads } from '../../workloads/index.ts';
import { isNoticed, withGoals } from './goals.ts';
import { describeSearch } from './search-text.ts';
import { matrixTable } from './table.ts';

export interface KillMatrixOptions {
  readonly budget?: string;
  readonly runs?: string;
  readonly seed: string;
  readonly workload?: string;
  readonly nemesis?: string;
  readonly nodes?: string;
  readonly resume?: boolean;
}

const TABLE = 'evidence/detection/zoo.ndjson';
/** `ids`: measures only these; the table also has the stored rows of the others. */
export async function killMatrixCommand(
  ids: readonly string[],
  options: KillMatrixOptions,
  shell: Shell,
): Promise<number> {
  const seed = parseSeed(options.seed);
  const budgetMs =
    options.budget === undefined
      ? Number.POSITIVE_INFINITY
      : parseDuration(options.budget, '--budget');
  const engine = await (await withOwnServers(shell)).testbed.importEngine([]);
  const isCampaign = (options.workload ?? options.nemesis ?? options.nodes) !== undefined;
  // Counting the plans takes seconds, and a campaign with a number of runs has no use for it.
  const isCounted = !isCampaign || options.runs === undefined;
  const jobRuns = isCounted ? defaultPlanCount(defaultRequest(seed), engine.workloads) : 0;
  const shortRuns = defaultPlanCount({ ...defaultRequest(seed), isShort: true }, engine.workloads);
  const maxRuns =
    options.runs === undefined ? jobRuns : parseCount(options.runs, '--runs', 1, 1_000_000);
  const named =
    options.workload === undefined
      ? undefined
      : parseNames(options.workload, '--workload', [...workloads.keys()]);
  const known = [CONTROL, ...readZoo().keys()];
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw unknownName(unknown, 'zoo', known);
  const file = matrixFile(shell);
  const stored = readStored(file);
  const isResumed = options.resume === true;
  const isCurrent = ([id, { patchHash }]: [string, MatrixRow]): boolean =>
    patchHash === undefined || !known.includes(id) || patchHash === patchHashOf(id);
  const kept = isResumed || ids.length > 0 ? Object.entries(stored.rows).filter(isCurrent) : [];
  const rows: Record<string, MatrixRow> = Object.fromEntries(kept);
  const isDone = (id: string): boolean => {
    const row = rows[id];
    return (
      isResumed &&
      row !== undefined &&
      (row.outcome === 'violation' || (row.runs >= maxRuns && row.outcome !== 'undecided'))
    );
  };
  const waiting = (ids.length > 0 ? ids : known).filter((id) => !isDone(id));
  if (waiting.some(isReal)) requireWorld('process');
  const { nemesis, nodes } = options;
  const request = {
    ...defaultRequest(seed),
    ...(named === undefined ? {} : { workloads: named }),
    ...(nemesis === undefined ? {} : { nemesis: resolveNemesis(nemesis).names }),
    ...(nodes === undefined ? {} : { nodes: parseCount(nodes, '--nodes', 1, 9) }),
    ...{ budgetMs, maxRuns },
  };
  const campaign = [
    ...(nemesis === undefined ? [] : [` --nemesis ${nemesis}`]),
    ...(nodes === undefined ? [] : [` --nodes ${nodes}`]),
  ].join('');
  const count = waiting.length;
  const next: string[] = [];
  let done = 0;
  const meter = new Meter(await withOwnServers(shell), count);
  meter.step();
  let { cost = { cpuSeconds: 0, runs: 0 } } = stored;
  let used = process.cpuUsage();
  const measure = async (id: string): Promise<readonly string[]> => {
    meter.context.progress.update(`${done} of ${count} bugs done · ${id}`);
    // A campaign has other plans, which do not continue the earlier ones.
    const earlier =
      isResumed && !isCampaign && rows[id]?.outcome !== 'undecided' ? rows[id] : undefined;
    const bug = id === CONTROL ? undefined : id;
    const plans = isCampaign ? undefined : endlessPlans(defaultRequest(seed), engine.workloads);
    const results: RunResult[] = [];
    const context = {
      ...meter.context,
      onResult: (result: RunResult) => void results.push(result),
    };
    const isOfRuntime = bug !== undefined && zooEntries([bug]).some(isInRuntime);
    const simulated = await searchBug(
      bug,
      request,
      context,
      earlier,
      isOfRuntime ? runtimePlans(request, engine.workloads) : plans,
    );
    const isForReal = isOfRuntime && simulated.outcome !== 'violation';
    const { plan, ...found }: FoundBug = isForReal
      ? await searchForReal([id], await realPlans(request, meter.context), meter.context)
      : simulated;
    const isWhole = !isCampaign && earlier === undefined && results.length >= jobRuns;
    const search = isWhole ? withGoals(found, results.slice(0, jobRuns), request.workloads) : found;
    const isNews = !isCampaign || search.outcome === 'violation';
    if (isNews || !(id in rows)) {
      const date = new Date().toISOString();
      const facts = isCampaign ? { date, campaign } : { date };
      rows[id] = { ...search, ...facts, commit: shell.commit, patchHash: patchHashOf(id) };
    }
    done++;
    meter.step();
    const { user, system } = process.cpuUsage(used);
    used = process.cpuUsage();
    cost = {
      cpuSeconds: cost.cpuSeconds + (user + system) / 1e6,
      runs: cost.runs + search.runs - (earlier?.runs ?? 0),
    };
    if (done === 1) keepEarlier(file);
    const text = `${JSON.stringify({ v: FORMAT.version, cost, rows }, null, 1)}\n`;
    new RunDirectory(dirname(file)).write(basename(file), text);
    const ofJob = isCampaign || isOfRuntime ? undefined : jobRuns;
    shell.progress.line(describeSearch(id, search, ofJob));
    if (ids.length > 0 && search.outcome !== 'missed') shell.progress.line(`  ${search.sentence}`);
    const isShown = ids.length > 0 && bug !== undefined && plan !== undefined;
    return isShown ? await storeFinding(bug, plan, shell) : [];
  };
  try {
    for await (const lines of inOrder(waiting, cores, measure)) next.push(...lines);
  } catch (error) {
    if (!shell.signal.aborted) throw error;
    shell.print(`Interrupted. Go on with ${commandLine('zoo', '--resume')}.`);
    return ExitCode.interrupted;
  }
  const exitCode = report({ rows }, { known, ids, shortRuns }, shell);
  for (const line of next) shell.print(line);
  const asked = ids.length === 0 ? known : ids;
  const missed = asked.filter((id) => id !== CONTROL && !isNoticed(rows[id]));
  if (missed.length === 0 || exitCode !== ExitCode.pass) return exitCode;
  // Of all bugs some are known to survive, and the table says why.
  if (ids.length === 0) return ExitCode['not-exercised'];
  return missed.every((id) => rows[id]?.outcome === 'undecided')
    ? ExitCode.unknown
    : ExitCode['harness-error'];
}

/** Changes when the entry plants something else. */
function patchHashOf(id: string): string {
  const patches = id === CONTROL ? [] : patchesOf(zooEntries([id]));
  return createHash('sha256').update(JSON.stringify(patches)).digest('hex').slice(0, 16);
}

/** Runs the plan that found a bug again, and stores the run. Returns the lines for the user. */
async function storeFinding(id: string, plan: Plan, shell: Shell): Promise<string[]> {
  const context = await withOwnServers(shell);
  const run = await carryOut({ ...plan, zoo: [id] }, 'simulation', context);
  const directory = createRunDirectory(shell.options.out, `zoo-${id}`, Date.now());
  const { replay } = saveFinished(directory, run, { traits: context.testbed.traits });
  const report = shownPath(directory.file('report.html'));
  return [`report  ${report}`, ...replay.map((command) => `next    ${command}`)];
}

interface Asked {
  readonly known: readonly string[];
  /** Empty if all were asked for. */
  readonly ids: readonly string[];
  /** The number of the short job's plans, which come first. */
  readonly shortRuns: number;
}

function report({ rows }: Stored, { known, ids, shortRuns }: Asked, shell: Shell): number {
  const bugs = known.filter((id) => id !== CONTROL && id in rows);
  const found = bugs.filter((id) => isNoticed(rows[id]));
  const missing = known.filter((id) => !(id in rows));
  const control = rows[CONTROL];
  const countAsked = (list: readonly string[]): number =>
    list.filter((id) => ids.length === 0 || ids.includes(id)).length;
  const byShort = found.filter((id) => {
    const { runs, campaign } = rows[id] as MatrixRow;
    return runs <= shortRuns && campaign === undefined && !isReal(id);
  });
  shell.print(
    `\n${countAsked(found)} of ${countAsked(bugs)} bugs found, ${countAsked(byShort)} of them by the short job`,
  );
  if (missing.length > 0 && ids.length === 0) {
    shell.print(
      `${TABLE} is written when all are measured; ${missing.length} are left: ${commandLine('zoo', '--resume')}`,
    );
  } else if (missing.length === 0) {
    const path = join(projectRoot, TABLE);
    writeFileSync(path, matrixTable(known, rows, readZoo()));
    shell.print(`table   ${shownPath(path)}`);
  }
  shell.printJson({
    bugs: bugs.length,
    found: found.length,
    byShortJob: byShort.length,
    missing,
    rows,
  });
  if (control === undefined || control.outcome === 'missed') return ExitCode.pass;
  shell.print(`Without any bug a run ended as ${control.outcome}: ${control.sentence}`);
  return ExitCode[control.outcome === 'undecided' ? 'unknown' : control.outcome];
}
