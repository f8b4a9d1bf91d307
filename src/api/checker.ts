/** `umpire/checker`: histories, models and checkers. */

export type { Checker } from '../checker/checker.ts';
export { type Check, compose } from '../checker/compose.ts';
export { historyReader, readHistory } from '../checker/formats/read-history.ts';
export { HistoryBuilder, HistoryFormatError, historyOf } from '../checker/history/builder.ts';
export { History } from '../checker/history/columns.ts';
export { parseJson } from '../checker/history/json.ts';
export { jsonText } from '../checker/history/values.ts';
export type { Operation } from '../checker/history.ts';
export { checkBank } from '../checker/jepsen/bank.ts';
export { checkCausalRegister, checkCausalReverse } from '../checker/jepsen/causal.ts';
export { checkCounterAdds } from '../checker/jepsen/counter.ts';
export { checkGCounter, checkPnCounter } from '../checker/jepsen/final-counter.ts';
export { checkFreshReads } from '../checker/jepsen/fresh-reads.ts';
export { checkKafka } from '../checker/jepsen/kafka/check.ts';
export { checkLongFork } from '../checker/jepsen/long-fork.ts';
export { checkSetFull } from '../checker/jepsen/set-full.ts';
export { checkStats, checkUnhandledErrors } from '../checker/jepsen/stats.ts';
export { checkTotalQueue } from '../checker/jepsen/total-queue.ts';
export { checkUniqueIds } from '../checker/jepsen/unique-ids.ts';
export { checkLinearizable } from '../checker/linearizability/check.ts';
export { check } from '../checker/linearizability/check-history.ts';
export { checkModel } from '../checker/linearizability/check-model.ts';
export type { CheckOptions, HistoryVerdict } from '../checker/linearizability/decide.ts';
export { describeVerdict, verdictJson } from '../checker/linearizability/describe-verdict.ts';
export { Monitor } from '../checker/linearizability/monitor.ts';
export { validateLinearization } from '../checker/linearizability/validate-linearization.ts';
export { appendListModel, kvModel } from '../checker/models/appends.ts';
export {
  growOnlySetModel,
  priorityQueueModel,
  queueModel,
  setModel,
  stackModel,
} from '../checker/models/containers.ts';
export { counterModel, sequenceModel } from '../checker/models/counter.ts';
export { defineModel, type NondeterministicModel } from '../checker/models/define-model.ts';
export { lintModel, operationsOf } from '../checker/models/lint.ts';
export {
  fencedLockModel,
  mutexModel,
  semaphoreModel,
  sharedLockModel,
} from '../checker/models/locks.ts';
export { callOf, type Model } from '../checker/models/model.ts';
export { casRegisterModel, multiRegisterModel, registerModel } from '../checker/models/register.ts';
export { modelByName } from '../checker/models/registry.ts';
export { operationsIn, pairOperations } from '../checker/pairing.ts';
export { operationStats } from '../checker/stats.ts';
export { checkListAppend, checkRwRegister } from '../checker/transactions/check-transactions.ts';
export { TransactionError } from '../checker/transactions/input.ts';
export { transactionCheck } from '../checker/transactions/transaction-check.ts';
export type { CheckResult } from '../checker/verdict.ts';
