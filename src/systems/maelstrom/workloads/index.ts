/** The workloads by their names. */

import type { System } from '../../../harness/interfaces/system.ts';
import type { Workload } from '../../../harness/interfaces/workload.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import type { NodeDefinition } from '../node/node.ts';
import { nodeName, type TestParams } from '../params.ts';
import type { Latency, MessageWatcher } from '../protocol/router.ts';
import { maelstrom } from '../system.ts';
import { SimulatedNodesWorld } from '../world/simulated-world.ts';
import type { MaelstromOptions } from '../world/world.ts';
import { gCounter, pnCounter } from './counters.ts';
import { type Definition, workloadOf } from './definition.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { txnListAppend, txnRwRegister } from './transactions.ts';
import { uniqueIds } from './unique-ids.ts';

const all: readonly Definition[] = [
  echo,
  uniqueIds,
  broadcast,
  gSet,
  gCounter,
  pnCounter,
  linKv,
  txnListAppend,
  txnRwRegister,
  kafka,
];

export const definitions: ReadonlyMap<string, Definition> = new Map(
  all.map((definition) => [definition.name, definition] as const),
);

/** With `node` the workloads can be simulated. */
export function makeWorkloads(
  params: TestParams,
  node?: NodeDefinition,
  onMessage?: MessageWatcher,
): ReadonlyMap<string, Workload> {
  const system: System = {
    ...maelstrom,
    ...(node === undefined
      ? {}
      : {
          nodes: {
            ...maelstrom.nodes,
            simulate: (plan, recorder) =>
              new SimulatedNodesWorld({
                ...worldOptions(plan.workload, params, plan),
                jitterMs: plan.knobs.simulation.networkLatencyMs,
                definition: node,
                // The run that records the messages repeats one that has reported them already.
                ...(recorder === undefined ? { onMessage } : { recorder }),
              }),
          },
        }),
  };
  return new Map(all.map((one) => [one.name, workloadOf(one, params, system)]));
}

export function worldOptions(
  workload: string,
  params: TestParams,
  { cluster, seed }: Pick<Plan, 'cluster' | 'seed'>,
): MaelstromOptions {
  const { latencyMs: mean, latencyDist } = params;
  const { greetings } = definitions.get(workload) ?? {};
  return {
    nodes: cluster.nodes,
    nodeName: (node) => nodeName(node, params),
    seed,
    latency: { mean, distribution: latencyDist as Latency['distribution'] },
    greetings: (names) => greetings?.(names, params) ?? [],
  };
}
