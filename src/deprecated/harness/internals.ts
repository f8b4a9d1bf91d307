/** Names of `umpire/harness` that keep working, but are outside its documented API. */

export type {
  /** @deprecated Not in the documented API. */ Verdict,
} from '../../checker/verdict.ts';
export type {
  /** @deprecated Not in the documented API. */ CheckOperations,
  /** @deprecated Not in the documented API. */ Draft,
  /** @deprecated Not in the documented API. */ DrawnClient,
} from '../../harness/define/define-workload.ts';
export {
  /** @deprecated Not in the documented API. */ type Answer,
  /** @deprecated Not in the documented API. */ ProgramClient,
} from '../../harness/define/program-client.ts';
export type {
  /** @deprecated Not in the documented API. */ Evidence,
  /** @deprecated Not in the documented API. */ SessionRecord,
  /** @deprecated Not in the documented API. */ TimedEvent,
} from '../../harness/interfaces/evidence.ts';
export type {
  /** @deprecated Not in the documented API. */ FaultEffect,
  /** @deprecated Not in the documented API. */ FaultKind,
} from '../../harness/interfaces/fault-kind.ts';
export type {
  /** @deprecated Not in the documented API. */ NodeAddress,
} from '../../harness/interfaces/node-address.ts';
export type {
  /** @deprecated Not in the documented API. */ NodeProgram,
} from '../../harness/interfaces/node-program.ts';
export {
  /** @deprecated Not in the documented API. */ ExitCode,
  /** @deprecated Not in the documented API. */ type FaultRecord,
  /** @deprecated Not in the documented API. */ type Goal,
  /** @deprecated Not in the documented API. */ type Likelihood,
  /** @deprecated Not in the documented API. */ RESULT_VERSION,
} from '../../harness/interfaces/result.ts';
export type {
  /** @deprecated Not in the documented API. */ ClientCore,
  /** @deprecated Not in the documented API. */ SystemGoal,
} from '../../harness/interfaces/system.ts';
export type {
  /** @deprecated Not in the documented API. */ MakeNodeProgram,
  /** @deprecated Not in the documented API. */ MakeServer,
  /** @deprecated Not in the documented API. */ SessionJournal,
} from '../../harness/interfaces/system-capabilities.ts';
export type {
  /** @deprecated Not in the documented API. */ OperationContext,
  /** @deprecated Not in the documented API. */ OperationResult,
  /** @deprecated Not in the documented API. */ WorkloadParams,
} from '../../harness/interfaces/workload.ts';
export type {
  /** @deprecated Not in the documented API. */ ClientObserver,
  /** @deprecated Not in the documented API. */ Injection,
  /** @deprecated Not in the documented API. */ Probe,
  /** @deprecated Not in the documented API. */ ProbeResult,
  /** @deprecated Not in the documented API. */ ServerExit,
  /** @deprecated Not in the documented API. */ ServerFiles,
  /** @deprecated Not in the documented API. */ World,
  /** @deprecated Not in the documented API. */ WorldClient,
  /** @deprecated Not in the documented API. */ WorldName,
} from '../../harness/interfaces/world.ts';
export {
  /** @deprecated Not in the documented API. */ checkersIn,
  /** @deprecated Not in the documented API. */ type Judgement,
} from '../../harness/judge/judge.ts';
export {
  /** @deprecated Not in the documented API. */ namingPlantedBugs,
} from '../../harness/judge/planted-bugs.ts';
export {
  /** @deprecated Not in the documented API. */ LAG_MARGIN_MS,
} from '../../harness/judge/stalls.ts';
export {
  /** @deprecated Not in the documented API. */ faultKindsNamed,
  /** @deprecated Not in the documented API. */ usualFaults,
  /** @deprecated Not in the documented API. */ whyNotInjectable,
} from '../../harness/nemesis/faults.ts';
export {
  /** @deprecated Not in the documented API. */ type ClusterSpec,
  /** @deprecated Not in the documented API. */ type FaultTarget,
  /** @deprecated Not in the documented API. */ PLAN_VERSION,
  /** @deprecated Not in the documented API. */ type PlanClient,
  /** @deprecated Not in the documented API. */ type PlanFault,
  /** @deprecated Not in the documented API. */ type PlanKnobs,
  /** @deprecated Not in the documented API. */ type PlanOperation,
  /** @deprecated Not in the documented API. */ type RunningCluster,
  /** @deprecated Not in the documented API. */ type SimulationKnobs,
} from '../../harness/plan/plan.ts';
export {
  /** @deprecated Not in the documented API. */ canonicalJson,
  /** @deprecated Not in the documented API. */ planHash,
  /** @deprecated Not in the documented API. */ toJson,
} from '../../harness/plan/plan-hash.ts';
export type {
  /** @deprecated Not in the documented API. */ Recording,
  /** @deprecated Not in the documented API. */ Unavailability,
} from '../../harness/recording/recording.ts';
export {
  /** @deprecated Not in the documented API. */ notInjectedIn,
  /** @deprecated Not in the documented API. */ type RunOutcome,
  /** @deprecated Not in the documented API. */ type RunSettings,
  /** @deprecated Not in the documented API. */ type SimulatedSettings,
} from '../../harness/run/one-run.ts';
export type {
  /** @deprecated Not in the documented API. */ ShrinkTask,
} from '../../harness/shrink/explain.ts';
export {
  /** @deprecated Not in the documented API. */ describeLikelihood,
} from '../../harness/shrink/likelihood.ts';
export {
  /** @deprecated Not in the documented API. */ type FailedRun,
  /** @deprecated Not in the documented API. */ type ShrinkResult,
  /** @deprecated Not in the documented API. */ shrinkSlowly,
  /** @deprecated Not in the documented API. */ signatureOf,
} from '../../harness/shrink/shrink.ts';
export {
  /** @deprecated Not in the documented API. */ parsePlan,
  /** @deprecated Not in the documented API. */ readPlan,
} from '../../harness/store/plan-file.ts';
export {
  /** @deprecated Not in the documented API. */ HarnessError,
} from '../../harness/support/harness-error.ts';
export {
  /** @deprecated Not in the documented API. */ parseStored,
  /** @deprecated Not in the documented API. */ parseStoredLines,
} from '../../harness/support/stored-format.ts';
export {
  /** @deprecated Not in the documented API. */ isInNamespaces,
  /** @deprecated Not in the documented API. */ whyNoNamespaces,
} from '../../harness/world/namespace/enter.ts';
export type {
  /** @deprecated Not in the documented API. */ RealWorldOptions,
} from '../../harness/world/real/real-world.ts';
export {
  /** @deprecated Not in the documented API. */ RunningWorld,
  /** @deprecated Not in the documented API. */ type RunningWorldOptions,
} from '../../harness/world/running/running-world.ts';
export {
  /** @deprecated Not in the documented API. */ type Engine,
  /** @deprecated Not in the documented API. */ makeEngine,
  /** @deprecated Not in the documented API. */ type SimulationRun,
  /** @deprecated Not in the documented API. */ type SimulationTask,
} from '../../jobs/engine/engine.ts';
export {
  /** @deprecated Not in the documented API. */ contextFor,
  /** @deprecated Not in the documented API. */ cores,
  /** @deprecated Not in the documented API. */ describeWorld,
  /** @deprecated Not in the documented API. */ type FinishedRun,
  /** @deprecated Not in the documented API. */ openPool,
  /** @deprecated Not in the documented API. */ type RunContext,
} from '../../jobs/engine/run-context.ts';
export {
  /** @deprecated Not in the documented API. */ type RealWorldName,
  /** @deprecated Not in the documented API. */ simulationTestbed,
  /** @deprecated Not in the documented API. */ type Testbed,
  /** @deprecated Not in the documented API. */ type WorldPlan,
  /** @deprecated Not in the documented API. */ worldNames,
} from '../../jobs/engine/testbed.ts';
export {
  /** @deprecated Not in the documented API. */ PROGRAM_GONE,
  /** @deprecated Not in the documented API. */ serveCalls,
  /** @deprecated Not in the documented API. */ WorkerPool,
} from '../../jobs/engine/worker-pool.ts';
export {
  /** @deprecated Not in the documented API. */ injectableFaults,
  /** @deprecated Not in the documented API. */ planRun,
  /** @deprecated Not in the documented API. */ possibleFaults,
  /** @deprecated Not in the documented API. */ type RunRequest,
  /** @deprecated Not in the documented API. */ type Shard,
} from '../../jobs/plans/plan-run.ts';
export {
  /** @deprecated Not in the documented API. */ swarmPlan,
} from '../../jobs/plans/portfolio.ts';
export {
  /** @deprecated Not in the documented API. */ portfolioPlansOf,
} from '../../jobs/plans/series.ts';
export {
  /** @deprecated Not in the documented API. */ type BugSearch,
  /** @deprecated Not in the documented API. */ searchBug,
} from '../../jobs/runs/bug-search.ts';
export {
  /** @deprecated Not in the documented API. */ carryOut,
  /** @deprecated Not in the documented API. */ simulateIn,
} from '../../jobs/runs/carry-out.ts';
export {
  /** @deprecated Not in the documented API. */ codeVersion,
} from '../../jobs/runs/code-version.ts';
export {
  /** @deprecated Not in the documented API. */ type Catch,
  /** @deprecated Not in the documented API. */ catchBug,
  /** @deprecated Not in the documented API. */ type KnownBug,
  /** @deprecated Not in the documented API. */ withFaultsOf,
} from '../../jobs/runs/known-bug.ts';
export {
  /** @deprecated Not in the documented API. */ judgeMany,
  /** @deprecated Not in the documented API. */ type ManyJudgement,
  /** @deprecated Not in the documented API. */ type ManyRuns,
} from '../../jobs/runs/many-runs.ts';
export {
  /** @deprecated Not in the documented API. */ type NumberedPlans,
  /** @deprecated Not in the documented API. */ NumberedRunner,
  /** @deprecated Not in the documented API. */ type RepeatedRuns,
  /** @deprecated Not in the documented API. */ repeatForReport,
} from '../../jobs/runs/numbered-runs.ts';
export {
  /** @deprecated Not in the documented API. */ judgePortfolio,
  /** @deprecated Not in the documented API. */ runMany,
  /** @deprecated Not in the documented API. */ withoutResult,
} from '../../jobs/runs/run-series.ts';
export {
  /** @deprecated Not in the documented API. */ type CheckedItem,
  /** @deprecated Not in the documented API. */ type SelfCheck,
  /** @deprecated Not in the documented API. */ type SelfCheckRuns,
  /** @deprecated Not in the documented API. */ selfCheck,
} from '../../jobs/runs/self-check.ts';
export type {
  /** @deprecated Not in the documented API. */ KeptRun,
  /** @deprecated Not in the documented API. */ PortfolioRun,
  /** @deprecated Not in the documented API. */ PortfolioTally,
} from '../../jobs/runs/tally.ts';
export {
  /** @deprecated Not in the documented API. */ runPortfolio,
} from './portfolio.ts';
export type {
  /** @deprecated Not in the documented API. */ ReplayComparison,
} from './replay.ts';
export {
  /** @deprecated Not in the documented API. */ brokenRun,
  /** @deprecated Not in the documented API. */ goalNames,
  /** @deprecated Not in the documented API. */ interpret,
  /** @deprecated Not in the documented API. */ isDeterministic,
  /** @deprecated Not in the documented API. */ judge,
  /** @deprecated Not in the documented API. */ replaySimulated,
  /** @deprecated Not in the documented API. */ SimulationWorld,
  /** @deprecated Not in the documented API. */ traceHashOf,
} from './runs.ts';
export {
  /** @deprecated Not in the documented API. */ shrinkPlan,
} from './shrink.ts';
export {
  /** @deprecated Not in the documented API. */ createRunDirectory,
  /** @deprecated Not in the documented API. */ RunDirectory,
} from './store.ts';
