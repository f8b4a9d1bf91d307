/**
 * The goals that a run reached. Every run must reach these: each planned fault was verified and met operations,
 * and each kind of operation of the workload succeeded once. The rest are `sometimes` goals: at least one run
 * of a portfolio must reach them.
 */

import { nodeWordOf } from '../../base/node-word.ts';
import { factsOf } from '../facts/facts.ts';
import { occasionOf } from '../generate/phase-table.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { type FaultKind, hasCondition } from '../interfaces/fault-kind.ts';
import { systemGoals } from '../interfaces/observer.ts';
import { type Goal, hasCounted, whyNotCounted } from '../interfaces/result.ts';
import { asWorkload, type Runnable } from '../interfaces/runnable.ts';
import type { Workload } from '../interfaces/workload.ts';
import { derivedGoals, goalsOfKind, requiredKinds } from '../interfaces/workload-goals.ts';
import { faultKindsOf, mustWrite } from '../nemesis/faults.ts';
import type { Plan } from '../plan/plan.ts';
import { operationOf } from '../plan/plan-fault.ts';
import type { Recording } from '../recording/recording.ts';
import { answersGoal } from './answers.ts';
import { assertionGoals } from './assertions.ts';
import { hasMetNothing } from './fault-notes.ts';
import { errorsIn } from './workload-mistakes.ts';

/** The goals about faults begin with it. */
export const FAULT_GOAL = 'fault ';
/** Each of these faults tests another situation. So no other fault of its kind, and no other run, makes up for one. */
export const BOUND_FAULTS_GOAL = 'each fault that waits for an operation struck';

/** Stored results identify the goal by this name. */
export const operationGoal = (f: string): string => `operation ${f} succeeded`;

export function goalsOf(
  workload: Runnable,
  recording: Recording,
  evidence: Evidence,
): readonly Goal[] {
  const { plan } = evidence;
  const goals: Goal[] = [];
  for (const f of requiredKinds(workload, plan)) {
    const own = recording.history.filter((entry) => entry.f === f);
    const count = own.filter(({ type }) => type === 'ok').length;
    const goal = { name: operationGoal(f), isOwed: plan.clients.length > 0, count };
    const detail = count === 0 ? errorsIn(own) : '';
    goals.push(detail === '' ? goal : { ...goal, detail });
  }
  if (workload.kind === undefined) {
    goals.push(...unansweredFinals(workload, evidence));
    const answers = answersGoal(workload, evidence);
    // Otherwise it would look like a goal that many runs must reach together.
    if (answers.isOwed) goals.push(answers);
  }
  goals.push(...faultGoals(workload, recording, evidence));
  goals.push(...boundFaults(plan, recording), ...workAtStake(plan, recording));
  if (plan.owesFailover === true) goals.push(...leaderChanged(evidence));
  if (plan.visitsOldLeaders === true) {
    const { length: count } = factsOf(evidence).notes('old-leader');
    goals.push({ name: 'a request went to the old leader after a failover', isOwed: false, count });
  }
  goals.push(...derivedGoals(workload, evidence), ...assertionGoals(workload, evidence));
  for (const goal of systemGoals(workload.system)) {
    const count = goal.countIn(evidence);
    if (count !== undefined) goals.push({ name: goal.name, isOwed: false, count });
  }
  for (const { name, countIn } of goalsOfKind(workload, 'sometimes')) {
    goals.push({ name, isOwed: false, count: countIn(recording.history) });
  }
  return goals;
}

function faultGoals(workload: Runnable, { faults }: Recording, evidence: Evidence): Goal[] {
  const { plan } = evidence;
  const kinds = faultKindsOf(workload.system);
  const counted = faults.filter(hasCounted).map(({ kind }) => kind);
  const usedServices = new Set(counted.map((name) => kinds.get(name)?.service));
  const leftOut = factsOf(evidence).notes('left-out');
  const planned = plan.faults.filter(
    ({ id, start }) => start.insteadOf === undefined || faults.some((one) => one.id === id),
  );
  return [...new Set(planned.map(({ kind }) => kind))].map((name) => {
    const goal = `${FAULT_GOAL}${name} verified and met operations`;
    const count = counted.filter((one) => one === name).length;
    if (count > 0) return { name: goal, isOwed: true, count };
    const missed = faults.find((record) => record.kind === name && hasMetNothing(record));
    const why = missed
      ? whyNotCounted(missed)
      : leftOut.find(({ value }) => value.kind === name)?.value.why;
    const kind = kinds.get(name);
    const isServiceUsed = usedServices.has(kind?.service);
    const miss = { kind, wasIdle: why !== undefined, isServiceUsed };
    const isOwed = mustCount(miss, workload, plan);
    const verified = faults.find((one) => one.kind === name && one.verified !== undefined);
    const detail = why ?? (verified && whyNotCounted(verified));
    return { name: goal, isOwed, count, ...(detail !== undefined && { detail }) };
  });
}

/** A planned kind of fault that has never counted as tested. */
interface Miss {
  /** Undefined if the system no longer has the kind that a stored plan names. */
  readonly kind: FaultKind | undefined;
  /** The run showed that the fault had nothing to affect, such as a link without traffic or a disk without writes. */
  readonly wasIdle: boolean;
  /** Another fault of the same service has counted, so the nodes do use that service. */
  readonly isServiceUsed: boolean;
}

/**
 * True if the miss makes the run `not-exercised`. That is the rule, unless a correct system may lack what the fault affects.
 * `judgeNamedFaults` also requires the faults that the user has named on the command line.
 */
