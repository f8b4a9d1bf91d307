/** The linearizability of a workload's operations as one check of its run. */
import {
  type Call,
  checkModel,
  type LinearizabilityBudget,
  type Model,
} from '../../../src/checker/doors/checks.ts';
import type { CheckResult, Operation } from '../../../src/checker/doors/results.ts';
import { hexOf } from '../../../src/systems/zookeeper/contract/hex.ts';

export interface WorkloadCheckOptions {
  readonly budget?: Partial<LinearizabilityBudget>;
}

/** The search first tries the writes in the order of their zxids. */
export function hinted(toCall: (operation: Operation) => Call): (operation: Operation) => Call {
  return (operation) => {
    const call = toCall(operation);
    const hint = call.f === 'read' ? undefined : hexOf(operation.completion?.zxid);
    return hint === undefined ? call : { ...call, hint };
  };
}

export function linearizability(
  operations: readonly Operation[],
  model: Model,
  toCall: (operation: Operation) => Call,
  { budget }: WorkloadCheckOptions,
): CheckResult {
  return checkModel(operations, model, {
    callOf: toCall,
    factsOf: (path) => ({ path }),
    ...(budget === undefined ? {} : { budget }),
  });
}
