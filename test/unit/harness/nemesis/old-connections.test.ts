import { expect, test } from 'vitest';
import { now, perform } from '../../../../src/base/task.ts';
import { OldConnections } from '../../../../src/harness/nemesis/old-connections.ts';

/** Each look at the world takes the next of `looks`. `heal` returns how many are left at its end. */
function scene(looks) {
  const world = {
    schedule: (_, action) => action(),
    probe: () => now({ counts: new Map(Object.entries(looks.shift())) }),
  };
  const state = { isFaultHeld: false, stops: 0 };
  const clock = {
    stop() {
      state.stops++;
      return () => state.stops--;
    },
  };
  const connections = new OldConnections(world, clock, () => state.isFaultHeld);
  const heal = (faultMs) => {
    let left = -1;
    perform(connections.awaitAfterHeal(faultMs), () => {
      left = looks.length;
    });
    expect(state.stops).toBe(0);
    return left;
  };
  return { state, heal };
}

test('a heal waits for old connections, and not for newer ones', () => {
  expect(scene([{ a: 5, b: 6 }, { b: 6 }, { b: 7 }, { c: 9 }, {}]).heal(9000)).toBe(1);
});

test('a connection whose other end stays silent does not hold the heal for ever', () => {
  expect(scene([{ a: 5 }, { a: 6 }, { a: 7 }, { a: 8 }]).heal(9000)).toBe(1);
});

test('a fault that still holds takes the wait over, even if it is short', () => {
  const { state, heal } = scene([{ a: 5 }, {}, {}]);
  state.isFaultHeld = true;
  expect(heal(9000)).toBe(3);
  state.isFaultHeld = false;
  expect([heal(100), heal(100)]).toEqual([1, 1]);
});
