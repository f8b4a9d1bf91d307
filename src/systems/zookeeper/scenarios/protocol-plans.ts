/** The main job's own plans of the workload `protocol`. */
import { generatePlan, type Workload } from '../../../harness/index.ts';
import { clientRules, zookeeperWithRules } from '../nodes/client-rules.ts';
import { type Draw, type ListedRun, seedOf } from './listed-run.ts';

/** Each set of rules once, on an ensemble with an observer. So every seed reaches every goal of the workload. */
export function ruleRuns(draw: Draw): ListedRun[] {
  return clientRules.map((rules, index) => {
    const workload = {
      ...(draw.workloads.get('protocol') as Workload),
      system: zookeeperWithRules([rules]),
    };
    const seed = seedOf(draw.seed, 'protocol', index);
    const size = { nodes: 4, observers: 1, concurrency: 1, timeLimitMs: 1000 };
    return { plan: generatePlan({ ...draw, ...size, seed, workload, nemesis: [] }) };
  });
}
