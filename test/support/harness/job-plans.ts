/** Plans for tests of the main job's parts. */
import { fastDisks } from '../../../src/harness/interfaces/scenario.ts';
import { brisk } from '../../../src/systems/zookeeper/scenarios/features.ts';

export const plansIn = (slice) =>
  Array.from({ length: slice.count }, (_, index) => slice.planAt(index));

/** Three servers take many writes for two seconds. */
export const briefScenario = (script, settings = {}) => ({
  id: '',
  name: 'a brief run',
  why: 'A test needs it.',
  workloads: ['counter'],
  nodes: [3],
  timeLimitMs: 2000,
  concurrency: 3,
  calm: 5,
  skipsTuning: true,
  settings: { ...brisk, ...settings },
  simulation: { ...fastDisks, networkLatencyMs: [0.2, 3] },
  script,
});
