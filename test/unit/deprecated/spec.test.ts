/** Calls `umpire/spec` as programs for the release 5786800 do. */
import { expect, test, vi } from 'vitest';
import * as spec from '../../../src/entry/spec.ts';

interface State {
  readonly count: number;
}
const up = spec.actionsOn<State>()({
  when: { 'it is small': ({ count }) => count < 20_000 },
  next: ({ count }) => ({ count: count + 1 }),
});
const counter: spec.Spec<State> = { init: { count: 0 }, actions: { up } };
const model = spec.model({
  name: 'counter',
  about: 'Counts.',
  scope: {},
  runs: { everyday: [{}] },
  define: () => counter,
});

test.each<[string, (watch: spec.Watch) => spec.Exploration<State> | undefined]>([
  ['check', (watch) => spec.check(model, {}, { watch })],
  ['checkSpec', (watch) => spec.checkSpec(counter, {}, { watch })],
  ['checkModel', (watch) => spec.checkModel(model, { watch }).runs[0]],
  ['explore', (watch) => spec.explore(counter, { watch })],
  ['Explorer', (watch) => new spec.Explorer(counter, { watch }).run()],
  [
    'simulate',
    (watch) => spec.simulate(counter, { seed: '1', walks: 1000, steps: 100 }, { watch }),
  ],
])('the option watch follows and aborts %s', (_, run) => {
  const progress = vi.fn<spec.Watch['progress']>();
  expect(run({ ...spec.unwatched, progress, isAborted: () => true })?.isComplete).toBe(false);
  expect(progress).toHaveBeenCalledOnce();
});

test.each([
  ['paxos', 'accept what nobody proposed'],
  ['multi-paxos', 'promise tells of the first slot only'],
  ['reads', 'syncAsksNobody'],
  ['leader-election', 'everybodyWhoStandsLeads'],
])('checkMutant of %s knows the former name %s', (modelName, name) => {
  const found = spec.models.get(modelName) as spec.Model;
  expect(spec.checkMutant(found, name, { maxStates: 10 })).toMatchObject({ name });
});
