/**
 * Tolerance: observes which clients are served under crashes and partitions, and compares this with a model.
 */
export type { Word, WorldObservations } from '../../../../harness/tolerance/compare.ts';
export {
  judgeTolerance,
  type TableCell,
  type ToleranceJudgement,
  type ToleranceTable,
} from '../../../../harness/tolerance/judge-tolerance.ts';
export type { Observation } from '../../../../harness/tolerance/observation.ts';
export { crashPatterns, type Pattern } from '../../../../harness/tolerance/pattern.ts';
export { patternPlan } from './pattern-plan.ts';
export { observeAll, observeSimulated } from './run-patterns.ts';
export { tolerancePlan } from './setting.ts';
export { checkWhoServed, withCheck } from './who-served.ts';
