// Tests a small module on three nodes: npx umpire test umpire.ts
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload, type TypedModule } from 'umpire/harness';
import type * as ids from './ids.js';

/** Set it to true: the module then hands out ids before they are in its file. */
const hasBug = false;

export const system = defineSystem({
  module: './ids.ts' as TypedModule<typeof ids>,
  environment: { HASTY: `${hasBug}` },
});

export const workload = defineWorkload(system, {
  name: 'unique',
  // An operation names a function of the module. `value` would be its argument.
  draw: () => ({ f: 'generate' }),
  check: checkUniqueIds,
});
