/** Behaviours of the models on real servers, whose messages the harness holds. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { apacheMissing } from '../support/real-servers/apache.ts';
import { jobBehaviours, oneCommit, planOfSchedule, step } from '../support/schedule/run.ts';
import { sized } from '../support/setup/size.ts';

async function replay(plan, world) {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'behaviour.json'), JSON.stringify(plan));
  const { exitCode, output } = await runUmpire(folder, [
    'replay',
    'behaviour.json',
    '--world',
    world,
  ]);
  return `exit ${exitCode}\n${output}`;
}

test.each(jobBehaviours('process', sized(1, 50)))(
  'processes follow $behaviour.title',
  async (plan) => {
    expect(await replay(plan, 'process')).toMatch(/^exit 0.*followed (\d+) of \1 steps/s);
  },
);

test('containers with a planted bug differ at its step', async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  expect(await replay({ ...oneCommit, zoo: ['leader-commits-alone'] }, 'container')).toMatch(
    /^exit 1.*Differs from the model: at step 11, ProposalSent/s,
  );
});

test("Apache's servers commit a transaction in namespaces, driven by the wire alone", async ({
  skip,
}) => {
  const missing = apacheMissing() ?? whyNoNamespaces()?.why;
  skip(missing !== undefined, missing);
  const knobs = { ...oneCommit.knobs, operationTimeoutMs: 120_000 };
  expect(await replay({ ...oneCommit, knobs, system: 'apache' }, 'namespace')).toMatch(
    /^exit 0.*followed 14 of 14 steps/s,
  );
});

test('a timeout that the model did not order leaves the run undecided', async () => {
  const restart = [step('Crash', 's3'), step('Recovered', 's3', { kept: 0 })];
  const steps = [step('Elected', 's1', { leader: 's1' }), ...Array(20).fill(restart).flat()];
  const plan = planOfSchedule({ scope: { servers: 3, crashes: 20, election: 'any' }, steps });
  expect(await replay({ ...plan, cluster: { ...plan.cluster, initLimit: 20 } }, 'process')).toMatch(
    /^exit 2.*s1 role: the model says leading.*timeout which the model did not order/s,
  );
});

test('a server that is too slow leaves the run undecided', async () => {
  const knobs = { ...oneCommit.knobs, operationTimeoutMs: 1 };
  expect(await replay({ ...oneCommit, knobs }, 'process')).toMatch(/^exit 2.*may only be slow/s);
});

test('a behaviour that holds the disks is refused for real servers', async () => {
  const plan = planOfSchedule({ scope: {}, holdsDisks: true, steps: [step('Crash', 's1')] });
  expect(await replay(plan, 'process')).toMatch(/cannot run on real servers.*--world simulation/s);
});
