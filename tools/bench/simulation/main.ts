/**
 * How fast runs are simulated and judged: `npx tsx tools/bench/simulation/main.ts [RUNS]`. Exit 1 where the promised speed is
 * missed.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { bundleServer } from '../../../src/build/bundle.ts';
import { isFullScale, scaled } from '../scale.ts';
import type { Speeds } from './run.ts';

/** Simulated seconds for each second of processor time, with all checkers but `conformance`. */
const PROMISED = 300;
const WARM_UP_RUNS = scaled(200, 0);
const DEFAULT_RUNS = scaled(100);

const runs = Number(process.argv[2] ?? DEFAULT_RUNS);
if (!Number.isInteger(runs) || runs < 1) {
  console.error(`The number of runs must be a whole number from 1, and not "${process.argv[2]}".`);
  process.exit(64);
}
const file = await bundleServer({ entryPoint: 'tools/bench/simulation/run.ts' });
const { status, stdout, stderr } = spawnSync(
  process.execPath,
  [file, `${WARM_UP_RUNS}`, `${runs}`],
  { encoding: 'utf8' },
);
rmSync(dirname(file), { recursive: true });
if (status !== 0) throw new Error(stderr);
const { unjudged, withoutConformance, judged } = JSON.parse(stdout) as Speeds;
const rows = [
  ['without checkers', unjudged],
  ['with all checkers but conformance', withoutConformance],
  ['with all checkers', judged],
] as const;
console.log(
  `${runs} runs, Node.js ${process.version}, ${cpus()[0]?.model}, load ${loadavg()[0]?.toFixed(1)}`,
);
console.log('Simulated seconds for each second of processor time:');
for (const [name, speed] of rows)
  console.log(`  ${name.padEnd(34)} ${speed.toFixed(0).padStart(5)}`);
if (isFullScale && withoutConformance < PROMISED) {
  console.log(`✕ ${PROMISED} are required with all checkers but conformance.`);
  process.exitCode = 1;
}
