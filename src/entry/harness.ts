/** The entry point `umpire/harness`. A name that is listed here replaces that of the index. */

// The programs of a workload may make ZooKeeper's calls, which this module adds to their type.
export type {} from '../client/core/program.ts';
export type {} from '../deprecated/harness/crash-points.ts';
export { runDefaultJob } from '../deprecated/harness/default-job.ts';
export { faultKinds } from '../deprecated/harness/faults.ts';
export * from '../deprecated/harness/internals.ts';
export * from '../deprecated/harness/moved.ts';
export {
  type PortfolioOptions,
  type PortfolioOutcome,
  portfolioPlan,
} from '../deprecated/harness/portfolio.ts';
export { generatePlan, runPlan, runSimulated } from '../deprecated/harness/runs.ts';
export { minimize } from '../deprecated/harness/shrink.ts';
export type { LegacyWorkload, Workload } from '../deprecated/harness/workload.ts';
export { drive } from '../drive/drive.ts';
export { type ItfOptions, type ItfTrace, readItf } from '../drive/itf.ts';
export {
  DriveError,
  type DriveOptions,
  type DriveResult,
  type Driver,
  type RealRun,
} from '../drive/types.ts';
export * from '../harness/index.ts';
export {
  runTestFile,
  type TestFileOptions,
  type TestFileResult,
} from '../jobs/test-file/run-test-file.ts';
