/** Histories, and the results of checks. */

export { type Checker, checkersOf, type Need, needing } from '../checker.ts';
export { type Composed, checkSafely } from '../compose.ts';
export { type Finding, isAboutWrite, isDuplicate, relationOf, violationsIn } from '../findings.ts';
export { HistoryFormatError } from '../history/builder.ts';
export { type History, NEVER, type Op } from '../history/columns.ts';
export { hasRoundedInteger, parseExactJson, parseJson } from '../history/json.ts';
export { isTooDeep, MAX_DEPTH, TOO_DEEP } from '../history/limits.ts';
export { addNumbers, type Exact, isNumber, parseNumber } from '../history/numbers.ts';
export { plainValue } from '../history/plain-value.ts';
export { compareProcesses, type ProcessName } from '../history/processes.ts';
export { canonicalText, isSameValue, jsonText, shownValue } from '../history/values.ts';
export type { HistoryEntry, Operation } from '../history.ts';
export { INITIAL_ID } from '../input/initial-state.ts';
export {
  type HistoryError,
  operationsIn,
  type Pairing,
  pairLeniently,
  pairOperations,
} from '../pairing.ts';
export { type Produced, within } from '../produced.ts';
export { promiseOfCheck } from '../promises.ts';
export { propertyOfCheck, withProperties } from '../properties.ts';
export {
  clientOf,
  describeResult,
  FINAL_CLIENT_ID,
  Findings,
  field,
  finalNodeOf,
  formatTime,
  quorumOf,
  sentenceCase,
  serversOf,
  textField,
  whenAndWhere,
} from '../report.ts';
export {
  type Anomaly,
  type CheckResult,
  type CheckVerdict,
  isWorse,
  type Layer,
  type Loss,
  mergeVerdicts,
  type Verdict,
  verdicts,
} from '../verdict.ts';