function mustCount(miss: Miss, workload: Runnable, plan: Plan): boolean {
  const { system } = workload;
  const script = asWorkload(workload)?.script;
  const { kind, wasIdle, isServiceUsed } = miss;
  if (kind === undefined) return true;
  const { family, service } = kind;
  const affectsLinksOfNodes = hasCondition(kind, 'traffic') && service === undefined;
  const isOfUnusedService =
    service !== undefined && system.uses?.[service] !== undefined && !isServiceUsed;

  // A script asks for each of its faults. Only its nodes may still have no traffic between them.
  if (script !== undefined && !affectsLinksOfNodes) return true;
  // A correct system may have no TCP connection to break.
  if (family === 'connection') return false;
  // If no fault of a service in `uses` has counted, the nodes probably never connected to that service.
  if (isOfUnusedService) return true;
  // These faults are extras, which a short run does not even plan.
  if (occasionOf(kind) === 'phases') return false;
  if (!wasIdle) return true;

  // Nodes need not talk to each other, a service need not write, and nodes need not keep files unless the system describes its disk.
  const mayHaveNoFiles = family === 'disk' && !mustWrite(plan, system);
  const mayBeIdle = affectsLinksOfNodes || service !== undefined || mayHaveNoFiles;
  return !mayBeIdle;
}

function boundFaults(plan: Plan, { faults }: Recording): readonly Goal[] {
  const bound = plan.faults.filter((fault) => operationOf(fault) !== undefined);
  if (bound.length === 0) return [];
  const missed = bound.flatMap((fault) => {
    const { id, kind } = fault;
    const during = operationOf(fault);
    if (!plan.clients.some(({ ops }) => ops.some((op) => op.id === during)))
      return `${id} (${kind}) waits for "${during}", which is not an operation of the plan`;
    const record = faults.find((one) => one.id === id);
    if (record === undefined) return `${id} (${kind}) never began`;
    const why = whyNotCounted(record);
    return why === undefined ? [] : `${id} (${kind}) did not count: ${why}`;
  });
  const goal = { name: BOUND_FAULTS_GOAL, isOwed: true };
  if (missed.length === 0) return [{ ...goal, count: bound.length }];
  return [{ ...goal, count: 0, detail: missed.join(', ') }];
}

/** A fault that ends before any operation has succeeded can lose nothing and split nothing. Counts the other faults. */
export function workAtStake(plan: Plan, { history, faults }: Recording): readonly Goal[] {
  const first = history.find(({ type, process }) => type === 'ok' && process !== 'nemesis');
  const verified = faults.filter(hasCounted);
  // Other goals report a run without a success or without a fault.
  if (plan.clients.length === 0 || first === undefined || verified.length === 0) return [];
  const count = verified.filter(
    ({ healRequested = Infinity }) => first.time < healRequested,
  ).length;
  const goal = { name: 'an operation succeeded before or during a fault', isOwed: true, count };
  const detail = 'the first one succeeded after the last fault. Raise --time-limit';
  return [count > 0 ? goal : { ...goal, detail }];
}

/** Counts the nodes that led after the first one. Empty if no node ever led, or no fault ran. */
function leaderChanged(evidence: Evidence): readonly Goal[] {
  const { plan, faults = [] } = evidence;
  const leaders = new Set<number>(faults.flatMap(({ newLeader }) => newLeader ?? []));
  for (const { value } of factsOf(evidence).notes('modes')) {
    for (const [node, mode] of Object.entries(value)) {
      if (mode === 'leader') leaders.add(Number(node));
    }
  }
  if (leaders.size === 0 || faults.length === 0) return [];
  // Several groups have several leaders from the start.
  const claims = factsOf(evidence)
    .notes('role')
    .flatMap(({ value: { node, leads = [] } }) => leads.map((group) => ({ node, group })));
  const distinct = (texts: readonly string[]): number => new Set(texts).size;
  const count =
    claims.length === 0
      ? leaders.size - 1
      : distinct(claims.map(({ node, group }) => `${node} ${group}`)) -
        distinct(claims.map(({ group }) => group));
  const goal: Goal = { name: 'the leader changed', isOwed: true, count };
  if (goal.count > 0) return [goal];
  const longestNs = Math.max(
    ...faults.map(({ applied = 0, healed = applied }) => healed - applied),
  );
  const seconds = Math.ceil(longestNs / 1e9);
  const help = plan.faults.some(({ end }) => end.on === 'failover')
    ? `use --failover-time ${2 * seconds}s or more`
    : 'raise --fault-length, or leave it and --nemesis-interval out';
  const detail =
    `${nodeWordOf(plan)} ${[...leaders].join()} stayed the leader under faults of up to ${seconds} s. ` +
    `If a failover takes longer, ${help}. If the leader is fixed, use --failover-time never`;
  return [{ ...goal, detail }];
}

/** Where nodes may refuse a final operation, at least one has to answer it. */
function unansweredFinals({ final }: Workload, { plan, history }: Evidence): readonly Goal[] {
  if (final.kind === 'every-node') return [];
  return final.operations(plan.workloadParams).flatMap(({ id, f, key }) => {
    const own = history.filter(({ op }) => op?.startsWith(`${id}@`));
    if (own.length === 0 || own.some(({ type }) => type === 'ok')) return [];
    const name = `a node answered the final ${f}${key === undefined ? '' : ` of ${key}`}`;
    return { name, isOwed: true, count: 0, detail: errorsIn(own) };
  });
}

/** The goals that a portfolio of these workloads must reach at least once. */
export function goalNames(workloads: Iterable<Runnable>): readonly string[] {
  const all = [...workloads];
  const ofSystems = all.flatMap(({ system }) => systemGoals(system).map(({ name }) => name));
  const ofWorkloads = all.flatMap((one) => goalsOfKind(one, 'sometimes').map(({ name }) => name));
  return [...new Set([...ofSystems, ...ofWorkloads])];
}
