/** The built `umpire check` and porcupine as whole processes on the same histories, and Umpire's library on them too. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { check, modelByName, readHistory } from '../../../src/api/checker.ts';
import { projectRoot } from '../../../src/build/installation.ts';
import { scaled } from '../scale.ts';
import { entriesOf } from './data.ts';
import { type Goal, leastCpuMs } from './measure.ts';
import { type PeerRow, peerRows, titleOf, writeHistory } from './peer-rows.ts';

const TURNS = scaled(3);
/** A slower process runs only once. */
const LONG_S = 3;
/** If porcupine needs less, the start of Node.js decides the ratio. */
const COMPARED_FROM_S = 0.3;

export interface PeerOptions {
  /** A program that checks histories with porcupine. README.md describes its arguments. */
  readonly porcupine: string;
  /** For the histories. */
  readonly folder: string;
  /** The index of the recorded histories. */
  readonly index: string | undefined;
  readonly seed?: string | undefined;
  /** Only the rows whose title matches this regular expression. */
  readonly only?: string | undefined;
}

interface Cost {
  readonly wall: number;
  readonly cpu: number;
  readonly output: string;
}

/** Node.js does not report the processor time of a child, but bash does. */
function timed(command: readonly string[]): Cost {
  const script = 'TIMEFORMAT="%R %U %S"; time "$@" 2>&1';
  const { stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', ...command], {
    encoding: 'utf8',
    env: { ...process.env, LC_NUMERIC: 'C', NODE_EXTRA_CA_CERTS: undefined },
    maxBuffer: 2 ** 28,
  });
  const [wall = Number.NaN, user = Number.NaN, system = Number.NaN] = stderr.split(' ').map(Number);
  return { wall, cpu: user + system, output: stdout };
}

/** Runs two commands in turns, and returns the least times of each. */
function inTurns(first: readonly string[], second: readonly string[]): [Cost, Cost] {
  function improved(best: Cost, command: readonly string[]): Cost {
    if (best.wall > LONG_S) return best;
    const { wall, cpu, output } = timed(command);
    return { wall: Math.min(wall, best.wall), cpu: Math.min(cpu, best.cpu), output };
  }
  let costs: [Cost, Cost] = [timed(first), timed(second)];
  for (let turn = 1; turn < TURNS; turn++)
    costs = [improved(costs[0], first), improved(costs[1], second)];
  return costs;
}

const umpire = (...words: readonly string[]): string[] => [
  process.execPath,
  join(projectRoot, 'dist/umpire.js'),
  'check',
  ...words,
];

const seconds = ({ wall, cpu }: Cost): string => `${wall.toFixed(2)} (${cpu.toFixed(2)})`;

export function benchPeer(
  { porcupine, folder, index, seed = '1', only = '' }: PeerOptions,
  print: (line: string) => void,
): Goal[] {
  const goals: Goal[] = [];
  let wrong = 0;
  const isChosen = (title: string): boolean => new RegExp(only).test(title);

  function report(title: string, [ours, theirs]: [Cost, Cost], library: string): void {
    const ratios = { wall: ours.wall / theirs.wall, cpu: ours.cpu / theirs.cpu, output: '' };
    const limit = /^unknown/m.test(theirs.output) ? ', gave up' : '';
    print(
      `| ${title} | ${seconds(ours)} | ${library} | ${seconds(theirs)}${limit} | ${seconds(ratios)} |`,
    );
    if (theirs.wall < COMPARED_FROM_S) return;
    const value = Math.max(ratios.wall, ratios.cpu);
    goals.push({ what: title, value, bound: 0.5, is: 'most', unit: '×' });
  }

  function compare(row: PeerRow): void {
    const { model, options, isEdn } = row;
    const ndjson = join(folder, 'history.ndjson');
    const path = isEdn === true ? join(folder, 'history.edn') : ndjson;
    writeHistory(path, row, seed);
    // Porcupine has no reader for EDN.
    if (isEdn === true) writeHistory(ndjson, { ...row, isEdn: false }, seed);
    const costs = inTurns(umpire(path, '--model', model, '--options', JSON.stringify(options)), [
      porcupine,
      JSON.stringify({ model, ...options }),
      ndjson,
    ]);
    const text = readFileSync(path, 'utf8');
    let verdict = '';
    const libraryMs = leastCpuMs(() => {
      verdict = check(readHistory(text), modelByName(model, options)).verdict;
    });
    const [theirVerdict] = costs[1].output.split(' ');
    const isAgreed = theirVerdict === verdict || theirVerdict === 'unknown';

    if (!isAgreed || !costs[0].output.startsWith(verdict)) {
      wrong++;
      print(`${verdict}, but porcupine says ${theirVerdict}, and the command: ${costs[0].output}`);
    }
    report(titleOf(row), costs, (libraryMs / 1000).toFixed(2));
  }

  function compareRecorded(file: string): void {
    const entries = entriesOf(file).map((entry) => ({
      ...entry,
      file: resolve(dirname(file), entry.file),
    }));
    for (const family of ['porcupine-etcd', 'porcupine-kv', 'knossos-cas-register']) {
      const own = entries.filter((entry) => entry.file.includes(family) && entry.porcupineCpuMs);
      const title = `${own.length} recorded histories of ${family}`;
      if (own.length === 0 || !isChosen(title)) continue;
      const path = join(folder, 'index.json');
      writeFileSync(path, JSON.stringify(own));
      const pairs = own.flatMap((entry) => [JSON.stringify(entry), entry.file]);
      report(title, inTurns(umpire('--index', path), [porcupine, ...pairs]), '');
    }
  }

  function compareStart(): void {
    const path = join(folder, 'tiny.ndjson');
    const [row] = peerRows as [PeerRow];
    writeHistory(path, { ...row, shape: { ...row.shape, operations: 10 } }, seed);
    const command = umpire(path, '--model', row.model, '--options', JSON.stringify(row.options));
    const [ours, bare] = inTurns(command, [process.execPath, '-e', '0']);
    print(`\nA history of 10 operations: ${ours.wall} s. Node.js alone: ${bare.wall} s.`);
    const what = 'a tiny history against Node.js alone';
    goals.push({ what, value: ours.wall / bare.wall, bound: 2, is: 'most', unit: '×' });
  }

  print('| history | `umpire check` | library | porcupine | ratio |\n|---|--:|--:|--:|--:|');
  for (const row of peerRows) if (isChosen(titleOf(row))) compare(row);
  if (index !== undefined) compareRecorded(index);
  compareStart();
  return [...goals, { what: 'verdicts that differ', value: wrong, bound: 0, is: 'most', unit: '' }];
}
