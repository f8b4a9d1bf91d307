/** Runs a node of `umpire/node` in simulation: the whole cluster, its network and its clients in one function call. */

import { generatePlan } from '../../harness/generate/generator.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import { type RunOutcome, runSimulated } from '../../harness/run/one-run.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { withNodeNames } from './names.ts';
import type { NodeDefinition } from './node/node.ts';
import { defaultParams, type TestParams } from './params.ts';
import { makeWorkloads } from './workloads/index.ts';

export interface SimulationRequest extends Partial<TestParams> {
  /** Such as `broadcast`. */
  readonly workload: string;
  /** Hex digits. The same seed gives the same run, to the last message. */
  readonly seed: string;
  /** Names of faults, such as `partition-halves` and `kill`; none by default. */
  readonly nemesis?: readonly string[];
  /** 5 by default. */
  readonly nodes?: number;
  /** One for each node by default. */
  readonly concurrency?: number;
  /** Simulated milliseconds in which requests are sent; 20,000 by default. */
  readonly timeLimitMs?: number;
}

/**
 * Simulates a cluster of a node of `umpire/node` under a workload and faults, and judges the run.
 *
 * @example
 * ```ts
 * import { defineNode } from 'umpire/node';
 * import { simulateNode } from 'umpire/systems';
 * const node = defineNode((self) => {
 *   self.on<{ echo: string }>('echo', ({ echo }) => ({ echo }));
 * });
 * console.log(simulateNode(node, { workload: 'echo', seed: '5eed' }).result.verdict);
 * ```
 */
export function simulateNode(node: NodeDefinition, request: SimulationRequest): RunOutcome {
  const { workload: name, seed, nemesis = [], nodes = 5, timeLimitMs = 20_000, ...given } = request;
  const { concurrency = nodes, ...params } = given;
  const workload = workloadNamed(name, { ...defaultParams, bin: '', ...params }, node);
  const size = { nodes, concurrency, timeLimitMs };
  const plan = generatePlan({ seed, workload, nemesis, world: 'simulation', ...size });
  const outcome = runSimulated(plan, workload, { now: () => Date.now(), commit: null });
  return { ...outcome, result: withNodeNames(outcome.result, params) };
}

function workloadNamed(name: string, params: TestParams, node: NodeDefinition): Workload {
  const workloads = makeWorkloads(params, node);
  const workload = workloads.get(name);
  if (workload !== undefined) return workload;
  const known = [...workloads.keys()].join(', ');
  throw new HarnessError('no-workload', `no workload is called ${name}`, `there are ${known}`);
}
