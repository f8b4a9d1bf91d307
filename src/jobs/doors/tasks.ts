/** Whole tasks: a job, a test file, replay, shrink and merge. */

export { codeOf, type Job, type JobWork, runJob, summarizeJob } from '../tasks/job.ts';
export {
  type JobContext,
  type JobHost,
  type TriageOptions,
  withTestbed,
} from '../tasks/job-context.ts';
export { commonOptions, merge } from '../tasks/merge.ts';
export { systemOf } from '../tasks/plan-system.ts';
export { replay, type StoredPlan } from '../tasks/replay.ts';
export { shrink } from '../tasks/shrink.ts';
export { Triage } from '../tasks/triage.ts';
export { makeImageWorld } from '../test-file/image-world.ts';
export type { TestFileOptions } from '../test-file/run-test-file.ts';
export {
  fileSource,
  loadSystemFile,
  locateSystemFile,
  neededWorld,
  requireFit,
  type SystemFile,
  systemsOf,
  testbedOf,
} from '../test-file/system-file.ts';
export {
  importUserFile,
  isOwnModule,
  typeScriptLauncher,
  useTypeScript,
  whyBroken,
  workerModule,
} from '../test-file/user-modules.ts';
