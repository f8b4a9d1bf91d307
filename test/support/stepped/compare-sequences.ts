/**
 * Runs generated sequences of system calls on Linux and on a stepped machine, and returns where they differ.
 *
 * For a long search: node test/support/stepped/compare-sequences.ts FIRST_SEED MINUTES
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PYTHON, runStepped } from './run.ts';

const PROGRAM = join(import.meta.dirname, 'sequences');
const BATCH = 600;

const bySeed = (lines: string[]) => Map.groupBy(lines, (line) => Number.parseInt(line, 10));

/** A difference has the calls of its sequence, up to the first one with another result. */
export async function compareSequences(first: number, count: number) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'umpire-sequences-'));
  const command = [PYTHON, '-B', PROGRAM, `${first}`, `${count}`];
  const options = { cwd: folder.path, encoding: 'utf8', maxBuffer: 1 << 28 } as const;
  const native = execFileSync('unshare', ['-Urn', ...command, 'native'], options).trimEnd();
  const { lines, failure } = await runStepped({ command }, { seed: `${first}` });
  const simulated = bySeed(lines);
  const differences = [];
  for (const [seed, expected] of bySeed(native.split('\n'))) {
    const found = simulated.get(seed);
    if (found === undefined) {
      differences.push(`${seed} did not end: ${failure}`);
      break;
    }
    const at = expected.findIndex((line, index) => line !== found[index] || Number.isNaN(seed));
    if (at >= 0)
      differences.push([...expected.slice(0, at + 1), `SIMULATED ${found[at]}`].join('\n'));
  }
  return { calls: lines.length - count, differences };
}

if (import.meta.main) {
  const [first = 0, minutes = 1] = process.argv.slice(2).map(Number);
  const totals = { sequences: 0, calls: 0, differences: 0 };
  do {
    const { calls, differences } = await compareSequences(first + totals.sequences, BATCH);
    for (const difference of differences) console.log(`${difference}\n`);
    totals.sequences += BATCH;
    totals.calls += calls;
    totals.differences += differences.length;
    console.error(JSON.stringify(totals));
  } while (performance.now() < minutes * 60_000);
  process.exitCode = Math.sign(totals.differences);
}
