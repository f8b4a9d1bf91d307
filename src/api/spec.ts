/** `umpire/spec`: the model checker, and the values that models are made of. */

export { follow } from '../../spec/conform/follow.ts';
export { describeRejection, describeWireRejection } from '../../spec/conform/rejection.ts';
export { check, checkModel, checkMutant, mutantsOf } from '../../spec/kernel/check.ts';
export { renderTrace } from '../../spec/kernel/explain.ts';
export { explore, type Monitor, unmonitored } from '../../spec/kernel/explore.ts';
export {
  actionsOn,
  alter,
  type Domain,
  impossible,
  model,
  type Spec,
} from '../../spec/kernel/model.ts';
export { enabledSteps, falseGuards } from '../../spec/kernel/step.ts';
export {
  add,
  at,
  compare,
  equal,
  except,
  exclude,
  has,
  include,
  majorities,
  type Name,
  names,
  permutations,
  put,
  putAt,
  range,
  record,
  setOf,
  subsets,
} from '../../spec/kernel/value.ts';
export { models } from '../../spec/models/index.ts';
