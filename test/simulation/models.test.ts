/** Every built-in model, checked whole. */
import { describe, expect, test } from 'vitest';
import { check, checkModel } from '../../spec/kernel/check.ts';
import { models } from '../../spec/models/index.ts';
import { sized } from '../support/setup/size.ts';

test.each([...models])('%s passes, nothing in it is vacuous, and every mutant dies', (_, model) => {
  const { mutants, notExercised, verdict } = checkModel(model);
  expect(notExercised).toEqual([]);
  expect(mutants.filter(({ isKilled, missing }) => !isKilled || missing.length > 0)).toEqual([]);
  expect(mutants.length).toBeGreaterThan(0);
  expect(verdict).toBe('pass');
});

describe('in other scopes', () => {
  const [healing, register] = [models.get('zab-healing'), models.get('replicated-register')];
  const reads = sized({ writes: 2, elections: 1, reads: 2 }, { writes: 3, elections: 2, reads: 3 });

  test.each([
    ...healing.runs.long.slice(0, sized(1, 2)).map((run) => ['zab-healing', run]),
    ...register.runs.dataCentres.map((run) => ['replicated-register', run]),
    ...['plain', 'sync', 'quorum-sync', 'own-write'].map((mode) => [
      'reads',
      { scope: { mode, ...reads } },
    ]),
    ['zab-coarse', { scope: { servers: sized(2, 3), crashes: 1 } }],
  ])('%s holds in all states of %j', (name, run) => {
    expect(check(models.get(name), run)).toMatchObject({ verdict: 'pass', isComplete: true });
  });

  const three = { servers: 3, txns: 4, epochs: 5, crashes: 4, timeouts: 4, window: 2 };
  const five = { servers: 5, txns: 5, epochs: 6, crashes: 6, timeouts: 6, snapshots: 2 };

  test.each([
    ['zab-system', { ...three, election: 'best' }, sized(30, 5000), 300],
    ['zab-system', { ...three, election: 'any' }, sized(30, 5000), 300],
    ['zab-coarse', five, sized(10, 2000), 400],
  ])('%s holds on random walks in %j', (name, scope, walks, steps) => {
    const result = check(models.get(name), { scope, walks: { walks, steps, seed: 'long' } });
    expect(result.violations).toEqual([]);
  });
});
