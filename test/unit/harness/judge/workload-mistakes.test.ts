import { expect, test } from 'vitest';
import type { HistoryEntry } from '../../../../src/checker/history.ts';
import { counterModel } from '../../../../src/checker/models/counter.ts';
import { defineModel } from '../../../../src/checker/models/define-model.ts';
import { casRegisterModel } from '../../../../src/checker/models/register.ts';
import { mistakesIn } from '../../../../src/harness/judge/workload-mistakes.ts';

function history(f: string, value: unknown, answer: unknown): HistoryEntry[] {
  return [
    { index: 0, time: 0, process: 0, type: 'invoke', f, value },
    { index: 1, time: 1, process: 0, type: 'ok', f, value: answer },
  ];
}

test('a compare-and-set that returns false is a mistake in the workload, not a violation', () => {
  const [mistake] = mistakesIn(history('cas', [1, 2], false), casRegisterModel());
  expect(mistake).toMatch(/^cas returned false/);
  expect(mistakesIn(history('cas', [1, 2], true), casRegisterModel())).toEqual([]);
  expect(mistakesIn(history('read', undefined, false), casRegisterModel())).toEqual([]);
});

test('a model of the workload may have the name of one of ours, and other operations', () => {
  const own = defineModel({ name: 'counter', init: 0, step: (n) => n + 1, describe: ({ f }) => f });
  expect(mistakesIn(history('visit', undefined, 1), own)).toEqual([]);
  expect(mistakesIn(history('visit', undefined, 1), counterModel())).toEqual([
    'the workload does not fit its check: the counter model has no operation visit; it has read, add, increment',
  ]);
});
