/** Whole numbers above 2^53 are values and keys like others. */
import { expect, test } from 'vitest';
import { checkListAppend, checkRwRegister, readHistory } from '../../../../src/api/checker.ts';

const LARGE = '9007199254740993';
const NEXT = '9007199254740992';

const history = (...transactions: readonly string[]) =>
  readHistory(
    transactions
      .flatMap((micros, process) =>
        ['invoke', 'ok'].map(
          (type) => `{"process":${process},"type":"${type}","f":"txn","value":${micros}}`,
        ),
      )
      .join('\n'),
  );

test('two neighbours are two values', () => {
  const good = history(`[["w",${LARGE},${LARGE}]]`, `[["r",${LARGE},${LARGE}]]`);
  expect(checkRwRegister(good).verdict).toBe('valid');
  const bad = history(`[["w",${LARGE},${LARGE}]]`, `[["r",${LARGE},${NEXT}]]`);
  expect(checkRwRegister(bad).anomalies[0]).toMatchObject({
    name: 'unwritten-read',
    why: [expect.anything(), `T1 reads key ${LARGE} = ${NEXT}, which was never written`],
  });
});

test('in lists as well', () => {
  const good = history(`[["append","x",${LARGE}]]`, `[["r","x",[${LARGE}]]]`);
  expect(checkListAppend(good).verdict).toBe('valid');
  const bad = history(`[["append","x",${LARGE}]]`, `[["r","x",[${NEXT}]]]`);
  expect(checkListAppend(bad).verdict).toBe('invalid');
});
