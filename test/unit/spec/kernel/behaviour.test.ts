import { expect, expectTypeOf, test } from 'vitest';
import {
  allowedSteps,
  type ModelStep,
  shrinkBehaviour,
} from '../../../../spec/kernel/behaviour.ts';
import { checkModel } from '../../../../spec/kernel/check.ts';
import { actionsOn, model, type ParamsOf, type Spec } from '../../../../spec/kernel/model.ts';

interface State {
  readonly holder: string | null;
}
const action = actionsOn<State>();
const lock = model({
  name: 'lock',
  about: 'One client at a time.',
  scope: { last: 'b' },
  runs: { everyday: [{}] },
  define(scope) {
    const take = action({
      for: { c: ['a', scope.last] },
      when: { 'it is free': (s) => s.holder === null },
      next: (_, { c }) => ({ holder: c }),
    });
    const free = action({
      when: { 'it is held': (s) => s.holder !== null },
      next: () => ({ holder: null }),
    });
    return {
      init: { holder: null },
      actions: { take, free },
      always: { 'a client has a name': (s) => s.holder !== '' },
    } satisfies Spec<State>;
  },
});
const spec = lock.define(lock.scope);
const start: State = { holder: null };
const take = (c: string): ModelStep => ({ action: 'take', params: { c } });
const free: ModelStep = { action: 'free', params: {} };

test('a model has the types of its state and its actions', () => {
  expectTypeOf(spec.init).toEqualTypeOf<State | readonly State[]>();
  expectTypeOf<keyof typeof spec.actions>().toEqualTypeOf<'take' | 'free'>();
  expectTypeOf<ParamsOf<typeof spec.actions.take>>().toEqualTypeOf<{ c: string }>();
  expect(checkModel(lock).verdict).toBe('pass');
});

test('unknown actions, foreign parameters and false guards are left out', () => {
  const steps = [{ action: 'toString', params: {} }, take('z'), free, take('a'), take('b')];
  expect(allowedSteps(spec, start, steps)).toEqual([
    { before: start, ...take('a'), after: { holder: 'a' } },
  ]);
});

test('shrinking tries behaviours of the model, each once, and ends with the shortest failure', () => {
  const search = shrinkBehaviour(
    spec,
    start,
    ['a', 'a', 'b', 'a', 'b'].flatMap((c) => [take(c), free]),
  );
  const tried: string[] = [];
  let next = search.next();
  while (next.done !== true) {
    expect(allowedSteps(spec, start, next.value)).toEqual(next.value);
    tried.push(JSON.stringify(next.value));
    const at = next.value.findIndex(({ before }) => before.holder === 'b');
    next = search.next(at < 0 ? undefined : at + 1);
  }
  expect(next.value).toMatchObject([take('b'), free]);
  expect(new Set(tried).size).toBe(tried.length);
});
