/**
 * The speed and the heap of simulated Node programs. README.md has the command.
 * Exit 1 where a promise is missed.
 */
import { cpus, loadavg } from 'node:os';
import type { SimulationRun } from '../../../src/jobs/engine/engine.ts';
import { applications } from '../../../test/support/harness/zookeeper-applications.ts';
import {
  applicationSimulator,
  type Simulator,
  shortRuns,
  storeSimulator,
} from '../../../test/support/programs/test-files.ts';
import { isFullScale, scaled } from '../scale.ts';

const PROMISED_SPEED = { store: 5, applications: 40 };
const PROMISED_GROWTH_MB = 10;
const WARM_UP_RUNS = scaled(22);
const TIMED_RUNS = scaled(4);
const TIME_LIMIT_MS = scaled(10_000, 1500);

const heapRuns = Number(process.argv[2] ?? scaled(200));
if (!Number.isInteger(heapRuns) || heapRuns < 1)
  throw new Error(`the number of runs must be a whole number from 1, not "${process.argv[2]}"`);

function heapMb(): number {
  if (globalThis.gc === undefined) throw new Error('start Node.js with --expose-gc');
  globalThis.gc();
  return process.memoryUsage().heapUsed / 1e6;
}

/** Returns the simulated seconds. */
async function simulateRuns(
  run: (number: number) => Promise<SimulationRun>,
  first: number,
  count: number,
): Promise<number> {
  let seconds = 0;
  for (let number = first; number < first + count; number++) {
    const { result, simulatedMs } = await run(number);
    if (!['pass', 'not-exercised'].includes(result.verdict))
      throw new Error(`seed ${result.seed}: ${result.sentence}`);
    seconds += simulatedMs / 1000;
  }
  return seconds;
}

function printRow(title: string, value: number, promise: string, isKept: boolean): void {
  console.log(`  ${title.padEnd(68)}${value.toFixed(1).padStart(6)} (${promise})`);
  if (isFullScale && !isKept) process.exitCode = 1;
}

async function measureHeap(): Promise<void> {
  const run = await shortRuns();
  await simulateRuns(run, 0, WARM_UP_RUNS);
  const beforeMb = heapMb();
  await simulateRuns(run, WARM_UP_RUNS, heapRuns);
  const growthMb = heapMb() - beforeMb;
  const title = `growth of the heap in ${heapRuns} short runs, MB`;
  printRow(title, growthMb, `below ${PROMISED_GROWTH_MB}`, growthMb < PROMISED_GROWTH_MB);
}

async function measureSpeed(name: string, run: Simulator, promised: number): Promise<void> {
  // The first plan runs twice, under the audit.
  await run('0', { nemesis: [], timeLimitMs: 500 });
  const start = process.cpuUsage();
  const timed = (number: number) => run(number.toString(16), { timeLimitMs: TIME_LIMIT_MS });
  const seconds = await simulateRuns(timed, 1, TIMED_RUNS);
  const { user, system } = process.cpuUsage(start);
  const speed = seconds / ((user + system) / 1e6);
  const title = `${name}, simulated seconds per processor second`;
  printRow(title, speed, `at least ${promised}`, speed >= promised);
}

console.log(`Node.js ${process.version}, ${cpus()[0]?.model}, load ${loadavg()[0]?.toFixed(1)}`);
await measureHeap();
await measureSpeed('the store', await storeSimulator(), PROMISED_SPEED.store);
for (const { name } of applications) {
  const run = await applicationSimulator(name);
  await measureSpeed(`${name} on ZooKeeper`, run, PROMISED_SPEED.applications);
}
