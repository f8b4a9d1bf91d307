/** The rows of the tables of controls for `mysql()`. */
import { expect, test } from 'vitest';
import { brokenRows, correctRows } from '../support/controls/mysql-rows.ts';
import { simulateRow } from '../support/controls/run.ts';

test.for(correctRows.map((row) => [row.title, row]))(
  'a correct program passes %s',
  async ([, row]) => {
    const { verdict, sentence, faults } = await simulateRow(row);
    expect(verdict, sentence).toBe('pass');
    expect(faults.filter(({ isMissed }) => isMissed)).toEqual([]);
    expect(faults).toHaveLength(row.script.length);
  },
);

test.for(brokenRows.map((row) => [row.title, row]))('a bug is found under %s', async ([, row]) => {
  const { sentence, reasons } = await simulateRow(row);
  expect(sentence).toMatch(row.sentence ?? /^Acknowledged write lost/);
  if (row.reason) expect(reasons.join('\n')).toMatch(row.reason);
});
