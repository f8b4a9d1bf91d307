/** What a run of CI has cost. `.ci/run` leaves a file for each step in one folder, and one for each run of Vitest. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

interface Seconds {
  readonly wall: number;
  readonly processor: number;
}

type Row = readonly [name: string, seconds: Seconds];

const FILES_SHOWN = 10;
/** Files that take less wall time are not worth ordering, and would change the saved table in each run. */
const SAVED_FROM_SECONDS = 10;

const dearestFirst = (rows: readonly Row[]): Row[] =>
  rows.toSorted(([, a], [, b]) => b.processor - a.processor);

function line([name, { wall, processor }]: Row): string {
  const cells = [wall, processor].map((seconds) => `${Math.round(seconds)} s`.padStart(10));
  return `${cells.join('')}  ${name}`;
}

/** The file has the output of Bash's `time`: wall, user and system seconds. */
function stepIn(file: string): Row {
  const [wall = 0, user = 0, system = 0] = readFileSync(file, 'utf8').split(' ').map(Number);
  return [basename(file, '.step'), { wall, processor: user + system }];
}

/** Returns the lines of the table, and writes `file-times.json` to the folder. */
export function summarizeTimes(folder: string): string[] {
  const filesOf = (pattern: string): string[] => globSync(join(folder, pattern));
  const files = dearestFirst(
    filesOf('*.files').flatMap((file) =>
      Object.entries<Seconds>(JSON.parse(readFileSync(file, 'utf8'))),
    ),
  );
  const saved = files
    .filter(([, { wall }]) => wall >= SAVED_FROM_SECONDS)
    .map(([path, { wall, processor }]) => {
      const seconds = `{ "wall": ${Math.round(wall)}, "processor": ${Math.round(processor)} }`;
      return `  ${JSON.stringify(path)}: ${seconds}`;
    });
  writeFileSync(join(folder, 'file-times.json'), `{\n${saved.join(',\n')}\n}\n`);
  return [
    '      wall processor  (with child processes, but without containers)',
    ...dearestFirst(filesOf('*.step').map(stepIn)).map(line),
    '',
    ...files.slice(0, FILES_SHOWN).map(line),
  ];
}
