/** Model-planted bugs that the checker `paxos` must reject, each at the guard that it breaks. */
import { expect, test } from 'vitest';
import type { SourcePatch } from '../../src/build/bundle.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';

const plan = generatePlan(
  {
    ...{ seed: 'a1', workload: workloads.get('unique-ids'), nemesis: [], world: 'simulation' },
    ...{ nodes: 3, concurrency: 2, timeLimitMs: 1500 },
  },
  {
    name: 'a retracted vote',
    why: 'Server 1 restarts while the slow disks of the others keep a proposal open. So it is truncated within its epoch.',
    settings: { tickTimeMs: 500, initLimit: 10, syncLimit: 5 },
    // A leader that does not wait saves its epoch before any follower has heard of it.
    simulation: { networkLatencyMs: [10, 15], diskLatencyMs: [0.2, 0.5] },
    skipsTuning: true,
    script: [
      { fault: 'slow-disk', target: [2, 3], params: { delayMs: 1000 }, atMs: 100, forMs: 1200 },
      { fault: 'kill', target: 1, atMs: 400, forMs: 50 },
    ],
  },
);

const paxosWith = (patches: readonly SourcePatch[]) =>
  simulatorWith(patches)(plan, true).result.checks.find(({ checker }) => checker === 'paxos');

test('the correct servers pass, and take every action of the model', () => {
  expect(paxosWith([])).toMatchObject({
    verdict: 'pass',
    summary: expect.not.stringContaining('never taken'),
  });
});

test.each([
  [
    'a quorum has voted for it',
    '(isBefore ? active : this.#membership).containsQuorum(acks)',
    'acks.size > 0',
  ],
  [
    'a quorum has promised the ballot',
    'if (!this.#membership.containsQuorum(this.#epochAcks)) return;',
    '',
  ],
])('a leader is rejected if it does not wait until %s', (guard, find, replacement) => {
  expect(paxosWith([{ file: 'src/server/core/zab/leader.ts', find, replacement }])).toMatchObject({
    verdict: 'violation',
    summary: expect.stringContaining(`the guard "${guard}" is false`),
  });
});
