/** Records what the simulated runs of one commit did. It uses only the command line and the stored files, so it works on any commit. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import { ROWS_FILE } from '../../src/jobs/stored/job-rows.ts';

/** What must stay the same in a refactoring. The wording of a finding may change. */
export interface RunRecord {
  readonly planHash: string;
  readonly traceHash: string | null;
  readonly verdict: string;
  readonly findings: readonly string[];
}

/** By the name of the subject and of the run. */
export type Records = Readonly<Record<string, RunRecord>>;

const SIMULATED = ['--world', 'simulation', '--seed', '5eed'];

const TEST_FILES = [
  'election/umpire.ts',
  'ids/umpire.ts',
  'key-value-store/umpire.ts',
  'stacks/jobs/done-twice.ts',
  'stacks/payments/double-charge.ts',
  'stacks/payments/lost-update.ts',
  'zookeeper-applications/jobs/umpire.ts',
  'zookeeper-applications/leader/umpire.ts',
  'zookeeper-applications/registration/umpire.ts',
];

const maelstrom = (workload: string, node: string): string[] => [
  'maelstrom',
  'test',
  `--workload=${workload}`,
  `--bin=examples/maelstrom/${node}`,
  '--nemesis=partition',
  '--time-limit=10',
];

/** The arguments of `umpire` for the full job, and for each example that can be simulated. */
export const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  'full job': ['run', '--full', '--shrink-budget=0'],
  ...Object.fromEntries(
    TEST_FILES.map((file) => [file, ['test', `examples/${file}`, '--shrink-budget=0']]),
  ),
  'maelstrom/echo.ts': maelstrom('echo', 'echo.ts'),
  'maelstrom/broadcast.ts': maelstrom('broadcast', 'broadcast.ts'),
  'maelstrom/forgetful-broadcast.ts': maelstrom('broadcast', 'forgetful-broadcast.ts'),
};

export function recordOf(result: RunResult): RunRecord {
  const findings = result.checks.flatMap(({ checker, anomalies }) =>
    anomalies.map(({ kind, time }) => `${checker}: ${kind} at ${time ?? 'no time'}`),
  );
  return {
    planHash: result.portableHash ?? result.planHash,
    traceHash: result.traceHash,
    verdict: result.verdict,
    findings,
  };
}

/** A job stores one row for each run, and a single run stores its result. */
function resultsIn(folder: string): RunResult[] {
  const rows = join(folder, ROWS_FILE);
  if (!existsSync(rows)) return [JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))];
  const lines = gunzipSync(readFileSync(rows)).toString().trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

/** Runs the subjects in a checkout whose packages are installed. */
export function recordCheckout(checkout: string, subjects: readonly string[]): Records {
  const records: Record<string, RunRecord> = {};
  for (const subject of subjects) {
    console.error(`  ${subject}`);
    const store = mkdtempSync(join(tmpdir(), 'umpire-same-runs-'));
    try {
      const words = [...(SUBJECTS[subject] ?? []), ...SIMULATED, '--out', store];
      const { stdout, stderr } = spawnSync('npm', ['run', 'umpire', '--', ...words], {
        cwd: checkout,
        encoding: 'utf8',
      });
      const latest = join(store, 'latest');
      if (!existsSync(join(latest, 'result.json')))
        throw new Error(`${subject} has stored no result:\n${stdout}${stderr}`);
      for (const result of resultsIn(latest))
        records[`${subject}: ${result.workload} ${result.seed}`] = recordOf(result);
    } finally {
      rmSync(store, { recursive: true, force: true });
    }
  }
  return records;
}

/** Runs the subjects in a new clone of the repository. */
export function recordCommit(
  repository: string,
  commit: string,
  subjects: readonly string[],
): Records {
  const clone = mkdtempSync(join(tmpdir(), 'umpire-same-runs-'));
  const run = (program: string, ...words: string[]): void => {
    execFileSync(program, words, { cwd: clone, stdio: ['ignore', 'ignore', 'inherit'] });
  };
  try {
    run('git', 'clone', '--quiet', '--no-checkout', repository, '.');
    run('git', 'checkout', '--quiet', '--detach', commit);
    run('npm', 'ci', '--silent', '--ignore-scripts', '--no-audit', '--no-fund');
    return recordCheckout(clone, subjects);
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
}
