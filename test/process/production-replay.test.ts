/** A simulation has none of the runtime that a plan of the workload `production` tests. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { restartsScenario } from '../../src/systems/zookeeper/scenarios/production.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';

test('such a plan is replayed on real servers, also without its result', async () => {
  const draw = { seed: '1', workloads: engine.workloads, world: 'process' };
  const file = join(scratchFolder(), 'plan.json');
  writeFileSync(
    file,
    JSON.stringify(planOf(restartsScenario({ ...draw, nemesis: ['pause'] }), draw)),
  );
  const { exitCode, output } = await runUmpire(scratchFolder(), ['replay', file]);
  expect([exitCode, output]).toEqual([0, expect.stringContaining('RE-RUN in')]);
  const simulated = await runUmpire(scratchFolder(), ['replay', file, '--world', 'simulation']);
  expect(simulated.output).toContain('A simulation tests only the core');
});
