import { expect, test } from 'vitest';
import { faultKinds, whyNotInjectable } from '../../../../../src/harness/nemesis/faults.ts';
import { ListingWorld } from '../../../../../src/harness/world/shared/listing-world.ts';

function listing(primitives) {
  return new (class extends ListingWorld {
    name = 'process';
    listPrimitives = () => primitives;
    schedule = (_, action) => action();
  })();
}

function answerOf(ask) {
  const answers = [];
  ask((answer) => answers.push(answer));
  expect(answers).toHaveLength(1);
  return answers[0];
}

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
  const inject = (injection) => answerOf((done) => world.inject(injection, done));
  expect(inject({ action: 'pause', node: 1 })).toBe('pause applied');
  expect(inject({ action: 'resume', node: 1 })).toBe('pause undone');
  expect(inject({ action: 'pause', client: 1 })).toContain('cannot be injected here');
  const link = answerOf((done) => world.probe({ probe: 'link', from: 1, to: 2 }, done));
  expect(link).toEqual({ probe: 'link', state: 'unknown' });
});

test('a gap refuses a primitive with its reason, but does not refuse its undoing', () => {
  const world = listing({ kill: { ...named('kill'), gap: 'no command' } });
  expect(whyNotInjectable(faultKinds.get('kill'), world, 3)).toBe('no command');
  expect(answerOf((done) => world.inject({ action: 'kill', node: 1 }, done))).toContain(
    'no command',
  );
  expect(answerOf((done) => world.inject({ action: 'start', node: 1 }, done))).toBe('kill undone');
});
