/** The files of a stored run, temporary ones, and their paths in commands. */

export { type Place, placesIn } from '../output/places.ts';
export {
  ARCHIVE,
  archiveHash,
  bytesOf,
  checkArchive,
  filesBelow,
  packed,
  type RunFiles,
} from '../store/evidence-archive.ts';
export { followLatest, removeDanglingLatest } from '../store/latest-run.ts';
export { readMessageTrace, saveMessageTrace } from '../store/message-trace-file.ts';
export { discardNodeFiles, holdNodeFiles, storeNodeFiles } from '../store/node-files.ts';
export {
  parsePlan,
  readPlan,
  readPlanFile,
  readShownPlan,
} from '../store/plan-file.ts';
export { isOwnPlan, outsideOf } from '../store/plan-origin.ts';
export { isInUse } from '../store/run-in-use.ts';
export { JOB_SHAPE, RUN_LINE, RUN_RESULT } from '../store/run-lines.ts';
export {
  createDatedDirectory,
  createRunDirectory,
  keepEarlier,
  RunDirectory,
} from '../store/store.ts';
export { bundleOnce, temporaryFolder } from '../support/bundles.ts';
export {
  keepServiceData,
  keptServices,
  mayStoreData,
  removeServiceData,
  SERVICES,
  storeServiceData,
} from '../support/service-files.ts';
export { shellWord } from '../support/shell-word.ts';
export { isDiskFull, makeTemporaryFolder } from '../support/temporary-folder.ts';
export { changedVersions, versionsOf } from '../world/programs/versions.ts';
