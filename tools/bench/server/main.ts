/**
 * Instructions that the core of a server needs for one request: `npx tsx tools/bench/server/main.ts [--record | --if-comparable]`.
 *
 * Valgrind counts them, so a busy machine changes nothing. Exit 1 if a figure is more than 10 % above the
 * recorded one, or if the count fails. Without Valgrind, or with another Node.js than the recorded one, the
 * reason is printed and the exit code is 0, or 77 with --if-comparable. Exit 64 for a wrong argument.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleServer } from '../../../src/build/bundle.ts';
import { isFullScale } from '../scale.ts';
import { rows, WINDOWS } from './rows.ts';

const USAGE = `Usage: npx tsx tools/bench/server/main.ts [--record | --if-comparable]
Counts the instructions of a request and compares them with recorded.json. --record saves them there.
--if-comparable counts only on the recorded model of processor, since no growth is an error on another.
It exits with 77 if it does not count.`;
const OPTIONS = ['--record', '--if-comparable'];
/** `.ci/run` counts a step with this exit code as skipped. */
const SKIPPED = 77;
const ALLOWED_GROWTH = 0.1;
const RECORDED = join(import.meta.dirname, 'recorded.json');
/** One thread, the same decisions of the compiler in every run, and room enough that no garbage is collected while counting. */
const V8_FLAGS = [
  '--single-threaded',
  '--predictable',
  '--hash-seed=1',
  '--expose-gc',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
];

interface Recorded {
  /** The engine decides about a part of the instructions. */
  readonly node: string;
  /** So does the processor: libraries choose their code by its model. */
  readonly processor: string;
  readonly instructions: Readonly<Record<string, number>>;
}

function skip(reason: string): never {
  console.log(`instructions were not counted: ${reason}`);
  process.exit(process.argv.includes('--if-comparable') ? SKIPPED : 0);
}

/** Returns the counts between the marks of `run.ts`, in their order. Throws if that program fails. */
async function count(): Promise<number[]> {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-instructions-'));
  try {
    const program = await bundleServer({
      entryPoint: 'tools/bench/server/run.ts',
      outputFile: join(directory, 'run.mjs'),
    });
    const options = [
      '--tool=callgrind',
      '--instr-atstart=no',
      '--dump-before=uv_os_getpriority',
      `--callgrind-out-file=${join(directory, 'count')}`,
    ];
    const { status, stderr } = spawnSync(
      'valgrind',
      [...options, process.execPath, ...V8_FLAGS, program],
      { encoding: 'utf8' },
    );
    if (status !== 0) throw new Error(`The counted program ended with ${status}:\n${stderr}`);
    return readdirSync(directory)
      .flatMap((name) => {
        const part = /^count\.(\d+)$/.exec(name)?.[1];
        if (part === undefined) return [];
        const total = /^totals: (\d+)/m.exec(readFileSync(join(directory, name), 'utf8'))?.[1];
        return [[Number(part), Number(total)] as const];
      })
      .sort(([a], [b]) => a - b)
      .map(([, total]) => total);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const unknown = process.argv.slice(2).find((argument) => !OPTIONS.includes(argument));
if (unknown !== undefined) {
  const isHelp = unknown === '--help';
  console.log(isHelp ? USAGE : `${unknown} is not an option.\n${USAGE}`);
  process.exit(isHelp ? 0 : 64);
}
const recorded = JSON.parse(readFileSync(RECORDED, 'utf8')) as Recorded;
const isRecording = process.argv.includes('--record');
if (isRecording && !isFullScale) {
  console.log('--record needs the full amount of work. Unset UMPIRE_BENCH_SCALE.');
  process.exit(64);
}
if (spawnSync('vgdb', ['--help']).error !== undefined) {
  skip('valgrind is not installed (Debian: apt-get install valgrind)');
}
if (isFullScale && !isRecording && recorded.node !== process.version) {
  skip(
    `the recorded figures are those of Node.js ${recorded.node}, and this is ${process.version}`,
  );
}
const processor = cpus()[0]?.model.trim() ?? 'unknown';
const isSameProcessor = recorded.processor === processor;
if (!isSameProcessor && process.argv.includes('--if-comparable')) {
  skip(
    `the recorded figures are those of the processor ${recorded.processor}, and this is ${processor}`,
  );
}
console.log('Instructions for one request, and their growth. The count takes about two minutes.');
const counts = await count();
// Each window leaves two counts: what came before its first mark, and its operations.
const operations = counts.filter((_, index) => index % 2 === 1);
const expected = 2 * WINDOWS * rows.length;
if (counts.length !== expected) {
  throw new Error(`Valgrind left ${counts.length} counts instead of ${expected}.`);
}
const instructions: Record<string, number> = {};
rows.forEach(({ id, title, counted }, index) => {
  const windows = operations.slice(index * WINDOWS, (index + 1) * WINDOWS);
  const value = Math.round(Math.min(...windows) / counted);
  const before = (isFullScale ? recorded.instructions[id] : undefined) ?? Number.NaN;
  instructions[id] = value;
  const growth = value / before - 1;
  const isGrown = growth > ALLOWED_GROWTH && isSameProcessor;
  const share = Number.isNaN(growth)
    ? 'not compared'
    : `${growth <= -0.0005 ? '−' : '+'}${Math.abs(growth * 100).toFixed(1)} %`;
  console.log(`${isGrown ? '✕' : '✓'} ${title.padEnd(30)} ${String(value).padStart(8)}  ${share}`);
  if (isGrown && !isRecording) process.exitCode = 1;
});
if (isRecording) {
  writeFileSync(
    RECORDED,
    `${JSON.stringify({ node: process.version, processor, instructions }, null, 2)}\n`,
  );
} else if (!isSameProcessor) {
  console.log(
    `The figures were recorded on another processor (${recorded.processor}), so no growth is an error here.`,
  );
} else if (process.exitCode === 1) {
  console.log(
    'A request needs more instructions than it did. Find out why (tools/bench/server/README.md). If it is worth it, ' +
      'record the new figures with --record.',
  );
}
