/** Checks that the system answered operations. A healed ensemble with all its servers must answer. */

import { required } from '../../base/assert.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import type { Operation } from '../../checker/history.ts';
import { Findings, field, formatTime } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf } from '../facts/facts.ts';
import { contains } from '../facts/spans.ts';
import { CANCELLED, PROGRAM_FAILED, unknownOutcomeOf } from '../history/outcome.ts';
import { unansweredErrorsOf } from '../interfaces/client-driver.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { observerOf } from '../interfaces/observer.ts';
import type { Goal } from '../interfaces/result.ts';
import { askedRolesOf } from '../interfaces/roles.ts';
import { mayBeMisdescribed } from '../interfaces/system.ts';
import type { Workload } from '../interfaces/workload.ts';
import { requiredKinds } from '../interfaces/workload-goals.ts';
import { quorumRuleOf } from '../plan/voters.ts';
import { recoverySince } from './recovery-phase.ts';
import { errorsIn } from './workload-mistakes.ts';

const hasAnswer = ({ completion }: Operation): boolean => isAnswered(completion);

/** Operations of the plan that sent requests to the system. Programs that threw an error or were cancelled are left out. */
function operationsAsked(evidence: Evidence, { clients }: Workload): readonly Operation[] {
  const isAsked = ({ f, completion }: Operation): boolean =>
    !f.startsWith('final-') &&
    clients?.meaningOf?.(completion?.error ?? '') !== 'idle' &&
    ![PROGRAM_FAILED, CANCELLED].includes(unknownOutcomeOf(completion) ?? '');
  return factsOf(evidence).operations.filter(isAsked);
}

/** The operations that the system should have served: those that began while it had enough nodes connected and had recovered. */
function undisturbedOperations(workload: Workload, evidence: Evidence): readonly Operation[] {
  const { plan } = evidence;
  const rule = quorumRuleOf(plan.cluster);
  // How many nodes a described system needs is not known.
  const isMajorityEnough = !mayBeMisdescribed(workload.system);
  const { timeline } = factsOf(evidence);
  const spans = timeline.withQuorum(rule, isMajorityEnough ? 1 : rule.voters.length);
  const connected = operationsAsked(evidence, workload).filter(({ invoke }) =>
    spans.some((span) => contains(span, invoke.time)),
  );
  return mayRecoverSlowly(workload, evidence) ? withoutRecoveries(connected, evidence) : connected;
}

const mayRecoverSlowly = ({ system }: Workload, { faults = [] }: Evidence): boolean =>
  askedRolesOf(system) !== undefined && faults.length > 0;

/** A refusal is an answer, but only a success gives the checkers something to judge. Empty if enough operations succeeded. */
export function missedSuccessGoal(
  workload: Workload,
  minSuccessPercent: number,
  evidence: Evidence,
): readonly Goal[] {
  const asked = undisturbedOperations(workload, evidence);
  const succeeded = asked.filter(({ completion }) => completion?.type === 'ok').length;
  if (100 * succeeded >= minSuccessPercent * asked.length) return [];
  const errors = errorsIn(asked.flatMap(({ completion }) => completion ?? []));
  const name = `${minSuccessPercent} % of the operations succeeded while no fault was active`;
  const detail = `${succeeded} of ${asked.length}; ${errors}. If the system refuses them by design, lower \`minSuccessPercent\` of the workload`;
  return [{ name, isOwed: true, count: 0, detail }];
}

/**
 * Every run must reach this goal. If most operations get no answer, the run tests little, even if all checks
 * pass.
 */
export function answersGoal(workload: Workload, evidence: Evidence): Goal {
  const isMajorityEnough = !mayBeMisdescribed(workload.system);
  const mayBeSlow = mayRecoverSlowly(workload, evidence);
  const asked = undisturbedOperations(workload, evidence);
  const hasGivenUp = ({ completion }: Operation): boolean =>
    workload.clients?.meaningOf?.(completion?.error ?? '') === 'gave-up';
  const answered = asked.filter((one) => hasAnswer(one) && !hasGivenUp(one)).length;
  const isReached = 2 * answered >= asked.length;
  const unanswered = asked.flatMap((one) => (hasAnswer(one) ? [] : (one.completion ?? [])));
  const help =
    mayBeSlow && !isReached
      ? `; ${errorsIn(unanswered)}; --nemesis-interval 30s leaves more time between faults`
      : '';
  return {
    name: `half of the operations that began with ${isMajorityEnough ? 'a quorum' : 'all nodes'} connected were answered`,
    isOwed: asked.length > 0,
    count: isReached ? answered : 0,
    detail: `${answered} of ${asked.length}${help}`,
  };
}

/**
 * Leaves out the operations between a heal and the first success after it. A system may refuse hundreds of them at once while
 * it elects a leader. If no success comes before the next fault, they all count. A node that starts slowly does the same while the
 * others serve, so its operations are left out until its own next success, if there is one.
 */
