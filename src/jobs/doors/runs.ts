/** Testbeds, the plans of a request, and the loop over runs. */

export type { Moment } from '../engine/break-at.ts';
export {
  type Engine,
  makeEngine,
  type SimulationRun,
  type SimulationTask,
} from '../engine/engine.ts';
export { inOrder } from '../engine/in-order.ts';
export { type JobStatus, Meter, type Progress, weightIn, withUpdate } from '../engine/meter.ts';
export type { DebugRequest } from '../engine/run-context.ts';
export {
  contextFor,
  cores,
  describeWorld,
  type FinishedRun,
  openPool,
  type RunContext,
} from '../engine/run-context.ts';
export {
  type PlanSource,
  type RealWorldName,
  simulationTestbed,
  type Testbed,
  type Traits,
  type WorldPlan,
  worldNames,
} from '../engine/testbed.ts';
export { serveCalls, WorkerPool } from '../engine/worker-pool.ts';
export { canBeSimulated, mayRunAsProcesses, worldOfProcesses } from '../plans/other-world.ts';
export {
  checkFaults,
  injectableFaults,
  isSingleRun,
  planRun,
  type RunRequest,
  type Shard,
} from '../plans/plan-run.ts';
export { portfolioPlans } from '../plans/portfolio.ts';
export { fitsPlan, scenarioAt, scenariosOf } from '../plans/scenario-turns.ts';
export { type NumberedTask, portfolioPlansOf, portfolioPlanWithId } from '../plans/series.ts';
export {
  type BugSearch,
  type FoundBug,
  findingOf,
  searchBug,
  searchPlans,
} from '../runs/bug-search.ts';
export { carryOut } from '../runs/carry-out.ts';
export { codeVersion } from '../runs/code-version.ts';
export { type Catch, catchBug } from '../runs/known-bug.ts';
export { judgeMany, type ManyRuns } from '../runs/many-runs.ts';
export { type RunAllOptions, type RunTask, runAll } from '../runs/run-all.ts';
export { runMany, withoutResult } from '../runs/run-series.ts';
export { type CheckedItem, type SelfCheckRuns, selfCheck } from '../runs/self-check.ts';
export {
  goalsReached,
  type PortfolioRun,
  type PortfolioTally,
  portfolioRun,
  Tally,
} from '../runs/tally.ts';
