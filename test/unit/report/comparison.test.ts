/** The table and the page of a comparison. */
import { expect, test } from 'vitest';
import type { DiscoveryNumbers } from '../../../src/checker/discovery/measure.ts';
import type { RunResult } from '../../../src/harness/interfaces/result.ts';
import { renderComparison } from '../../../src/report/comparison/page.ts';
import { type ComparedSystem, comparisonRows } from '../../../src/report/comparison/rows.ts';

const side = {
  nodes: [1],
  lookUps: { asked: 9, answered: 0 },
  refusedAfterMs: 900,
  registrations: { asked: 1, accepted: 0 },
  callable: 9,
};
const numbers: DiscoveryNumbers = {
  durationMs: 30_000,
  cut: { kind: 'partition-halves', fromMs: 9000, untilMs: 18_000 },
  victims: side,
  others: { ...side, nodes: [2, 3], lookUps: { asked: 9, answered: 9 }, callable: 8 },
  longestMissingMs: 1500,
  dead: [
    { address: 'a<b', node: 1, end: 'died', atMs: 100, listedForMs: 2000, isListedAtEnd: true },
  ],
  agreedAfterMs: null,
  strips: new Map([[1, [{ state: 'refused', fromMs: 9000, untilMs: 18_000 }]]]),
};
const result = { name: 'r', checks: [], faults: [], goals: [], nemesis: [], reasons: [] };
const system: ComparedSystem = {
  title: 'ZooKeeper',
  lists: 'current',
  timings: 'ticks of 2 s',
  result: result as unknown as RunResult,
  numbers,
  link: 'runs/1/report.html',
};

test('the table has a sentence for each number', () => {
  const broken = { ...system, numbers: undefined };
  const rows = comparisonRows([system, broken]);
  expect(rows.map(({ name, cells }) => [name.trim(), cells[0]])).toEqual([
    ['not hit: servers 2 and 3', undefined],
    ['look-ups', 'all 9 answered'],
    ['new providers', '0 of 1 registered'],
    ['consumers knew a provider', '8 of 9 times'],
    ['cut off: server 1', undefined],
    ['look-ups', 'refused from 900 ms on'],
    ['new providers', '0 of 1 registered'],
    ['consumers knew a provider', 'always'],
    ['longest', undefined],
    ['a registered provider was missing', '1.5 s'],
    ['a provider that died was listed', '2.0 s, to the end'],
    ['a provider that left was listed', 'none did'],
    ['all servers agreed after the heal', 'not within 12.0 s'],
  ]);
  expect(rows.at(-1)?.cells[1]).toBe('no result');
});

test('the page escapes names, and shows a run without a result as such', () => {
  const page = renderComparison({
    verdict: 'harness-error',
    sentence: 'a run broke',
    systems: [system, { ...system, title: 'Other', numbers: undefined }],
    ...{ world: 'simulation', fault: 'partition-halves', seed: '5eed', commit: null },
    ...{ date: '', durationMs: 1, environment: {}, replay: [] },
  });
  expect(page).toContain('a&lt;b');
  expect(page).toContain('The run has no result.');
  expect(page).not.toContain('<script');
});
