/** The simulated rows of the tables of controls: sabotage never passes, and a correct system is never blamed. */
import { describe, expect, test } from 'vitest';
import { faultKinds } from '../../../src/harness/nemesis/faults.ts';
import {
  faultRows,
  hasDatabase,
  sabotageRows,
  shareOf,
  troubleRows,
  WITHOUT_ROW,
} from '../../support/controls/rows.ts';
import { simulateRow } from '../../support/controls/run.ts';
import { REFUSALS, SERVICE_FAULTS } from '../../support/controls/service-faults.ts';
import { verdictRows } from '../../support/controls/verdict-rows.ts';
import { sized } from '../../support/setup/size.ts';

const titled = (rows) => rows.map((row) => [row.title, row]);
const isSimulated = ({ world }) => world === 'simulation';

describe('sabotage never passes', () => {
  test.for(titled(sized(shareOf(sabotageRows), sabotageRows)))('%s', async ([, row]) => {
    const { verdict, sentence } = await simulateRow(row);
    expect(verdict, sentence).not.toBe('pass');
    expect(sentence).toMatch(row.sentence);
  });
});

describe('a correct system passes', () => {
  const underFaults = faultRows.filter((row) => isSimulated(row) && !hasDatabase(row));
  const rows = [...troubleRows.filter(isSimulated), ...sized(shareOf(underFaults), underFaults)];
  test.for(titled(rows))('%s', async ([, row]) => {
    const { verdict, sentence } = await simulateRow(row);
    expect(verdict, sentence).toBe('pass');
  });
});

describe('the defaults give the right verdict', () => {
  test.for(titled(verdictRows))('%s', async ([, row]) => {
    const { verdict, sentence } = await simulateRow(row);
    expect(`${verdict}: ${sentence}`).toMatch(row.expected);
  });
});

test('each kind of fault has a row', () => {
  const names = [
    ...faultKinds.keys(),
    ...[...SERVICE_FAULTS, ...REFUSALS].map((name) => `db-${name}`),
  ];
  const covered = faultRows.map(({ script }) => script[0].fault);
  expect(names.filter((name) => !covered.includes(name) && !WITHOUT_ROW.test(name))).toEqual([]);
});
