/** The checks of the tree workload that read its history. */
import { expect, test } from 'vitest';
import { treeCheckers } from '../../../../workloads/tree/checks.ts';
import { Script } from '../../../support/contract/script.ts';

function kindsOf(name: string, value: object, sessions: readonly object[] = []): readonly string[] {
  const history = [{ type: 'ok', f: 'alone', value, client: 2, node: 3, index: 1, time: 1 }];
  const results = treeCheckers
    .find((one) => one.name === name)
    ?.check({ history, sessions } as never);
  return (results ?? []).flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
}

test('the error of a multi is that of its first part that failed', () => {
  const operations = ['/', '/a', '/b'].map((path) => ({ op: 'check', path, version: -1 }) as const);
  const results = ['Ok', 'NoNode', 'RuntimeInconsistency'].map((error) => ({ error }));
  const { records } = new Script()
    .connect('one', '0x1')
    .do('one', { op: 'multi', operations }, 1, { results });
  const kinds = (error: string) =>
    kindsOf('returned-errors', { refusals: [`${error} at zxid 0x100000001`] }, records);
  expect(kinds('NoNode for /a')).toEqual([]);
  expect(kinds('NoNode for /')).toEqual(['error-from-nowhere']);
  expect(kinds('Ok for /')).toEqual(['error-from-nowhere']);
});

test.each([
  [{ wrong: [] }, []],
  [{ refusals: [] }, []],
  [{ wrong: ['getAcl /apart/a: it was NoAuth, should be Ok'] }, ['wrong-answer']],
  [{ wrong: { watch: 'data /own/a' } }, ['wrong-answer']],
  [{ answered: ['exists'] }, ['wrong-answer']],
  [{ missed: ['/t/q'] }, ['wrong-answer']],
])('a stored run keeps the findings of its clients: %j', (value, kinds) => {
  expect(kindsOf('alone', value)).toEqual(kinds);
});
