/** The same plan as in simulation, on real processes: the smallest ensemble that tolerates anything. */

import { expect, test } from 'vitest';
import { judgeTolerance } from '../../src/harness/tolerance/judge-tolerance.ts';
import type { Pattern } from '../../src/harness/tolerance/pattern.ts';
import { observationsOf } from '../../src/harness/tolerance/pattern-fault.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { carryOut } from '../../src/jobs/runs/carry-out.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { zookeeperCheckers } from '../../src/systems/zookeeper/checkers/checkers.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { wordOf } from '../../src/systems/zookeeper/scenarios/quorum-patterns.ts';
import { toleranceScenario } from '../../src/systems/zookeeper/scenarios/tolerance.ts';

/** The leader is lost, then the leader and one more, then it is cut off. */
const patterns: readonly Pattern[] = [
  { size: 3, crashed: [3], groups: [[1, 2]], leader: 3 },
  { size: 3, crashed: [2, 3], groups: [[1]], leader: 3 },
  { size: 3, crashed: [], groups: [[1, 2], [3]], leader: 3 },
];

test('three processes tolerate one crash and not two, and serve on one side of a cut', async () => {
  const draw = { seed: '5eed', world: 'process', workloads: engine.workloads };
  const plan = planOf(toleranceScenario(patterns, 0, draw), draw);
  const { result, recording } = await carryOut(plan, 'process', contextFor(testbed));
  const observations = observationsOf(patterns, result);
  const judged = judgeTolerance([{ world: 'process', observations }], wordOf(), [], false);
  expect([judged.verdict, judged.reasons]).toEqual(['pass', []]);
  const outcomes = observations.map(({ groups }) => groups.map(({ outcome }) => outcome));
  expect(outcomes).toEqual([['served'], ['refused'], ['served', 'refused']]);
  for (const { groups } of observations) {
    for (const { isServedAgain } of groups) expect(isServedAgain).toBe(true);
  }
  // The same wires, as an outsider saw them.
  const ofWires = zookeeperCheckers.filter(({ name }) => /^(wire|tap)-/.test(name));
  const checks = ofWires.flatMap((checker) => checker.check({ ...recording, plan }));
  expect(checks.map(({ checker, verdict }) => [checker, verdict])).toEqual([
    ['wire-conformance', 'pass'],
    ['tap-clients', 'pass'],
  ]);
});
