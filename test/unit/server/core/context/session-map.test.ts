import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SessionMap } from '../../../../../src/server/core/context/session-map.ts';

test('a map of sessions answers like a plain one', async () => {
  const kinds = fc.constantFrom('get', 'get', 'set', 'set', 'delete', 'clear');
  const steps = fc.array(fc.tuple(kinds, fc.constantFrom(0n, 1n, -(2n ** 60n))), { size: 'large' });
  await fc.assert(
    fc.property(steps, (all) => {
      const maps = [new SessionMap<number>(), new Map<bigint, number>()];
      for (const [index, [kind, id]] of all.entries()) {
        const [tuned, plain] = maps.map((map) =>
          kind === 'set' ? void map.set(id, index) : map[kind](id),
        );
        expect(tuned).toBe(plain);
      }
    }),
  );
});
