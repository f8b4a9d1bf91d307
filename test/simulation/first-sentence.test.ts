/** The first sentence about a bug names the broken property, the server at fault and its mistake, and not what followed from it. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { workloads } from '../../workloads/index.ts';
import { toldOf } from '../support/harness/told.ts';
import { simulatorWith } from '../support/planted/patched-engine.ts';

const plan = generatePlan({
  seed: '1',
  workload: workloads.get('tree') as Workload,
  nemesis: ['none'],
  nodes: 3,
  concurrency: 4,
  timeLimitMs: 2000,
  world: 'simulation',
});

/** Bugs that show in every run. */
test.each([
  [
    'newleader-acked-before-epoch-saved',
    /^Data not durable: server \d treated its current epoch 1 as saved at .*before it was on its disk\W+a loss of power/,
  ],
  [
    'leader-counts-itself-at-once',
    /^Quorum rule broken: at \S+ s server \d committed 0x\w+ after ACKs of servers \d and \d\W+but/,
  ],
  [
    'epoch-without-quorum-of-syncs',
    /^Quorum rule broken: server \d became leader of epoch 1 at \S+ s with server \d only\W+which is not a quorum/,
  ],
  [
    'read-overtakes-own-write',
    /^Order broken: server \d answered client \d wrongly at .*(a reply with xid \d+, which was not due|xid \d+ got its response before)/,
  ],
])('%s', (bug, sentence) => {
  const { result } = simulatorWith(patchesOf(zooEntries([bug])))(plan, true);
  expect(toldOf(result)).toMatch(sentence);
  expect(result.sentence.split(' (with the planted')[0].split(' ').length).toBeLessThanOrEqual(25);
});
