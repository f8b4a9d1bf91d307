/** The linearizability of a workload's operations as one check of its run. */

import type { Operation } from '../../../src/checker/history.ts';
import type { LinearizabilityBudget } from '../../../src/checker/linearizability/check.ts';
import { checkModel } from '../../../src/checker/linearizability/check-model.ts';
import type { Call, Model } from '../../../src/checker/models/model.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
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
    nodeWord: 'server',
    factsOf: (path) => ({ path }),
    ...(budget === undefined ? {} : { budget }),
  });
}
