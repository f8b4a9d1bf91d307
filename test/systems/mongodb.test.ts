/** The service `mongodb()`: its rows of the tables of controls, and an application in both worlds. */
import { beforeEach, expect, test } from 'vitest';
import { brokenRows, correctRows } from '../support/controls/mongodb-rows.ts';
import { simulateRow } from '../support/controls/run.ts';
import { mongodMissing } from '../support/setup/mongod.ts';

beforeEach(({ skip }) => skip(mongodMissing !== undefined, mongodMissing));

test.for(correctRows.map((row) => [row.title, row]))(
  'a correct program passes %s',
  async ([, row]) => {
    const { verdict, sentence, faults } = await simulateRow(row);
    expect(verdict, sentence).toBe('pass');
    expect(faults.filter(({ isMissed }) => !isMissed)).toHaveLength(row.script.length);
  },
);

test.for(brokenRows.map((row) => [row.title, row]))('a bug is found under %s', async ([, row]) => {
  const { sentence, reasons } = await simulateRow(row);
  expect(sentence).toMatch(row.sentence ?? /^Acknowledged write lost/);
  if (row.reason) expect(reasons.join('\n')).toMatch(row.reason);
});
