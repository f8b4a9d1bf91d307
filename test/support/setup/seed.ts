/** Gives every property test the seed that vitest.config.ts has printed. */
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.UMPIRE_TEST_SEED) });
