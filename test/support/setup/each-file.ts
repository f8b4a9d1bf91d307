/** Runs before each test file. */
import * as fc from 'fast-check';
import { afterAll, TestRunner, vi } from 'vitest';
import { startTimes } from './times.ts';

// Every property test gets the seed that vitest.config.ts has printed.
fc.configureGlobal({ seed: Number(process.env.UMPIRE_TEST_SEED) });

// The next file may run in the same process.
afterAll(() => void vi.unstubAllEnvs());

const times = startTimes();
const { meta } = TestRunner.getCurrentSuite().file;
afterAll(() => void Object.assign(meta, { times: times() }));