function withoutRecoveries(
  operations: readonly Operation[],
  { faults = [] }: Evidence,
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
  const nodeOf = ({ completion }: Operation): number | undefined => completion?.node;
  const isOk = ({ completion }: Operation): boolean => completion?.type === 'ok';
  const lastOkNs = new Map(operations.filter(isOk).map((one) => [nodeOf(one), one.invoke.time]));
  /** By node: the gap of its newest success so far. */
  const servedIn = new Map<number | undefined, number>();
  return operations.filter((one) => {
    const [gap, node, { time }] = [gapOf(one), nodeOf(one), one.invoke];
    if (isOk(one)) servedIn.set(node, gap);
    const sinceNs = recovered.get(gap);
    if (sinceNs === undefined) return true;
    const isStarting = gap >= 0 && servedIn.get(node) !== gap && time < (lastOkNs.get(node) ?? 0);
    return time >= sinceNs && (!isStarting || hasAnswer(one));
  });
}

/** One event can take the connections of all operations that are under way, so together they are a single attempt. */
function areLostTogether(operations: readonly Operation[], { system }: Workload): boolean {
  const lastNs = required(operations.at(-1), 'the last starved operation').invoke.time;
  return operations.every(
    ({ completion }) =>
      completion !== undefined &&
      completion.time > lastNs &&
      unansweredErrorsOf(system).includes(completion.error ?? ''),
  );
}

/**
 * After the heal each kind of operation and each client is answered again, within two session timeouts. Nothing is owed where
 * the run was cut short, the ensemble did not serve again, or clients had no operations left. `cutOff`: clients whose
 * only node stays down.
 */
export function checkAnswers(
  workload: Workload,
  evidence: Evidence,
  askedMs?: number,
  cutOff: readonly number[] = [],
): readonly CheckResult[] {
  const stableNs = observerOf(workload.system, 'events')?.stableSince(evidence) ?? 0;
  const phase = recoverySince(evidence, stableNs, askedMs);
  if (phase === undefined) return [];
  const word = nodeWordOf(evidence.plan);
  const findings = new Findings();
  const kept = operationsAsked(evidence, workload).filter(
    ({ invoke }) => invoke.time >= phase.from,
  );
  // The client counts, and not its process: a client gets a new process when its old one ends.
  const asked = kept.filter(({ invoke: { client } }) => !cutOff.some((id) => id === client));
  if (asked.length === 0) return [];
  findings.looked = asked.length;
  findings.excuse(
    'operations of a client whose only server stays down',
    kept.length - asked.length,
  );
  // One operation alone may wait for a session that must expire first.
  const isStarved = (some: readonly Operation[]): boolean =>
    some.length >= 2 &&
    !some.some(hasAnswer) &&
    phase.until - (some[0] as Operation).invoke.time >= 2 * phase.timeoutNs;
  const report = (kind: string, some: readonly Operation[], what: string, who: string): void => {
    const { time } = (some[0] as Operation).invoke;
    findings.add({
      kind,
      ...inClauses(
        `none of ${some.length} ${what} got a response from ${formatTime(time)} to ${formatTime(phase.until)}`,
        `, though ${who} served without a fault`,
      ),
      entries: some.map(({ invoke }) => invoke.index).slice(0, 20),
      time,
    });
  };
  // A user may have described the operations or the clients of a system wrongly.
  const isTrusted = !mayBeMisdescribed(workload.system);
  for (const f of requiredKinds(workload, evidence.plan)) {
    const ofKind = asked.filter((operation) => operation.f === f);
    if (!isStarved(ofKind)) continue;
    if (areLostTogether(ofKind, workload)) {
      findings.excuse('operations that lost their connections at once', ofKind.length);
    } else if (
      !isTrusted &&
      !evidence.history.some((entry) => entry.f === f && entry.type === 'ok')
    ) {
      findings.excuse('operations of a kind that never succeeded', ofKind.length);
    } else report('no-answer-after-heal', ofKind, `${f} operations`, `every ${word}`);
  }
  for (const client of new Set(
    isTrusted ? asked.flatMap(({ invoke }) => invoke.client ?? []) : [],
  )) {
    const own = asked.filter(({ invoke }) => invoke.client === client);
    // The first operation may only report that the session has expired during a fault. It was no attempt then.
    const first = own[0]?.completion;
    const hasExpired = first?.type === 'fail' && field(first, 'endsClient') === true;
    const attempts = hasExpired && !isAnswered(first) ? own.slice(1) : own;
    if (!isStarved(attempts)) continue;
    report(
      'client-without-answers',
      own,
      `operations of client ${client}`,
      `every ${word} that was up`,
    );
  }
  const result = findings.result('answers', 'operations after the heal', '');
  const summary =
    result.anomalies[0]?.message ?? 'operations got responses again after the last heal';
  return [{ ...result, summary }];
}
