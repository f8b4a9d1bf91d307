/**
 * The checks of the built-in workloads as functions. They return the same results in the same order whatever checkers
 * the workloads gain, because their callers' evidence may lack what newer checkers need.
 */

import { checkConfigurationWorkload as configuration } from '../../../workloads/configuration/checks.ts';
import { checkCounterWorkload as counter } from '../../../workloads/counter/checks.ts';
import { checkElectionWorkload as election } from '../../../workloads/election/checks.ts';
import { checkLockWorkload as lock } from '../../../workloads/lock/checks.ts';
import { checkQueueWorkload as queue } from '../../../workloads/queue/checks.ts';
import { checkRegisterWorkload as register } from '../../../workloads/register/checks.ts';
import { checkRegistrationWorkload as registration } from '../../../workloads/registration/checks.ts';
import type { WorkloadCheckOptions } from '../../../workloads/shared/checks/linearizability.ts';
import { withOperations } from '../../../workloads/shared/checks/with-operations.ts';
import { checkUniqueIdsWorkload as uniqueIds } from '../../../workloads/unique-ids/checks.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { ServerEvidence } from '../../systems/zookeeper/facts/server-evidence.ts';
import { checkPrefixContract } from './prefix-contract.ts';
import { checkWriteOrder } from './write-order.ts';

export {
  /** @deprecated Use the `sometimes` of a workload of `umpire/workloads`. */
  countLastStatesSeen as lastStatesTold,
} from '../../../workloads/configuration/checks.ts';
export {
  /** @deprecated Use the `checkers` of a workload of `umpire/workloads`. */
  checkCounterBounds,
} from '../../../workloads/counter/checks.ts';
export {
  /** @deprecated Use the `checkers` of a workload of `umpire/workloads`. */
  checkLock,
  /** @deprecated Use the `sometimes` of a workload of `umpire/workloads`. */
  sharedHolds,
} from '../../../workloads/lock/checks.ts';
export {
  /** @deprecated Use the `sometimes` of a workload of `umpire/workloads`. */
  providersLost,
} from '../../../workloads/registration/checks.ts';
export type {
  /** @deprecated Use the `checkers` of a workload of `umpire/workloads`. */
  WorkloadCheckOptions,
} from '../../../workloads/shared/checks/linearizability.ts';

type WorkloadCheck = (
  evidence: ServerEvidence,
  options?: WorkloadCheckOptions,
) => readonly CheckResult[];

function withResults(check: WorkloadCheck, names: readonly string[]): WorkloadCheck {
  return (evidence, options) =>
    withOperations(evidence, (operations) => {
      const results = check(evidence, options);
      return names.flatMap((name) => {
        if (name === 'prefix-contract') return checkPrefixContract(operations);
        if (name === 'write-order') return checkWriteOrder(evidence.history, operations);
        return results.filter(({ checker }) => checker === name);
      });
    });
}

/** @deprecated Use `configuration.checkers` of `umpire/workloads`. */
export const checkConfigurationWorkload: WorkloadCheck = withResults(configuration, [
  'configuration',
  'write-order',
  'session-expiry',
  'final-reads',
]);

/** @deprecated Use `counter.checkers` of `umpire/workloads`. */
export const checkCounterWorkload: WorkloadCheck = withResults(counter, [
  'linearizability',
  'counter-bounds',
  'write-order',
  'final-reads',
]);

/** @deprecated Use `election.checkers` of `umpire/workloads`. */
export const checkElectionWorkload: WorkloadCheck = withResults(election, [
  'leader-terms',
  'leader-records',
  'leader-grants',
  'leader-beliefs',
  'write-order',
  'session-expiry',
  'final-reads',
]);

/** @deprecated Use `lock.checkers` of `umpire/workloads`. */
export const checkLockWorkload: WorkloadCheck = withResults(lock, [
  'fenced-store',
  'lock-grants',
  'lock-beliefs',
  'session-expiry',
  'final-reads',
]);

/** @deprecated Use `queue.checkers` of `umpire/workloads`. */
export const checkQueueWorkload: WorkloadCheck = withResults(queue, [
  'queue',
  'write-order',
  'session-expiry',
  'final-reads',
]);

/** @deprecated Use `register.checkers` of `umpire/workloads`. */
export const checkRegisterWorkload: WorkloadCheck = withResults(register, [
  'linearizability',
  'prefix-contract',
  'write-order',
  'final-reads',
]);

/** @deprecated Use `registration.checkers` of `umpire/workloads`. */
export const checkRegistrationWorkload: WorkloadCheck = withResults(registration, [
  'registration',
  'session-expiry',
  'final-reads',
]);

/** @deprecated Use `uniqueIds.checkers` of `umpire/workloads`. */
export const checkUniqueIdsWorkload: WorkloadCheck = withResults(uniqueIds, [
  'unique-ids',
  'write-order',
  'session-expiry',
  'final-reads',
]);
