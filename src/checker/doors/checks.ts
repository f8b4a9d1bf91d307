/** The checkers with their models, and the readers of their input. */

export {
  type AvailabilityLimits,
  checkAgreement,
  checkCurrentLists,
  checkNodesAnswer,
  type FaultSpan,
} from '../discovery/check.ts';
export {
  type DeadProvider,
  type DiscoveryNumbers,
  measureDiscovery,
  type SideNumbers,
  type Strip,
} from '../discovery/measure.ts';
export { NOT_REGISTERED, REGISTERED } from '../discovery/read.ts';
export { Events, isKeyedCas, type ReadOptions } from '../formats/events.ts';
export { detectFormat, type HistoryReader, readerInto } from '../formats/read-history.ts';
export { fitHistory } from '../input/fit.ts';
export { missingKey } from '../input/missing-key.ts';
export { unseenUpdates } from '../input/unseen-updates.ts';
export { checkBankByFirstRead } from '../jepsen/bank.ts';
export { checkCausalReverse } from '../jepsen/causal.ts';
export { checkCounterAdds } from '../jepsen/counter.ts';
export { duplicate, listOf } from '../jepsen/elements.ts';
export { checkGCounter, checkPnCounter } from '../jepsen/final-counter.ts';
export { answeredFinalReads, isMarkedFinal } from '../jepsen/final-reads.ts';
export { checkKafka } from '../jepsen/kafka/check.ts';
export { checkLongFork } from '../jepsen/long-fork.ts';
export { checkSetFull } from '../jepsen/set-full.ts';
export { checkStats } from '../jepsen/stats.ts';
export { checkTotalQueue } from '../jepsen/total-queue.ts';
export { checkUniqueIds } from '../jepsen/unique-ids.ts';
export type { Budget } from '../linearizability/budget.ts';
export { checkLinearizable, type LinearizabilityBudget } from '../linearizability/check.ts';
export { check, undecided } from '../linearizability/check-history.ts';
export { checkModel } from '../linearizability/check-model.ts';
export {
  type CheckOptions,
  check as decide,
  type HistoryVerdict,
  type PartVerdict,
} from '../linearizability/decide.ts';
export { asWitnessed, describeVerdict, verdictJson } from '../linearizability/describe-verdict.ts';
export { placeEvents } from '../linearizability/draw.ts';
export { Monitor } from '../linearizability/monitor.ts';
export { counterModel } from '../models/counter.ts';
export { confirms, formOf, isPair, type Vocabulary } from '../models/forms.ts';
export { type Call, callOf, describeOp, type Model } from '../models/model.ts';
export { casRegisterModel, registerModel } from '../models/register.ts';
export {
  isModelName,
  ModelOptionError,
  modelByName,
  modelNames,
  modelOptionNames,
} from '../models/registry.ts';
export { isReadStep } from '../models/transaction-forms.ts';
export { type DeclaredName, misfitOf, vocabularyOf } from '../models/vocabulary.ts';
export type { TransactionOptions } from '../transactions/check.ts';
export { checkListAppend, checkRwRegister } from '../transactions/check-transactions.ts';
export { describeTransactions } from '../transactions/describe-verdict.ts';
export { TransactionError } from '../transactions/input.ts';
export { type IsolationLevel, isolationLevels, transactionOrders } from '../transactions/levels.ts';
export { transactionCheck } from '../transactions/transaction-check.ts';
