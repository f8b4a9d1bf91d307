/** Checks that the system answered operations. A healed ensemble with all its servers must answer. */

import type { Operation } from '../../checker/history.ts';
import { pairOperations } from '../../checker/pairing.ts';
import { formatTime } from '../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../checker/verdict.ts';
import { CANCELLED, PROGRAM_FAILED } from '../outcome.ts';
import type { Plan } from '../plan/plan.ts';
import { quorumRuleOf } from '../plan/voters.ts';
import type { Recording } from '../recording.ts';
import type { Goal } from '../result.ts';
import type { Workload } from '../workload.ts';
import { quorumTimes } from './quorum-spans.ts';
import { recoveryPhase } from './recovery-phase.ts';

/** Errors of the harness for an operation that no server answered. */
const noAnswer: readonly string[] = ['timeout', 'NotConnected'];

/** `fail` says that nothing happened; that may be because no server answered. */
function isAnswered({ completion }: Operation, { system }: Workload): boolean {
  if (completion === undefined || completion.type === 'info') return false;
  const unanswered = [...noAnswer, ...(system.unansweredErrors ?? [])];
  return completion.type === 'ok' || !unanswered.includes(completion.error ?? '');
}

/** Operations of the plan that sent requests to the system. Programs that threw an error or were cancelled are left out. */
function operationsAsked(
  recording: Recording,
  { idleErrors = [] }: Workload,
): readonly Operation[] {
  const isAsked = ({ f, completion }: Operation): boolean =>
    !f.startsWith('final-') &&
    ![...idleErrors, PROGRAM_FAILED, CANCELLED].includes(completion?.error ?? '');
  return pairOperations(recording.history).filter(isAsked);
}

/**
 * Every run must reach this goal. If most operations get no answer, the run tests little, even if all checks
 * pass.
 */
export function answersGoal(plan: Plan, workload: Workload, recording: Recording): Goal {
  const rule = quorumRuleOf(plan.cluster);
  // How many nodes a described system needs is not known.
  const isMajorityEnough = workload.system.mayBeMisdescribed !== true;
  const hasQuorum = quorumTimes(recording.history, rule, isMajorityEnough ? 1 : rule.voters.length);
  const connected = operationsAsked(recording, workload).filter(({ invoke }) =>
    hasQuorum(invoke.time),
  );
  const mayBeSlow = workload.system.failover !== undefined && recording.faults.length > 0;
  const asked = mayBeSlow ? withoutRecoveries(connected, recording) : connected;
  const { timeoutErrors = [] } = workload;
  const answered = asked.filter((operation) => {
    return (
      isAnswered(operation, workload) && !timeoutErrors.includes(operation.completion?.error ?? '')
    );
  }).length;
  const isReached = 2 * answered >= asked.length;
  const help =
    mayBeSlow && !isReached ? '; --nemesis-interval 30s leaves more time between faults' : '';
  return {
    name: `half of the operations that began with ${isMajorityEnough ? 'a quorum' : 'all nodes'} connected were answered`,
    isOwed: asked.length > 0,
    count: isReached ? answered : 0,
    detail: `${answered} of ${asked.length}${help}`,
  };
}

/**
 * Leaves out the operations between a heal and the first success after it. A system may refuse hundreds of them at once while
 * it elects a leader. If no success comes before the next fault, they all count.
 */
function withoutRecoveries(
  operations: readonly Operation[],
  { faults }: Recording,
): readonly Operation[] {
  const heals = faults.flatMap(({ healed }) => healed ?? []).sort((a, b) => a - b);
  const gapOf = ({ invoke }: Operation): number =>
    heals.findLastIndex((time) => time <= invoke.time);
  const recovered = new Map<number, number>([[-1, 0]]);
  for (const operation of operations) {
    const gap = gapOf(operation);
    if (operation.completion?.type === 'ok' && !recovered.has(gap))
      recovered.set(gap, operation.invoke.time);
  }
  return operations.filter((one) => one.invoke.time >= (recovered.get(gapOf(one)) ?? 0));
}

/**
 * Leaves out the operations that lost their connection, their session or their time in a planned outage. For a client it lasts
 * until its next answer. If none comes, it lasts for `patienceNs`, so a system that hangs still fails by later operations.
 */
