/**
 * The protocol model has exactly the states that TLC finds for Apache's Zab.tla in the same scopes
 * (distinct states and depth, with a view that leaves out the name of the last action).
 */

import { describe, expect, test } from 'vitest';
import { check } from '../../../../../spec/kernel/check.ts';
import { zab } from '../../../../../spec/models/zab/zab.ts';
import { type Sizes, scopeOf } from '../../../../support/schedule/zab-scope.ts';
import { sized } from '../../../../support/setup/size.ts';

describe('the ZAB protocol has the states of Zab.tla', () => {
  test.each<[Sizes, number, number]>([
    [[1, 1, 1, 1, 1], 5, 3],
    [[2, 0, 1, 1, 0], 35, 15],
    [[2, 1, 2, 2, 0], 1843, 29],
    [[2, 1, 1, 3, 1], 1288, 24],
    [[3, 0, 1, 1, 0], 445, 17],
    [[3, 0, 2, 1, 0], 1015, 22],
    ...sized(
      [],
      [
        [[2, 2, 1, 2, 1], 9068, 28],
        [[2, 2, 2, 2, 1], 31_688, 33],
        [[2, 3, 1, 3, 0], 39_791, 37],
        [[2, 2, 3, 2, 2], 136_563, 38],
        [[3, 1, 0, 1, 1], 4799, 16],
        [[3, 1, 1, 1, 0], 5170, 21],
        [[3, 1, 1, 1, 1], 10_319, 21],
        [[3, 2, 1, 1, 0], 19_828, 25],
        [[3, 1, 1, 2, 0], 45_514, 33],
        [[3, 0, 3, 1, 0], 2395, 27],
        [[3, 0, 2, 2, 0], 9451, 32],
        [[3, 1, 2, 2, 0], 351_844, 40],
        [[4, 0, 1, 1, 0], 3305, 28],
      ],
    ),
  ])('in scope %j', (sizes, distinct, depth) => {
    const result = check(zab, { scope: scopeOf(sizes) });
    expect(result).toMatchObject({
      verdict: 'pass',
      distinct,
      depth,
      ghostJoins: expect.any(Number),
    });
  });

  test.each<[Sizes, number, number]>([
    [[3, 0, 1, 1, 0], 78, 17],
    ...sized(
      [],
      [
        [[3, 1, 1, 1, 0], 974, 21],
        [[3, 1, 1, 1, 1], 1956, 21],
        [[3, 2, 1, 1, 0], 3850, 25],
        [[3, 1, 1, 2, 0], 7795, 33],
        [[3, 0, 2, 2, 0], 1595, 32],
        [[3, 1, 2, 2, 0], 59_068, 40],
        [[4, 0, 1, 1, 0], 189, 28],
      ],
    ),
  ])('up to symmetry, counted as TLC counts, in scope %j', (sizes, distinct, depth) => {
    const result = check(zab, { scope: scopeOf(sizes), symmetry: true });
    expect(result).toMatchObject({ verdict: 'pass', distinct, depth });
  });

  test.each<[Sizes, number]>([
    [[2, 0, 1, 1, 0], 39],
    [[2, 1, 2, 2, 0], 2285],
  ])('with the last action in the state, in scope %j', (sizes, distinct) => {
    // The other ghosts add nothing: without restarts they are functions of the state.
    const result = check(zab, { scope: scopeOf(sizes), ghosts: true });
    expect(result).toMatchObject({ verdict: 'pass', distinct });
  });
});

describe('a mistake in the protocol breaks a promise', () => {
  test('every promise is broken by some mistake', () => {
    const { always = {}, onStep = {}, mutants = {} } = zab.define(zab.scope);
    const broken = new Set(Object.values(mutants).flatMap(({ killedBy }) => killedBy));
    const unbroken = Object.keys({ ...always, ...onStep }).filter((name) => !broken.has(name));
    expect(unbroken).toEqual([]);
  });
});
