/** `umpire zoo shrink`: how small the plans become that find the bugs of the zoo, and how fast. */

import { commandLine } from '../../../build/installation.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { openPool } from '../../../jobs/engine/run-context.ts';
import { searchBug } from '../../../jobs/runs/bug-search.ts';
import { endlessPlans } from '../../../main-job/list/default-plans.ts';
import { readZoo } from '../../../systems/zookeeper/zoo.ts';
import { parseDuration, unknownName } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import {
  CONTROL,
  defaultRequest,
  isReal,
  matrixFile,
  readStored,
} from '../../shared/stored/kill-matrix.ts';
import { withOwnServers } from '../../shared/systems.ts';

export interface ZooShrinkOptions {
  readonly budget: string;
}

interface Row {
  readonly id: string;
  readonly faults: number;
  readonly operations: number;
  readonly runs: number;
  /** Of processor time, so that other work on the machine does not count. */
  readonly seconds: number;
}

const SEED = '1';
/** For a plan that finds the bug, if the plan of the kill matrix does not do so any more. */
const SEARCH_MS = 120_000;

export async function zooShrinkCommand(
  ids: readonly string[],
  options: ZooShrinkOptions,
  shell: Shell,
): Promise<number> {
  const budgetMs = parseDuration(options.budget, '--budget');
  const known = [...readZoo().keys()];
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw unknownName(unknown, 'zoo shrink', known);
  const { rows: stored } = readStored(matrixFile(shell));
  const found = Object.keys(stored).filter((id) => stored[id]?.outcome === 'violation');
  const chosen = ids.length > 0 ? ids : found.filter((id) => id !== CONTROL && known.includes(id));
  if (chosen.length === 0) {
    throw new HarnessError(
      'matrix-missing',
      `${matrixFile(shell)} has no bug that was found.`,
      `Run ${commandLine('zoo')} first, or name bugs.`,
    );
  }
  const context = await withOwnServers(shell);
  const { workloads } = await context.testbed.importEngine([]);
  const rows: Row[] = [];
  for (const [index, id] of chosen.entries()) {
    shell.progress.update(`${index} of ${chosen.length} bugs done · ${id}`, {
      share: index / chosen.length,
    });
    if (isReal(id)) {
      shell.progress.line(`○ ${id}: not shrunk, because only real servers execute the runtime`);
      continue;
    }
    try {
      // The search begins with the run that found the bug before.
      const row = stored[id];
      const earlier = row && { ...row, outcome: 'missed' as const, runs: row.runs - 1 };
      const request = { ...defaultRequest(SEED), budgetMs: SEARCH_MS };
      const plans = endlessPlans(defaultRequest(SEED), workloads);
      const { plan } = await searchBug(id, request, context, earlier, plans);
      if (plan === undefined) shell.progress.line(`✕ ${id}: no plan found it`);
      else rows.push(await shrink(id, plan, budgetMs, shell));
    } catch (error) {
      if (!shell.signal.aborted) throw error;
      return ExitCode.interrupted;
    }
  }
  report(rows, shell);
  const isWhole = rows.length > 0 && rows.length === chosen.filter((id) => !isReal(id)).length;
  return isWhole ? ExitCode.pass : ExitCode['not-exercised'];
}

async function shrink(id: string, plan: Plan, budgetMs: number, shell: Shell): Promise<Row> {
  const pool = await openPool(await withOwnServers(shell), [id], 1);
  try {
    const before = process.cpuUsage();
    const shrunk = await pool.call('shrink', { plan, budgetMs, likelihoodMs: 0 });
    const { user, system } = process.cpuUsage(before);
    return {
      id,
      faults: shrunk.plan.faults.length,
      operations: shrunk.plan.clients.reduce((sum, { ops }) => sum + ops.length, 0),
      runs: shrunk.tries,
      seconds: Math.round((user + system) / 1e5) / 10,
    };
  } finally {
    await pool.close();
  }
}

const columns = ['faults', 'operations', 'runs', 'seconds'] as const;

function report(rows: readonly Row[], shell: Shell): void {
  const medians = Object.fromEntries(
    columns.map((name) => [name, median(rows.map((row) => row[name]))] as const),
  );
  const lines = [...rows, { id: `median of ${rows.length}`, ...medians } as Row];
  const width = Math.max(3, ...lines.map(({ id }) => id.length));
  const line = (id: string, cells: readonly (string | number)[]): string =>
    `${id.padEnd(width)}${cells.map((cell) => String(cell).padStart(12)).join('')}`;
  shell.print(line('bug', columns));
  for (const row of lines) {
    shell.print(
      line(
        row.id,
        columns.map((name) => row[name]),
      ),
    );
  }
  shell.printJson({ rows, medians });
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}
