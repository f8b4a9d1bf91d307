/** The documented names of `umpire/checker`: histories, models and checkers. */

export type { Checker } from './checker.ts';
export { type Check, compose } from './compose.ts';
export { historyReader, readHistory } from './formats/read-history.ts';
export { HistoryBuilder, HistoryFormatError, historyOf } from './history/builder.ts';
export { History } from './history/columns.ts';
export { parseJson } from './history/json.ts';
export { jsonText } from './history/values.ts';
export type { Operation } from './history.ts';
export { checkBank } from './jepsen/bank.ts';
export { checkCausalRegister, checkCausalReverse } from './jepsen/causal.ts';
export { checkCounterAdds } from './jepsen/counter.ts';
export { checkGCounter, checkPnCounter } from './jepsen/final-counter.ts';
export { checkKafka } from './jepsen/kafka/check.ts';
export { checkLongFork } from './jepsen/long-fork.ts';
export { checkSetFull } from './jepsen/set-full.ts';
export { checkStats, checkUnhandledErrors } from './jepsen/stats.ts';
export { checkTotalQueue } from './jepsen/total-queue.ts';
export { checkUniqueIds } from './jepsen/unique-ids.ts';
export { checkLinearizable } from './linearizability/check.ts';
export { check } from './linearizability/check-history.ts';
export { checkModel } from './linearizability/check-model.ts';
export type { CheckOptions, HistoryVerdict } from './linearizability/decide.ts';
export { describeVerdict, verdictJson } from './linearizability/describe-verdict.ts';
export { Monitor } from './linearizability/monitor.ts';
export { validateLinearization } from './linearizability/validate-linearization.ts';
export { appendListModel, kvModel } from './models/appends.ts';
export {
  growOnlySetModel,
  priorityQueueModel,
  queueModel,
  setModel,
  stackModel,
} from './models/containers.ts';
export { counterModel, sequenceModel } from './models/counter.ts';
export { defineModel, type NondeterministicModel } from './models/define-model.ts';
export { lintModel, operationsOf } from './models/lint.ts';
export { fencedLockModel, mutexModel, semaphoreModel, sharedLockModel } from './models/locks.ts';
export { callOf, type Model } from './models/model.ts';
export { casRegisterModel, multiRegisterModel, registerModel } from './models/register.ts';
export { modelByName } from './models/registry.ts';
export { operationsIn, pairOperations } from './pairing.ts';
export { operationStats } from './stats.ts';
export { checkListAppend, checkRwRegister } from './transactions/check-transactions.ts';
export { TransactionError } from './transactions/input.ts';
export { transactionCheck } from './transactions/transaction-check.ts';
export type { CheckResult } from './verdict.ts';
