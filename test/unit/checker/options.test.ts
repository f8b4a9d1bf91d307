import { expect, test } from 'vitest';
import * as checker from '../../../src/api/checker.ts';

const empty = checker.historyOf([]);
const model = checker.registerModel();
const transactions = (options) => checker.transactionCheck({ kind: 'list-append', ...options });

test.each([
  [() => transactions({ level: 'strict-serialisable' }), 'Did you mean `strict-serializable`?'],
  [() => transactions({ order: 'realtime' }), 'Did you mean `real-time`?'],
  [() => transactions({ kind: 'list-apend' }), 'Did you mean `list-append`?'],
  [() => checker.checkListAppend(empty, { level: 'banana' }), 'There are: read-uncommitted'],
  [() => checker.checkSetFull([], { isLinearizable: 'yes' }), 'cannot be "yes"'],
  [() => checker.casRegisterModel({ failedCas: 'observe' }), 'Did you mean `observed`?'],
  [() => checker.check(empty, model, { efort: 'all' }), 'Did you mean `effort`?'],
  [() => checker.checkModel([], model, { budget: { maxStep: 1 } }), 'Did you mean `maxSteps`?'],
  [() => checker.historyOf([], { orderby: 'time' }), 'Did you mean `orderBy`?'],
  [
    () => checker.defineModel({ name: 'm', init: 0, step: () => 0, observeFailure: () => true }),
    'Did you mean `observesFailure`?',
  ],
])('a misspelt name or value is refused: %s', (call, advice) => {
  expect(call).toThrow(advice);
});
