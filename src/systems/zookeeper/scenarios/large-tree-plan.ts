/** The main job's plan with a large tree. The pages of the table of nodes have a fixed size, which no other plan fills. */
import { generatePlan, type Plan, type Workload } from '../../../harness/index.ts';
import { zookeeperWithRules } from '../nodes/client-rules.ts';
import { type Draw, seedOf } from './listed-run.ts';

/** More than two pages. */
const NODES = 8800;

export function largeTreePlan(draw: Draw): Plan {
  const workload = {
    ...(draw.workloads.get('protocol') as Workload),
    system: zookeeperWithRules([{ hasClientRules: 1, largeTreeNodes: NODES }]),
  };
  const seed = seedOf(draw.seed, 'tree', 0);
  const size = { nodes: 1, concurrency: 1, timeLimitMs: 500 };
  // A snapshot of this tree after every few transactions would take longer than all the rest.
  const settings = { snapCount: 2000 };
  return generatePlan({ ...draw, ...size, seed, workload, settings, nemesis: [] });
}
