/** Stored jobs and runs, and judging them again. */

export { type CheckOutput, checkHistory } from '../check/check-history.ts';
export { checkIndex } from '../check/check-index.ts';
export { checkRun } from '../check/check-run.ts';
export { checkerNames, type Engine, type Options } from '../check/checkers.ts';
export type { JobCommands } from '../stored/portfolio-summary.ts';
export { saveFailures } from '../stored/save-failures.ts';
export { summarizeMany } from '../stored/save-many.ts';
export { countsOf, pathsOf, saveFinished } from '../stored/save-run.ts';
export { type JobOptions, readShards, shardFile } from '../stored/shard-files.ts';
export { writeAllReports, writeStoredReports } from '../stored/stored-reports.ts';
export { loadRun, locateRun, readMetadata } from '../stored/stored-run.ts';
