/** `umpire zoo mutants`: the share of mechanical mutants that the plans of the main job find. */

import { commandLine } from '../../src/build/installation.ts';
import { parseCount } from '../../src/cli/shared/arguments.ts';
import {
  onlyRunOptions,
  parseRunOptions,
  type RunOptions,
} from '../../src/cli/shared/run-options.ts';
import type { Shell } from '../../src/cli/shared/shell.ts';
import { withOwnServers } from '../../src/cli/shared/systems.ts';
import { ExitCode } from '../../src/harness/interfaces/result.ts';
import { createRunDirectory } from '../../src/harness/store/store.ts';
import { UsageError } from '../../src/jobs/summary/errors.ts';
import { shownPath } from '../../src/jobs/summary/host.ts';
import { ENGINE } from '../../src/main-job/testbeds/built-in.ts';
import { CORES, RUNTIME } from '../../src/systems/zookeeper/source-folders.ts';
import type { Fate, MutantRow } from './hunt.ts';
import { drawSites, measureMutants } from './measure.ts';
import { sharesOf } from './shares.ts';

export interface MutantsOptions extends Pick<RunOptions, 'seed' | 'runs'> {
  readonly count: string;
  readonly path?: string;
}

const FILE = 'mutants.json';
const COUNT_MAX = 1000;
const RUNS_MAX = 5000;

const fates: Readonly<Record<Fate, string>> = {
  found: 'found',
  unnoticed: 'runs changed, and no checker objected',
  'same-traces': 'runs reached it, and none changed',
  'not-reached': 'none of these plans reaches it',
  'passed-for-real': 'real servers passed',
  undecided: 'a run of real servers neither passed nor failed',
};

/** It is a measurement, so survivors do not make it fail. */
export async function mutantsCommand(options: MutantsOptions, shell: Shell): Promise<number> {
  const count = parseCount(options.count, '--count', 1, COUNT_MAX);
  if (options.runs !== undefined) parseCount(options.runs, '--runs', 1, RUNS_MAX);
  const request = parseRunOptions(onlyRunOptions(options));
  const { seed } = request;
  const all = drawSites(seed, options.path?.replace(/^\.\//, ''));
  if (all.length === 0) {
    throw new UsageError({
      code: 'no-mutants',
      what: `--path ${JSON.stringify(options.path)} has no code that can be mutated.`,
      why: `Mutants are drawn from ${[...CORES, RUNTIME].join(', ')}, the files directly in src/client/, and the client's sockets in src/program/.`,
      next: 'Name a file or folder there, by its path from the root of the repository.',
    });
  }
  const sites = all.slice(0, count);
  shell.progress.line(`${sites.length} of ${all.length} possible mutants; seed ${seed}`);
  const directory = createRunDirectory(shell.options.out, 'mutants', Date.now());
  const rows: MutantRow[] = [];
  shell.progress.line(`Each result is added to ${shownPath(directory.file(FILE))}`);
  const scope = { path: options.path ?? null, runs: request.maxRuns ?? null };
  const measured = { v: 1, seed, commit: shell.commit, ...scope, drawn: sites.length, rows };
  await measureMutants(sites, request, ENGINE, await withOwnServers(shell), (row) => {
    rows.push(row);
    directory.write(FILE, `${JSON.stringify(measured, null, 1)}\n`);
    const mark = row.fate === 'found' ? '✓' : '✕';
    shell.progress.line(`${rows.length}/${sites.length} ${mark} ${describe(row)}`);
  });
  shell.progress.done();

  const survivors = rows.filter(({ fate }) => fate !== 'found');
  if (survivors.length > 0) shell.print('\nSurvivors');
  for (const row of survivors) shell.print(`  ${describe(row)}\n    ${row.code}\n    ${row.id}`);
  const shares = sharesOf(rows);
  const plans = scope.runs === null ? "the job's plans" : `only ${scope.runs} random plans`;
  shell.print(`\nFound by ${plans}, with the 95 % interval`);
  for (const { among, found, all: size, interval } of shares) {
    const percent = Math.round((100 * found) / size);
    shell.print(`  ${found} of ${size}, ${percent} % (${interval.join(' to ')}), of ${among}`);
  }
  shell.print(`\nrows    ${shownPath(directory.file(FILE))}`);
  if (survivors[0] !== undefined) {
    const longer = commandLine('run', `--job --budget 10m --zoo ${survivors[0].id}`);
    shell.print(`next    try the first survivor with other plans: ${longer}`);
  }
  shell.printJson({ ...measured, shares });
  if (shell.signal.aborted) return ExitCode.interrupted;
  return survivors.length === 0 ? ExitCode.pass : ExitCode['not-exercised'];
}

function describe({ place, change, fate, runs }: MutantRow): string {
  return `${place}, ${change}: ${fates[fate]} (${runs} ${runs === 1 ? 'run' : 'runs'})`;
}
