/** Coverage and mutants, on a few runs of the real engine. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeMutation } from '../../src/build/mutation.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { temporaryFolder } from '../../src/harness/support/bundles.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { ENGINE, testbed } from '../../src/main-job/testbeds/built-in.ts';
import { coverageByFile, measureCoverage } from '../../tools/coverage/measure.ts';
import { huntSimulated } from '../../tools/mutants/hunt.ts';
import { drawSites } from '../../tools/mutants/measure.ts';
import { measureReach } from '../../tools/mutants/reach.ts';
import { workloads } from '../../workloads/index.ts';

const context = contextFor(testbed);
const FOLLOWER = 'src/server/core/zab/follower.ts';
const planOf = (nodes) =>
  generatePlan({
    seed: '1',
    workload: workloads.get('register'),
    nemesis: ['none'],
    nodes,
    concurrency: 2,
    timeLimitMs: 500,
    world: 'simulation',
  });

const { lines, runs: measured } = await measureCoverage(
  [3, 1, 1].map(planOf),
  (file) => file === FOLLOWER,
  context,
);
// On two cores the third run follows another one in the same worker.
const [ensemble, , alone] = measured;
const site = drawSites('1', FOLLOWER).find(({ source, start }) =>
  source.text.startsWith('this.#send({ type: PacketType.ackEpoch', start),
);

test('a standalone server executes no statement of a follower, and an ensemble does', () => {
  const line = Number(describeMutation(site).place.split(':')[1]);
  const isMissed = (runs) =>
    coverageByFile({ lines, runs })[0].gaps.some(([first, last]) => first <= line && line <= last);
  expect([[alone], [ensemble], [alone, ensemble]].map(isMissed)).toEqual([true, false, false]);
});

test('probes at all sites change no run, and show which runs can notice a mutant', async () => {
  const sites = [site, ...drawSites('1').filter(({ source }) => source.file !== FOLLOWER)];
  const plans = measured.map(({ plan }) => plan);
  const probed = await measureReach(sites, plans, ENGINE, context);
  const hashes = (runs) => runs.map(({ result }) => result.traceHash);
  expect(hashes(probed)).toEqual(hashes(measured));
  expect(probed.map(({ reached }) => reached[0])).toEqual([1, 0, 0]);
  const hunt = (runs) => huntSimulated(site, runs, [], context);
  expect(await hunt([])).toMatchObject({ fate: 'not-reached', runs: 0 });
  expect(await hunt(probed.slice(1, 2))).toMatchObject({ fate: 'same-traces', runs: 1 });
  expect(await hunt(probed)).toMatchObject({ fate: 'found', runs: 1, isObvious: false });
});

test('a mutant that allocates without end is stopped, and counts as found', async () => {
  const engineFile = join(temporaryFolder(), 'greedy.mjs');
  writeFileSync(engineFile, 'for (const kept = []; ; ) kept.push(Buffer.alloc(1 << 26, 1));');
  const greedy = contextFor({ ...testbed, engineFile: async () => engineFile });
  expect(await huntSimulated(site, [alone], [], greedy)).toMatchObject({
    fate: 'found',
    sentence: 'The run needed more than 2 GB of memory.',
  });
});
