/** Facts about a recorded run, its verdict, and shrinking. It also runs in a browser. */

export { combineWorkloads, plainName } from '../define/combine-workloads.ts';
export { availability, isAnswered } from '../facts/answered.ts';
export { factsOf } from '../facts/facts.ts';
export { effectOf, type FactSource } from '../facts/faults.ts';
export { OWN_CLUSTER, SIMULATION } from '../facts/needs.ts';
export { overlaps, type Span } from '../facts/spans.ts';
export type { Partition, Timeline } from '../facts/timeline.ts';
export { isAssertionGoal, unreachedAssertions } from '../judge/assertions.ts';
export { type Coverage, coverageOf } from '../judge/coverage.ts';
export {
  explanationOf,
  type FailureGroup,
  faultsOfGroup,
  groupByProperty,
  isFailure,
  propertyOf,
  type ShrunkFailure,
} from '../judge/failure-groups.ts';
export { metTraffic } from '../judge/fault-notes.ts';
export { BOUND_FAULTS_GOAL, FAULT_GOAL, goalNames, operationGoal } from '../judge/goals.ts';
export { amountOfLoss, tell } from '../judge/headline.ts';
export type { JobDetails, ModelContribution, ModelRun, PartTime } from '../judge/job-result.ts';
export { checkersIn, INTERRUPTED, type Judgement, judge, operationsText } from '../judge/judge.ts';
export { lockstepChecker, sumDriven } from '../judge/lockstep.ts';
export { timesOfLoss } from '../judge/losses.ts';
export { beginningOf } from '../judge/met-faults.ts';
export { conform, type NodeStep } from '../judge/model-conformance.ts';
export { namingPlantedBugs, withoutPlantedBugs } from '../judge/planted-bugs.ts';
export { type RecoveryPhase, recoveryPhase } from '../judge/recovery-phase.ts';
export { operationText, type Scene, sceneOf } from '../judge/scene.ts';
export { searchChecker, searchNameOf } from '../judge/search.ts';
export { TEXT_LENGTH_MAX, valueWords } from '../judge/value-words.ts';
export { circumstancesOf } from '../judge/violation-text.ts';
export {
  type ShrinkProgress,
  type ShrinkTask,
  type ShrunkPlan,
  shrinkAndExplain,
} from '../shrink/explain.ts';
export { describeLikelihood, neededFaults, needOf } from '../shrink/likelihood.ts';
export { narrow, type Smallest, withFaults, withThreeTries } from '../shrink/narrow.ts';
export { type FailedRun, type ShrinkResult, shrinkSlowly, signatureOf } from '../shrink/shrink.ts';
export type { Word, WorldObservations } from '../tolerance/compare.ts';
export {
  judgeTolerance,
  type TableCell,
  type ToleranceJudgement,
  type ToleranceTable,
} from '../tolerance/judge-tolerance.ts';
export type { Observation, Outcome } from '../tolerance/observation.ts';
export {
  assignParts,
  crashPatterns,
  describePattern,
  type Pattern,
  sidsOf,
} from '../tolerance/pattern.ts';
export {
  comparingChecker,
  observationsOf,
  observingChecker,
  patternFault,
  patternStep,
} from '../tolerance/pattern-fault.ts';
export { whoServed } from '../tolerance/who-served.ts';
