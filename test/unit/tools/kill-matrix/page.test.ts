import { expect, test } from 'vitest';
import type { MatrixRow } from '../../../../src/cli/shared/stored/kill-matrix.ts';
import { readZoo } from '../../../../src/systems/zookeeper/zoo.ts';
import { introductionOf, matrixPage } from '../../../../tools/kill-matrix/page.ts';

const row = (facts: Partial<MatrixRow>): MatrixRow => ({
  outcome: 'missed',
  runs: 7,
  seconds: 3,
  checkers: [],
  sentence: '',
  workload: '',
  nemesis: [],
  seed: '',
  date: '2026-01-02T03:04:05.000Z',
  commit: 'abc',
  ...facts,
});

test('the page names what found each bug, and what should find the others', () => {
  const zoo = [...readZoo().values()].slice(0, 3);
  const [first, second, third] = zoo.map(({ id }) => id) as [string, string, string];
  const found = { outcome: 'violation', runs: 2 } as const;
  const page = matrixPage(
    zoo,
    {
      [first]: row({ ...found, workload: 'lock', checkers: ['conformance', 'lock-grants'] }),
      [second]: row({
        ...{ ...found, workload: 'tree', campaign: ' --nodes 5' },
        checkers: ['zookeeper-multi'],
      }),
      [third]: row({}),
    },
    { machine: 'a machine', jobRuns: 222, control: row({ runs: 9 }) },
  );
  expect(page).toContain('**2 of 3 (66 %) bugs were found.**');
  expect(page).toContain('1 of 3 (33 %) were found within the 222 plans of one default job');
  expect(page).toContain('found by a campaign of its own: `--workload tree --nodes 5`');
  expect(page).toContain('no violation in 9 runs');
  const lines = page.split('\n');
  expect(lines.find((line) => line.includes(`[${first}]`))).toContain('| conformance |');
  expect(lines.find((line) => line.includes(`[${third}]`))).toContain(zoo[2]?.seenBy.join(', '));
  expect(page).toContain('| zookeeper-multi | 1 | 1 |');
  expect(page).toContain('| conformance, lock-grants | 1 | 0 |');
  expect(page).toContain(`(../../zoo/${first}.json)`);
});

test('bugs that can do no harm are counted apart', () => {
  const [first, second] = [...readZoo().values()];
  if (first === undefined || second === undefined) throw new Error('the zoo is empty');
  const harmless = { ...first, harmlessBecause: 'a later check refuses it' };
  const rows = { [first.id]: row({}), [second.id]: row({}) };
  const about = { machine: 'a machine', jobRuns: 222, control: undefined };
  const page = matrixPage([harmless, second], rows, about);
  expect(page).toContain('**0 of 1 (0 %) bugs were found.** 1 more can do no harm.');
  expect(page).toContain('It does no harm: a later check refuses it');
});

test('the introduction stays when the page is written again', () => {
  const introduction = '# Kill matrix\n\nSome text.\n\n';
  const generated = matrixPage([], {}, { machine: 'a machine', jobRuns: 222, control: undefined });
  expect(introductionOf(introduction + generated)).toBe(introduction);
  expect(introductionOf(introduction)).toBe(introduction);
  expect(introductionOf('')).toBe('# Kill matrix\n\n');
});
