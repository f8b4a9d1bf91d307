import { expect, test } from 'vitest';
import { interleave } from '../../../../spec/kernel/interleave.ts';
import { actionsOn, type Spec } from '../../../../spec/kernel/model.ts';
import type { SeenStep } from '../../../../spec/kernel/seen-step.ts';
import { enabledSteps } from '../../../../spec/kernel/step.ts';
import { putAt, range } from '../../../../spec/kernel/value.ts';
import { prngStream } from '../../../../src/base/prng.ts';
import { sized } from '../../../support/setup/size.ts';

type State = { readonly value: number };
type Streams = readonly (readonly SeenStep[])[];

const action = actionsOn<State>();
const starts = [{ value: 0 }, { value: 1 }];
const spec: Spec<State> = {
  init: starts,
  actions: {
    swap: action({
      for: { from: range(4), to: range(4) },
      when: { 'it has the value': (s, { from }) => s.value === from },
      next: (_, { to }) => ({ value: to }),
    }),
    raise: action({ next: ({ value }) => ({ value: value + 1 }) }),
  },
};
const limits = { maxDelay: Infinity, eager: [], budget: 100_000 };
const raise = { action: 'raise', params: {}, time: 0 };

function hasOrder(state: State, streams: Streams, maxDelay: number): boolean {
  const left = streams.flat();
  return (
    left.length === 0 ||
    streams.some(([first, ...rest], node) => {
      if (first === undefined || left.some(({ time }) => time < first.time - maxDelay))
        return false;
      return enabledSteps(spec, state).some(
        (step) =>
          step.action === first.action &&
          Object.entries(first.params).every(([name, value]) => step.params[name] === value) &&
          hasOrder(step.after, putAt(streams, node, rest), maxDelay),
      );
    })
  );
}

test('the search agrees with a trial of all orders', () => {
  const prng = prngStream('1', 'interleave');
  const outcomes = range(sized(300, 20_000)).map(() => {
    const streams = range(3).map(() =>
      range(prng.int(0, 3)).map((index): SeenStep => {
        const time = 2 * index + prng.int(0, 2);
        const given = ['from', 'to'].filter(() => prng.chance(750));
        const params = Object.fromEntries(given.map((name) => [name, prng.int(0, 3)]));
        return prng.chance(200) ? { ...raise, time } : { action: 'swap', params, time };
      }),
    );
    const maxDelay = prng.pick([0, 1, Infinity]);
    const { outcome } = interleave(spec, streams, { ...limits, maxDelay });
    const isAllowed = starts.some((start) => hasOrder(start, streams, maxDelay));
    expect(outcome, JSON.stringify(streams)).toBe(isAllowed ? 'followed' : 'refused');
    return outcome;
  });
  expect(new Set(outcomes).size).toBe(2);
});

test('the search comes back to a state that it has dropped', () => {
  const late = { action: 'swap', params: { from: 200, to: 0 }, time: 1 };
  expect(interleave(spec, [range(600).map(() => raise), [late]], limits)).toMatchObject({
    outcome: 'followed',
    state: { value: 400 },
  });
});

test('dead ends are remembered, and eager actions need no budget', () => {
  const many = range(20).map(() => raise);
  const streams = [many, many, [{ action: 'swap', params: { from: -1, to: 0 }, time: 0 }]];
  const outcomeWith = (more: object): string =>
    interleave({ ...spec, init: { value: 0 } }, streams, { ...limits, ...more }).outcome;
  expect(outcomeWith({ budget: 2000 })).toBe('refused');
  expect(outcomeWith({ budget: 0 })).toBe('budget-used');
  expect(outcomeWith({ budget: 0, eager: ['raise'] })).toBe('refused');
});
