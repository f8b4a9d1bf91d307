/** Time and memory of each family of checkers, from a file of 100,000 or 1,000,000 operations to the verdict. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { prngStream } from '../../../src/base/prng.ts';
import { bundleServer } from '../../../src/build/bundle.ts';
import { isFullScale, scaled } from '../scale.ts';
import { type Call, type Family, families } from './families.ts';
import type { Goal } from './measure.ts';
import type { SizeResult } from './sizes-run.ts';

const CLIENTS = 5;
const COUNTS = isFullScale ? [100_000, 1_000_000] : [scaled(100_000, 200)];
const GOOD = ['pass', 'valid', 'linearizable'];

export async function benchSizes(print: (line: string) => void): Promise<Goal[]> {
  const program = await bundleServer({ entryPoint: 'tools/bench/checkers/sizes-run.ts' });
  const path = join(dirname(program), 'history.ndjson');
  const largest = new Map<string, SizeResult>();
  let undecided = 0;
  const titles = COUNTS.map((count) => `${count.toLocaleString('en')} operations`);
  print(`| checker | ${titles.join(' | ')} |\n|---|${'---|'.repeat(titles.length)}`);
  try {
    for (const [name, family] of Object.entries(families)) {
      const cells = COUNTS.map((count) => {
        writeHistory(path, family, count);
        const result = measure(program, name, path);
        largest.set(name, result);
        if (!GOOD.includes(result.verdict)) {
          undecided++;
          return result.verdict;
        }
        return `${result.seconds.toFixed(1)} s, ${result.megabytes.toFixed(0)} MB`;
      });
      print(`| \`${name}\` | ${cells.join(' | ')} |`);
    }
  } finally {
    rmSync(dirname(program), { recursive: true });
  }
  const { seconds, megabytes } = largest.get('list-append') as SizeResult;
  const ratio = seconds / (largest.get('register') as SizeResult).seconds;
  return [
    { what: 'valid histories that did not pass', value: undecided, bound: 0, is: 'most', unit: '' },
    { what: 'list-append against register', value: ratio, bound: 3, is: 'most', unit: '×' },
    { what: 'list-append, memory', value: megabytes, bound: 1024, is: 'most', unit: ' MB' },
  ];
}

function measure(program: string, name: string, path: string): SizeResult {
  const argv = ['--max-old-space-size=2048', program, name, path];
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${name}: ${stderr}`);
  return JSON.parse(stdout) as SizeResult;
}

/** An operation takes effect when it begins, and ends when its client is needed again. */
function writeHistory(path: string, { system }: Family, count: number): void {
  const prng = prngStream('bench', 'sizes');
  const next = system(prng);
  const open = new Map<number, Call>();
  let text = '';
  let index = 0;
  const write = (process: number, type: string, [f, asked, answer, key]: Call): void => {
    const value = type === 'ok' ? answer : asked;
    text += `${JSON.stringify({ index, time: 1000 * index++, type, process, f, key, value })}\n`;
  };
  const end = (process: number): void => {
    const call = open.get(process);
    if (call !== undefined) write(process, 'ok', call);
    open.delete(process);
  };
  writeFileSync(path, '');
  for (let id = 0; id < count; id++) {
    const isLast = id === count - 1;
    const process = prng.int(0, CLIENTS - 1);
    for (const other of isLast ? open.keys() : [process]) end(other);
    const call = next(id, isLast);
    open.set(process, call);
    write(process, 'invoke', call);
    if (isLast) end(process);
    if (text.length < 1 << 16 && !isLast) continue;
    appendFileSync(path, text);
    text = '';
  }
}