function withoutOutages(
  operations: readonly Operation[],
  workload: Workload,
  recording: Recording,
  patienceNs: number,
): readonly Operation[] {
  const { system } = workload;
  const isLost = ({ completion }: Operation): boolean =>
    ['timeout', ...(system.unansweredErrors ?? [])].includes(completion?.error ?? '');
  if (!operations.some(isLost)) return operations;
  const outages = [...recording.events.values()]
    .flatMap((events) => events.filter((event) => system.isPlannedOutage?.(event) === true))
    .flatMap(({ time }) => time ?? []);
  const answered = operations.filter((operation) => isAnswered(operation, workload));
  const endOf = (time: number, client: number | undefined): number => {
    const next = answered.find(({ invoke }) => invoke.client === client && invoke.time > time);
    return next?.invoke.time ?? time + patienceNs;
  };
  const spansOutage = ({ invoke, completion }: Operation): boolean =>
    outages.some(
      (time) => time <= (completion?.time ?? 0) && invoke.time <= endOf(time, invoke.client),
    );
  return operations.filter((operation) => !(isLost(operation) && spansOutage(operation)));
}

/** One event can take the connections of all operations that are under way, so together they are a single attempt. */
function areLostTogether(operations: readonly Operation[], { system }: Workload): boolean {
  const lastNs = operations.at(-1)?.invoke.time ?? 0;
  return operations.every(
    ({ completion }) =>
      completion !== undefined &&
      completion.time > lastNs &&
      system.unansweredErrors?.includes(completion.error ?? '') === true,
  );
}

/**
 * After the heal each kind of operation and each client is answered again, within two session timeouts. Nothing is owed where
 * the run was cut short, the ensemble did not serve again, or clients had no operations left. `cutOff`: clients whose
 * only node stays down.
 */
export function checkAnswers(
  workload: Workload,
  recording: Recording,
  askedMs?: number,
  cutOff: readonly number[] = [],
): readonly CheckResult[] {
  const phase = recoveryPhase(recording, askedMs);
  if (phase === undefined) return [];
  const all = operationsAsked(recording, workload);
  const asked = withoutOutages(all, workload, recording, 2 * phase.timeoutNs).filter(
    // Not the process: a client gets a new one when its old one ends.
    ({ invoke: { client, time } }) =>
      time >= phase.from && (client === undefined || !cutOff.includes(client)),
  );
  if (asked.length === 0) return [];
  const anomalies: Anomaly[] = [];
  for (const f of workload.owedKinds) {
    const ofKind = asked.filter((operation) => operation.f === f);
    const first = ofKind[0]?.invoke;
    // Of a described system, a kind that has never succeeded may be a mistake.
    const isProven =
      workload.system.mayBeMisdescribed !== true ||
      recording.history.some((entry) => entry.f === f && entry.type === 'ok');
    if (
      first === undefined ||
      // One operation alone may wait for a session that must expire first.
      ofKind.length < 2 ||
      areLostTogether(ofKind, workload) ||
      !isProven ||
      ofKind.some((operation) => isAnswered(operation, workload)) ||
      phase.until - first.time < 2 * phase.timeoutNs
    ) {
      continue;
    }
    anomalies.push({
      kind: 'no-answer-after-heal',
      message:
        `none of ${ofKind.length} ${f} operations was answered from ${formatTime(first.time)} to ` +
        `${formatTime(phase.until)}, though every server served without a fault`,
      entries: ofKind.map(({ invoke }) => invoke.index).slice(0, 20),
      time: first.time,
    });
  }
  // The clients of a described system may be described wrongly.
  const clients = workload.system.mayBeMisdescribed === true ? [] : asked;
  for (const client of new Set(clients.map(({ invoke }) => invoke.client))) {
    const own = asked.filter(({ invoke }) => invoke.client === client);
    const first = own[0]?.invoke;
    if (first === undefined || client === undefined || own.length < 2) continue;
    if (phase.until - first.time < 2 * phase.timeoutNs) continue;
    if (own.some((operation) => isAnswered(operation, workload))) continue;
    anomalies.push({
      kind: 'client-without-answers',
      message:
        `none of ${own.length} operations of client ${client} was answered from ${formatTime(first.time)} to ` +
        `${formatTime(phase.until)}, though every server that was up served without a fault`,
      entries: own.map(({ invoke }) => invoke.index).slice(0, 20),
      time: first.time,
    });
  }
  return [
    {
      checker: 'answers',
      verdict: anomalies.length > 0 ? 'violation' : 'pass',
      looked: asked.length,
      items: 'operations after the heal',
      summary: anomalies[0]?.message ?? 'everything was answered again after the heal',
      anomalies,
    },
  ];
}
