import { expect, test } from 'vitest';
import { perform } from '../../../../../src/base/task.ts';
import { failureOf } from '../../../../../src/harness/interfaces/world-error.ts';
import { faultKinds, whyNotInjectable } from '../../../../../src/harness/nemesis/faults.ts';
import { BaseWorld } from '../../../../../src/harness/world/shared/base-world.ts';

function listing(primitives) {
  return new (class extends BaseWorld {
    name = 'process';
    machines = { kind: 'real' };
    listPrimitives = () => primitives;
    schedule = (_, action) => action();
  })();
}

function answerOf(task) {
  const answers = [];
  perform(task, (answer) => answers.push(answer));
  expect(answers).toHaveLength(1);
  return answers[0];
}

const errorOf = (world, injection) => answerOf(failureOf(world.inject(injection)));

const injectable = (world) =>
  [...faultKinds.values()]
    .filter((kind) => whyNotInjectable(kind, world, 3) === undefined)
    .map(({ name }) => name);

/** Steps that answer with their own names. */
const named = (name) => ({
  apply: (_, done) => done(`${name} applied`),
  undo: (_, done) => done(`${name} undone`),
});

test('a world supports only what it lists', () => {
  const world = listing({ pause: named('pause') });
  expect(injectable(world)).toEqual(['none', 'pause']);
  const inject = (injection) => errorOf(world, injection);
  expect(inject({ action: 'pause', node: 1 })).toBe('pause applied');
  expect(inject({ action: 'resume', node: 1 })).toBe('pause undone');
  expect(inject({ action: 'pause', client: 1 })).toContain('cannot be injected here');
  const link = answerOf(world.probe({ probe: 'link', from: 1, to: 2 }));
  expect(link).toEqual({ probe: 'link', state: 'unknown' });
});

test('a gap refuses a primitive with its reason, but does not refuse its undoing', () => {
  const world = listing({ kill: { ...named('kill'), gap: 'no command' } });
  expect(whyNotInjectable(faultKinds.get('kill'), world, 3)).toBe('no command');
  expect(errorOf(world, { action: 'kill', node: 1 })).toContain('no command');
  expect(errorOf(world, { action: 'start', node: 1 })).toBe('kill undone');
});

test('a bug in a step is not mistaken for a failure of the injection', () => {
  const world = listing({ pause: { apply: () => undefined.name } });
  expect(() => errorOf(world, { action: 'pause', node: 1 })).toThrow(TypeError);
});
