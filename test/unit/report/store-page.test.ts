/** The pages of `umpire serve`: the list of runs, and the comparison of two runs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { RunResult } from '../../../src/harness/interfaces/result.ts';
import { RunDirectory } from '../../../src/harness/store/store.ts';
import { renderReport } from '../../../src/report/index.ts';
import {
  comparePage,
  filterOf,
  listPage,
  Store,
  type StoreEntry,
} from '../../../src/report/store-page/index.ts';
import { sampleRun } from './sample-run.ts';

/** One run each minute, the newest first. Run 700 is a violation. */
const all = Array.from({ length: 3000 }, (_, place): StoreEntry => {
  const number = 2999 - place;
  const isBad = number === 700;
  return {
    ...{ path: `run/${number}`, partOf: undefined, name: `run-${number}` },
    verdict: isBad ? 'violation' : 'pass',
    sentence: isBad ? 'split brain' : `Nothing wrong in run ${number}.`,
    ...{ plantedBugs: [], worlds: ['simulation'], systems: ['zookeeper'], workloads: ['lock'] },
    ...{ faults: ['kill'], nodes: 3, seed: number.toString(16), durationMs: 1000 },
    date: new Date(Date.UTC(2026, 0, 1, 0, number)).toISOString(),
    ...{ isRun: true, hasReport: true },
  };
});

const open = (address: string, entries = all): string =>
  listPage('store', entries, filterOf(new URL(address, 'http://store').searchParams));

const rows = (page: string): string[] =>
  [...page.matchAll(/value="run\/(\d+)"/g)].map(([, number]) => number as string);

test('the strip has all runs, and shows the only violation among them', () => {
  const columns = open('/').match(/<li .*?<\/li>/gs) ?? [];
  expect(columns).toHaveLength(100);
  const [bad, ...others] = columns.filter((column) => column.includes('class="violation"'));
  expect(others).toEqual([]);
  expect(bad).toContain('violation 1, pass 29');
  // A click on the column lists its runs.
  const address = /href="([^"]*)"/.exec(bad ?? '')?.[1] ?? '';
  expect(rows(open(address.replaceAll('&amp;', '&'))).slice(0, 30)).toContain('700');
});

test('every run is on one of the pages, the newest first', () => {
  const some = all.slice(-450);
  const seen: string[] = [];
  for (let address: string | undefined = '/'; address !== undefined;) {
    const page = open(address, some);
    seen.push(...rows(page));
    address = /rel="next" href="([^"]*)"/.exec(page)?.[1];
  }
  expect(seen).toEqual(some.map(({ path }) => path.slice(4)));
});

test('a harness error is listed with its cause, and not with its generic sentence', () => {
  const [entry] = all as [StoreEntry];
  const sentence = 'The run proves nothing: server 1 ended';
  const broken: StoreEntry = {
    ...entry,
    verdict: 'harness-error',
    sentence,
    cause: 'server 1 ended',
  };
  expect(open('/', [broken])).toContain('<p class="finding">server 1 ended</p>');
});

const sample = sampleRun({ operations: 40 });

/** Stores the sample run with each of these changes, one second apart. */
function storeOf(changes: Readonly<Record<string, Partial<RunResult>>>): StoreEntry[] {
  const root = mkdtempSync(join(tmpdir(), 'umpire-store-page-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [second, [path, change]] of Object.entries(changes).entries()) {
    const directory = new RunDirectory(join(root, path));
    const date = new Date(1000 * second).toISOString();
    directory.writeResult({ ...sample.result, date, ...change });
    directory.writeEvidence(sample);
  }
  return new Store(root).read();
}

test('a shrunk run knows its original, and the files of a regression test are not a run', () => {
  const entries = storeOf({
    'a/1': { planHash: 'a' },
    'a/1/shrunk': { planHash: 'small' },
    'a/fixed': { planHash: 'a', verdict: 'pass' },
    'b/1': { planHash: 'b' },
    'shrink-latest/1': { planHash: 'small', shrunkFrom: 'a' },
    'shrink-latest/1/regression': {},
    'a/later': { planHash: 'a' },
  });
  expect(Object.fromEntries(entries.map(({ path, original }) => [path, original]))).toStrictEqual({
    'a/1': undefined,
    'a/1/shrunk': 'a/1',
    'a/fixed': undefined,
    'b/1': undefined,
    'shrink-latest/1': 'a/1',
    'a/later': undefined,
  });
});

test('the list counts the kinds of faults that were injected, as the report does', () => {
  const nemesis = [...'abcdefghi'];
  const faults = [...'abcdefgg'].map((kind) => ({ ...sample.result.faults[0], kind }));
  const result = { ...sample.result, nemesis, faults } as RunResult;
  expect(renderReport({ ...sample, result })).toContain('7 kinds of faults');
  expect(open('/', storeOf({ run: result }))).toContain('7 kinds of faults');
});

test('a comparison does not take faults of different kinds with one id for the same', () => {
  const faults = sample.result.faults.map((fault) =>
    fault.id === 'f1' ? { ...fault, kind: 'pause' } : fault,
  );
  const other = { ...sample, path: 'b', result: { ...sample.result, faults } };
  const page = comparePage({ ...sample, path: 'a' }, other);
  const faultRows = [...page.matchAll(/<tr class="(\w*)"><th scope="row">(f\d[^<]*)/g)];
  expect(faultRows.map(([, mark, name]) => `${name} ${mark}`.trim())).toEqual([
    'f2 (kill-all)',
    'f3 (clock-bump)',
    'f1 (partition-halves) differs',
    'f1 (pause) differs',
  ]);
});
