/**
 * The harness tests systems that are not ZooKeeper: a register on three nodes, as pure cores in simulation and as
 * processes whose clients are async functions.
 */

import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { runSimulated, traceHashOf } from '../../src/harness/run/one-run.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { describeRegister, planFor, runForReal, settings } from '../support/register/suite.ts';
import { registerWorkload } from '../support/register/system.ts';

let serverFile = '';
beforeAll(async () => {
  serverFile = await bundleServer({ entryPoint: 'test/support/register/main.ts' });
});
afterAll(() => rmSync(dirname(serverFile), { recursive: true, force: true }));

describeRegister('simulation', (isHasty) => {
  const workload = registerWorkload({ isHasty });
  return runSimulated(planFor(workload, 'simulation'), workload, settings);
});

describeRegister('process', (isHasty) => {
  const workload = registerWorkload({ isHasty, serverFile });
  return runForReal(workload, 'process', (options) => new ProcessWorld(options));
});

test('one seed gives one trace for every system', () => {
  const workload = registerWorkload({ isHasty: false });
  const plan = planFor(workload, 'simulation');
  const hashes = [1, 2].map(() => traceHashOf(plan, workload, settings));
  expect(hashes[0]).toMatch(/^[0-9a-f]{16}$/);
  expect(hashes[1]).toBe(hashes[0]);
});

test('a simulation refuses async functions, and says what to do instead', () => {
  const forProcesses = registerWorkload({ isHasty: false, serverFile });
  const { nodes } = registerWorkload({ isHasty: false }).system;
  const workload = { ...forProcesses, system: { ...forProcesses.system, nodes } };
  const { result } = runSimulated(planFor(workload, 'simulation'), workload, settings);
  expect(result.verdict).toBe('harness-error');
  expect(result.sentence).toContain('is an async function, which a simulation cannot run');
});
