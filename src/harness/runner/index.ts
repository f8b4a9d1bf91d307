/** The runner: many runs on all cores, one run on real servers, and the harness's check of itself. */
export { type BugSearch, searchBug } from './bug-search.ts';
export { carryOut, simulateIn } from './carry-out.ts';
export { codeVersion } from './code-version.ts';
export {
  contextFor,
  cores,
  describeWorld,
  type FinishedRun,
  openPool,
  type RunContext,
} from './context.ts';
export {
  type Engine,
  makeEngine,
  type ShrinkTask,
  type SimulationRun,
  type SimulationTask,
} from './engine.ts';
export {
  judgePortfolio,
  portfolioPlansOf,
  runMany,
  withoutResult,
} from './jobs.ts';
export { type Catch, catchBug, type KnownBug, withFaultsOf } from './known-bug.ts';
export { judgeMany, type ManyJudgement, type ManyRuns } from './many-runs.ts';
export {
  type NumberedPlans,
  NumberedRunner,
  type RepeatedRuns,
  repeatForReport,
} from './numbered-runs.ts';
export {
  injectableFaults,
  planRun,
  possibleFaults,
  type RunRequest,
  type Shard,
} from './plan-run.ts';
export { runPortfolio, swarmPlan } from './portfolio.ts';
export { type CheckedItem, type SelfCheck, type SelfCheckRuns, selfCheck } from './self-check.ts';
export type { KeptRun, PortfolioRun, PortfolioTally } from './tally.ts';
export {
  type RealWorldName,
  simulationTestbed,
  type Testbed,
  type WorldPlan,
  worldNames,
} from './testbed.ts';
export { PROGRAM_GONE, serveCalls, WorkerPool } from './worker-pool.ts';
