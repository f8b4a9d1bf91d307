/** The list of a store with thousands of runs. */
import { expect, test } from 'vitest';
import { filterOf, listPage, type StoreEntry } from '../../../src/report/store-page/index.ts';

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

test('a harness error is listed with its cause first, because the column is narrow', () => {
  const [entry] = all as [StoreEntry];
  const sentence = 'The run proves nothing: server 1 ended';
  const broken: StoreEntry = {
    ...entry,
    verdict: 'harness-error',
    sentence,
    cause: 'server 1 ended',
  };
  expect(open('/', [broken])).toContain('report.html">server 1 ended</a>');
});
