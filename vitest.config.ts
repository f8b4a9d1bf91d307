/** One project for each kind of test. The scripts `test` and `test:real` of package.json share them; `long` runs all. */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { defaultExclude, defineConfig } from 'vitest/config';
import { BriefReporter } from './test/support/setup/reporter.ts';
import { LongestFirst } from './test/support/setup/sequencer.ts';

const MINUTE = 60_000;

const size = process.env.UMPIRE_TEST_SIZE ?? 'small';
if (size !== 'small' && size !== 'large') {
  throw new Error(`UMPIRE_TEST_SIZE must be small or large: "${size}"`);
}

// A failure must come from the change, and not from chance. Only the large size looks for new cases.
const seed = process.env.UMPIRE_TEST_SEED ?? String(size === 'large' ? randomInt(2 ** 31) : 0x5eed);
if (!/^-?\d+$/.test(seed)) throw new Error(`UMPIRE_TEST_SEED must be a whole number: "${seed}"`);
process.env.UMPIRE_TEST_SEED = seed;
console.error(`Property tests run with UMPIRE_TEST_SEED=${seed}`);

// `.ci/run` runs `test:real` in two lanes, side by side. Tests that start Vitest again must not inherit a lane.
const lane = process.env.UMPIRE_TEST_LANE;
delete process.env.UMPIRE_TEST_LANE;
if (lane !== undefined && lane !== 'computing' && lane !== 'waiting') {
  throw new Error(`UMPIRE_TEST_LANE must be computing or waiting: "${lane}"`);
}

/** These projects only compute, so a low priority does them no harm. The others wait for real nodes, which must not starve. */
const COMPUTING = ['slow', 'simulation', 'planted'];
const isInLane = ({ test }: { test: { name: string } }): boolean =>
  lane === undefined || COMPUTING.includes(test.name) === (lane === 'computing');

// No test may ask a registry for an image.
process.env.UMPIRE_BASE_IMAGE = 'host';

// Node.js reads these certificates at each start, which takes longer than the rest of the start. No test needs them.
delete process.env.NODE_EXTRA_CA_CERTS;

// The tests start the same programs hundreds of times. Node.js keeps their compiled code here.
process.env.NODE_COMPILE_CACHE = join(import.meta.dirname, 'node_modules/.cache/compiled');

// With its default, the garbage collector of esbuild takes a large part of the time of each bundle.
process.env.GOGC = '400';

// Tests make runs that fail on purpose. These must not become annotations, or reach the page of a job.
const isOnGitHub = Boolean(process.env.GITHUB_ACTIONS);
delete process.env.GITHUB_ACTIONS;
delete process.env.GITHUB_STEP_SUMMARY;

/** The time limits only end a test that hangs. They leave room for a busy host. */
const LIMIT = 15 * MINUTE;

/** Tests that take seconds stay beside their kind, and form a project of `test:real`. */
const SLOW = '{test,examples}/**/*.slow.test.ts';

const project = (name: string, timeout = LIMIT, folder = `test/${name}`) => ({
  test: {
    name,
    include: [`${folder}/**/*.test.ts`],
    exclude: [...defaultExclude, SLOW],
    testTimeout: size === 'large' ? 180 * MINUTE : timeout,
    hookTimeout: timeout,
    expect: { poll: { timeout: MINUTE } },
    pool: 'forks' as const,
    // Files share processes: with one for each file, half of the time would pass with loading modules.
    isolate: false,
    restoreMocks: true,
    setupFiles: ['test/support/setup/each-file.ts'],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: ['--import', new URL('test/support/setup/loader.mjs', import.meta.url).href],
  },
});

/** For tests that start the command line or a server as a process. */
const withPrograms = (name: string) => ({
  test: { ...project(name).test, globalSetup: ['test/support/setup/global.mjs'] },
});

export default defineConfig({
  test: {
    // Vitest would leave one of two cores idle.
    maxWorkers: '100%',
    reporters: [new BriefReporter(), ...(isOnGitHub ? (['github-actions'] as const) : [])],
    sequence: { sequencer: LongestFirst },
    projects: [
      project('unit'),
      project('property'),
      project('golden'),
      withPrograms('simulation'),
      project('examples', LIMIT, 'examples'),
      { test: { ...withPrograms('slow').test, include: [SLOW], exclude: defaultExclude } },
      withPrograms('smoke'),
      withPrograms('process'),
      // These tests change what a library remembers, so each file has a process of its own.
      { test: { ...withPrograms('isolated').test, isolate: true } },
      withPrograms('systems'),
      withPrograms('conformance'),
      // These tests need network namespaces of their own. test/process/namespaces.test.ts runs them there.
      ...(process.env.UMPIRE_NAMESPACE === undefined ? [] : [project('namespace')]),
      withPrograms('container'),
      project('browser'),
      withPrograms('planted'),
      withPrograms('bench'),
      withPrograms('manual'),
      // It runs the short job, which needs both cores, so it begins when the others have ended.
      { test: { ...project('package', 30 * MINUTE).test, sequence: { groupOrder: 1 } } },
    ].filter(isInLane),
  },
});
