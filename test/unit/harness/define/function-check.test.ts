/** What a check of a test file returns, and what it forgets. */
import assert from 'node:assert';
import { expect, test } from 'vitest';
import * as checker from '../../../../src/api/checker.ts';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { checkSafely } from '../../../../src/checker/compose.ts';
import { runCheck } from '../../../../src/harness/define/function-check.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { mistakesIn } from '../../../../src/harness/judge/workload-mistakes.ts';
import { fieldsOfLine } from '../../../../src/harness/output/json-line.ts';

const { checkStats, checkUniqueIds, historyOf, operationsIn, registerModel } = checker;
const twice = operationsIn(
  historyOf(
    [0, 1].flatMap((process) => [
      { process, type: 'invoke', f: 'generate' },
      { process, type: 'ok', f: 'generate', value: 7 },
    ]),
  ),
);
const verdictsOf = (check) => runCheck('own', check, twice).map(({ verdict }) => verdict);

test.each([
  [(all) => checkUniqueIds(all), ['violation']],
  [(all) => void checkUniqueIds(all), ['unknown']],
  [(all) => assert(checkUniqueIds(all).summary), ['unknown']],
  [(all) => void String(checkUniqueIds(all).verdict), ['unknown']],
  [(all) => void JSON.stringify(checkUniqueIds(all)), ['unknown']],
  [(all) => [checkUniqueIds(all), checkStats(all)][1], ['pass', 'unknown']],
  [(all) => ({ ...checkUniqueIds(all), property: 'Twice' }), ['violation']],
  [(all) => assert.equal(checkStats(all).verdict, 'pass'), ['pass']],
  [(all) => assert.equal(checkUniqueIds(all).anomalies.length, 1), ['pass']],
  [checker.compose({ checkStats, checkUniqueIds }), ['pass', 'violation']],
])('the check %s has the verdicts %j', (check, verdicts) => {
  expect(verdictsOf(check)).toEqual(verdicts);
});

const empty = historyOf([]);
const ARGUMENTS = {
  check: [empty, registerModel()],
  checkBank: [[], { accounts: [], total: 0 }],
  checkLinearizable: [[], registerModel()],
  checkListAppend: [empty],
  checkModel: [[], registerModel()],
  checkRwRegister: [empty],
  checkUnhandledErrors: [[], new Set()],
};

test('each documented checker is noticed if its result is dropped, and only then', async () => {
  const documented = Object.keys(await import('../../../../src/api/checker.ts'));
  const calls = documented
    .filter((name) => name.startsWith('check'))
    .map((name) => () => Reflect.get(checker, name)(...(ARGUMENTS[name] ?? [[]])));
  calls.push(() => checker.transactionCheck({ kind: 'list-append' })([]));
  calls.push(() => checker.compose({ checkStats })([]));
  expect(calls.length).toBeGreaterThan(18);
  for (const call of calls) {
    expect(verdictsOf(() => void call())).toEqual(['unknown']);
    expect(verdictsOf(() => void call().verdict)).toEqual(['pass']);
  }
});

test('a result without its texts is still a violation', () => {
  const [result] = checkSafely('own', () => ({ verdict: 'violation', anomalies: ['twice'] }), []);
  expect(result).toMatchObject({ checker: 'own', anomalies: [{ message: 'twice', entries: [] }] });
});

test('only a read is blamed for returning a number as a text', () => {
  const answering = (f) => [
    { type: 'invoke', f: 'write', value: 3 },
    { type: 'ok', f, value: '3' },
  ];
  expect(mistakesIn(answering('write'), () => {})).toEqual([]);
  expect(mistakesIn(answering('read'), () => {})).toHaveLength(1);
});

const system = defineSystem({ name: 'a', ports: { a: 1 }, program() {}, open() {} });
const workloadWith = (more) =>
  defineWorkload(system, { name: 'a', draw() {}, operations: { read() {} }, check() {}, ...more });

test('a model without brackets is refused before the run', () => {
  expect(() => workloadWith({ check: registerModel })).toThrow('makes a model');
});

test('a chance that is meant as a probability is refused', () => {
  const workload = workloadWith({ draw: (random) => ({ f: 'read', value: random.chance(0.5) }) });
  const sizes = { nodes: 1, concurrency: 1, timeLimitMs: 100 };
  expect(() =>
    generatePlan({ ...sizes, workload, seed: '1', world: 'process', nemesis: [] }),
  ).toThrow(expect.objectContaining({ why: expect.stringContaining('write 500') }));
});

test('a line of a client may begin with a byte order mark', () => {
  expect(fieldsOfLine('\ufeff{"type":"ok"}')).toEqual({ type: 'ok' });
});
