/**
 * The shortest counterexample of each mutant of the model, step by step on real server cores. Ours must leave
 * the schedule somewhere: it does not do what the mutant does. The same sources with the mutant's mistake
 * put in must follow to the end, where the promise is broken.
 */
import { expect, test } from 'vitest';
import { systemMutantNames } from '../../spec/schedule/counterexamples.ts';
import { serverBugs } from '../support/schedule/bugs.ts';
import { doubts, runMutant } from '../support/schedule/mutant.ts';

test('all mutants but one are mistakes that the sources can have in one place', () => {
  const without = systemMutantNames().filter((name) => serverBugs[name] === undefined);
  expect(without).toEqual(['zk2845TailForgotten']);
});

test.each(systemMutantNames())('%s', async (name) => {
  expect(doubts(await runMutant(name))).toEqual([]);
});
