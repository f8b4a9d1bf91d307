import { expect, test, vi } from 'vitest';
import { findFreePorts } from '../../../../../src/harness/world/real/free-ports.ts';

test('worlds of one process get different ports, though no server listens yet', async () => {
  vi.spyOn(Math, 'random').mockReturnValue(0.5);
  const together = await Promise.all([findFreePorts(9), findFreePorts(12)]);
  const later = await findFreePorts(9);
  expect(new Set([...together.flat(), ...later]).size).toBe(30);
});
