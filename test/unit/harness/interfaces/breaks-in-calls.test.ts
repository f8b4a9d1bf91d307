import { expect, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { Breaks } from '../../../../src/harness/interfaces/breaks.ts';

test('a reset that aims at a handshake ends some open connections at once, and the others in their next call', () => {
  const breaks = new Breaks({ how: 'reset', percent: 100, message: 3 }, prngStream('1', 'breaks'));
  const connections = Array.from({ length: 40 }, () => ({}));
  const spared = connections.filter((connection) => !breaks.meets(connection, 0));
  expect(spared.length).toBeGreaterThan(10);
  expect(spared.length).toBeLessThan(30);
  expect(spared.filter((connection) => breaks.takes(connection, false, 1))).toEqual(spared);
});
