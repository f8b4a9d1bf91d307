/** Planted bugs that no client notices in a short run. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { judge } from '../../src/harness/judge/judge.ts';
import { usualFaults } from '../../src/harness/nemesis/faults.ts';
import { toJson } from '../../src/harness/plan/plan-hash.ts';
import { testbed } from '../../src/pipeline/systems/testbed.ts';
import { features } from '../../src/systems/zookeeper/scenarios/features.ts';
import { workloads } from '../../workloads/index.ts';

const workload = workloads.get('register');
const options = { seed: '1', workload, nemesis: usualFaults, nodes: 3, concurrency: 3 };
const longEnd = features.find(({ name }) => name === 'a log that is cut by several files');
const drawn = generatePlan({ ...options, timeLimitMs: 4000, world: 'simulation' }, longEnd);
// Only the partition stays, so no server loses power in the run itself.
const plan = { ...drawn, faults: drawn.faults.slice(0, 1) };

test.each([
  [[], []],
  [
    ['witness-lowered-after-cut', 'applied-changes-stay-pending'],
    ['idle-servers', 'crash-points'],
  ],
])('the bugs %j are reported by %j, also from the stored recording', async (zoo, expected) => {
  const engine = await testbed.importEngine(zoo);
  const { result, recording } = engine.simulate({ plan, keep: 'always' });
  const stored = { ...recording, crashPoints: JSON.parse(toJson(recording.crashPoints)) };
  for (const { checks } of [result, judge(plan, workload, stored, Date.now)]) {
    const named = (isChosen) => checks.filter(isChosen).map(({ checker }) => checker);
    expect(named(({ verdict }) => verdict !== 'pass')).toEqual(expected);
    expect(named(({ looked }) => looked > 0)).toEqual(
      expect.arrayContaining(['idle-servers', 'crash-points']),
    );
  }
});
