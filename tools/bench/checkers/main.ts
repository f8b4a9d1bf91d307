/**
 * What the checkers cost: `npx tsx tools/bench/checkers/main.ts [SECTION…] [--data PATH] [--porcupine PROGRAM] [--json]`.
 *
 * PATH holds `histories/index.json`, an index as `umpire check --index` takes it, and `synthetic/`, either with
 * a `manifest.json` in the same format or with a `suite.mjs` that writes one and its histories into a directory.
 * All figures are processor time; exit 1 where a promised one is missed.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { bundleServer } from '../../../src/build/bundle.ts';
import { isFullScale, scaled } from '../scale.ts';
import { benchGenerated } from './generated.ts';
import { type Goal, goalText, isMet } from './measure.ts';
import { OPERATIONS } from './million.ts';
import type { MillionResult } from './million-run.ts';
import { benchPeer } from './peer.ts';
import { benchCores, benchRecorded } from './recorded.ts';
import { benchSizes } from './sizes.ts';
import { hiddenAnomalies } from './transactions.ts';
import type { TransactionsResult } from './transactions-run.ts';
import { benchUnanswered } from './unanswered.ts';

const RUNS = scaled(3);

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    data: { type: 'string' },
    porcupine: { type: 'string' },
    seed: { type: 'string' },
    only: { type: 'string' },
    json: { type: 'boolean' },
  },
});

const lines: string[] = [];
const print = (line: string): void => {
  lines.push(line);
  if (flags.json !== true) process.stdout.write(`${line}\n`);
};

const folder = mkdtempSync(join(tmpdir(), 'umpire-histories-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
const index = flags.data === undefined ? undefined : join(flags.data, 'histories/index.json');
const { porcupine } = flags;

function skipped(section: string, option: string = '--data PATH'): Goal[] {
  print(`${section}: skipped: give ${option}`);
  return [];
}

function generated(): Goal[] {
  if (flags.data === undefined) return skipped('generated');
  const manifest = join(flags.data, 'synthetic/manifest.json');
  if (existsSync(manifest)) return benchGenerated(manifest, print);
  const suite = join(flags.data, 'synthetic/suite.mjs');
  const { status, stderr } = spawnSync(process.execPath, [suite, folder], { encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return benchGenerated(join(folder, 'manifest.json'), print);
}

async function million(): Promise<Goal[]> {
  const file = await bundleServer({ entryPoint: 'tools/bench/checkers/million-run.ts' });
  const goals: Goal[] = [];
  for (const [subject, bound] of [
    ['register', 2],
    ['queue', 2],
    ['zookeeper', 5],
  ] as const) {
    const runs = Array.from({ length: RUNS }, () => runAlone<MillionResult>(file, [subject]));
    const { madeMs, pushedMs, firstMs, checkedMs, verdict, engine, peakMegabytes } = runs.reduce(
      (a, b) => (b.checkedMs < a.checkedMs ? b : a),
    );
    const pushed = pushedMs === undefined ? '' : ` (pushed: ${pushedMs.toFixed(0)} ms)`;
    print(
      `${OPERATIONS.toLocaleString('en')} operations of ${subject}: made and pushed in ${madeMs.toFixed(0)} ms${pushed}, ${verdict} by ${engine} ` +
        `in ${checkedMs.toFixed(0)} ms (first turn ${firstMs.toFixed(0)} ms), at most ${peakMegabytes.toFixed(0)} MB`,
    );
    const what = `a million operations of ${subject}`;
    goals.push({ what, value: checkedMs / 1000, bound, is: 'most', unit: ' s' });
    if (subject === 'zookeeper') continue;
    goals.push({ what, value: peakMegabytes, bound: 500, is: 'most', unit: ' MB' });
  }
  rmSync(dirname(file), { recursive: true });
  return goals;
}

/** A script that prints its result, in a process of its own. */
function runAlone<Result>(file: string, argv: readonly string[]): Result {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--max-old-space-size=8192', file, ...argv],
    { encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(stderr);
  return JSON.parse(stdout) as Result;
}

/** Transactions of a database with snapshot isolation: judging a history is compared with reading it. */
async function transactions(): Promise<Goal[]> {
  const file = await bundleServer({ entryPoint: 'tools/bench/checkers/transactions-run.ts' });
  const results = (isFullScale ? [300, 500, 950] : [950]).flatMap((readPermille) =>
    hiddenAnomalies.map((anomaly) => {
      const result = runAlone<TransactionsResult>(file, [String(readPermille), anomaly]);
      const { operations, verdict, found, readMs, checkedMs, peakMegabytes } = result;
      print(
        `${operations} operations, ${readPermille / 10} % reads, hidden: ${anomaly.padEnd(11)} ` +
          `${verdict} ${found.padEnd(11)} read in ${readMs.toFixed(0)} ms, judged in ` +
          `${checkedMs.toFixed(0)} ms, at most ${peakMegabytes.toFixed(0)} MB`,
      );
      return result;
    }),
  );
  rmSync(dirname(file), { recursive: true });
  const isWrong = ({ anomaly, found }: TransactionsResult): boolean =>
    found !== (anomaly === 'none' ? '' : anomaly);
  const most = (value: (result: TransactionsResult) => number): number =>
    Math.max(...results.map(value));
  return [
    {
      ...{ what: 'transactions judged wrongly', value: results.filter(isWrong).length },
      ...{ bound: 0, is: 'most', unit: '' },
    },
    {
      ...{ what: 'transactions, judging against reading' },
      ...{ value: most(({ readMs, checkedMs }) => checkedMs / readMs), bound: 5 },
      ...{ is: 'most', unit: '×' },
    },
    {
      ...{ what: 'transactions, memory', value: most(({ peakMegabytes }) => peakMegabytes) },
      ...{ bound: 500, is: 'most', unit: ' MB' },
    },
  ];
}

const sections: Readonly<Record<string, () => Goal[] | Promise<Goal[]>>> = {
  sizes: () => benchSizes(print),
  recorded: () =>
    index === undefined ? skipped('recorded') : benchRecorded(index, porcupine, print),
  cores: () => (index === undefined ? skipped('cores') : benchCores(index, print)),
  peer: () =>
    porcupine === undefined
      ? skipped('peer', '--porcupine PROGRAM')
      : benchPeer({ ...flags, porcupine, folder, index }, print),
  generated,
  unanswered: () => benchUnanswered(flags, print),
  transactions,
  million,
};

/** `peer` needs a build and a program that is not in this repository, so it runs only on request. */
const usual = Object.keys(sections).filter((name) => name !== 'peer');
const goals: Goal[] = [];
for (const name of positionals.length === 0 ? usual : positionals) {
  const section = sections[name];
  if (section === undefined) {
    process.stderr.write(`no section ${name}; there are ${Object.keys(sections).join(', ')}\n`);
    process.exit(64);
  }
  // A goal with the bound 0 counts wrong answers. The others hold only for the full amount of work.
  goals.push(...(await section()).filter(({ bound }) => isFullScale || bound === 0));
}
const machine = { cores: availableParallelism(), load: loadavg()[0], node: process.version };
if (flags.json === true) process.stdout.write(`${JSON.stringify({ machine, goals, lines })}\n`);
else for (const line of [...goals.map(goalText), JSON.stringify(machine)]) print(line);
process.exitCode = goals.every(isMet) ? 0 : 1;
