/**
 * Reports the nodes, operations and calls that were stuck while no fault was open. run/progress.ts has noted them during the run.
 * Without such a note, a pass still needs answers after the last heal.
 */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import type { Checker } from '../../checker/checker.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses, type Wording } from '../../checker/wording.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf, type Stuck } from '../facts/facts.ts';
import { MIN_CALLS, NodeAnswers, type Track } from '../facts/node-answers.ts';
import { speaksHttp } from '../interfaces/client-driver.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import type { Workload } from '../interfaces/workload.ts';
import { requiredKinds } from '../interfaces/workload-goals.ts';
import { faultKindsOf, leavesAlive } from '../nemesis/faults.ts';
import { errorsIn } from './workload-mistakes.ts';

/** A pass mentions a node that has refused so many calls in a row. */
const NOTED_REFUSALS = 10;

function ifRefusal({ system }: Workload): string {
  const option = speaksHttp(system) ? "the request's `outcome`" : '`isRefusal`';
  return `If the node rejects it by design, accept that error in ${option}, or give the system \`role\``;
}

interface Run {
  readonly workload: Workload;
  readonly evidence: Evidence;
}

export const nodeProgress: Checker<Run> = {
  name: 'node-progress',
  promise:
    'while no fault is active, and after a failover, each node responds, still serves its operations, and completes each call',
  property: 'Unavailable',
  layer: 'progress',
  check(run): readonly CheckResult[] {
    const { evidence } = run;
    const { knobs } = evidence.plan;
    if (knobs.progressMs === undefined) return [];
    const findings = new Findings();
    const answers = answersOf(run);
    findings.looked = answers.tracks.filter(({ f }) => f === undefined).length;
    for (const { value, time } of factsOf(evidence).notes('stuck')) {
      findings.add({
        kind: `stuck-${value.what}`,
        ...describe(value, time, run),
        entries: [value.first],
        time,
        nodes: [value.node],
      });
    }
    const good = `each node with clients responded after the last heal, and nothing was stuck for ${knobs.progressMs / 1000} s`;
    const result = findings.result('node-progress', 'nodes', good);
    // A plan that was shrunk may have no calls.
    if (result.verdict === 'not-exercised') return [];
    const summary = result.verdict === 'pass' ? whatWasNotSeen(run, answers) : undefined;
    return [summary === undefined ? result : { ...result, verdict: 'not-exercised', summary }];
  },
};

const answersOf = ({ workload, evidence }: Run): NodeAnswers =>
  new NodeAnswers(workload, evidence.plan).follow(evidence.history);

const errorsOf = ({ unanswered }: Track): string =>
  errorsIn(unanswered.map(({ completion }) => completion));

/** Returns the first answer that a pass needs and the history lacks. */
function whatWasNotSeen({ workload, evidence }: Run, answers: NodeAnswers): string | undefined {
  const { history, plan, faults = [] } = evidence;
  const recoveryNs = factsOf(evidence).startOf('recovery');
  if (recoveryNs === undefined) return undefined;
  const healedNs = Math.max(0, ...faults.map(({ healed = 0 }) => healed));
  const when = faults.length === 0 ? 'at the end' : 'after the last heal';
  for (const track of answers.tracks) {
    const { node, f, answeredNs, unanswered } = track;
    const failed = unanswered.filter(({ invoke }) => invoke.time >= healedNs);
    if (answeredNs >= recoveryNs) continue;
    const none = `node ${node} responded to none of ${counted(failed.length, 'call')}`;
    if (f !== undefined) {
      if (failed.length >= MIN_CALLS && !answers.isOfReplica(track))
        return `${none} of ${f} ${when} (${errorsOf(track)}). ${ifRefusal(workload)}`;
    } else if (failed.length >= (answeredNs < healedNs ? 1 : MIN_CALLS)) {
      const advice = answers.isOfReplica(track) ? '. If it is a replica, add a read' : '';
      return `${none} ${when} (${errorsOf(track)})${advice}`;
    } else if (answeredNs < healedNs) return `the clients of node ${node} had no calls ${when}`;
  }
  for (const f of requiredKinds(workload, plan)) {
    const ends = history.filter((one) => one.f === f && one.type !== 'invoke');
    const late = ends.filter(({ time }) => time >= recoveryNs);
    const isOk = ({ type }: HistoryEntry): boolean => type === 'ok';
    // A goal reports an operation that has never succeeded.
    if (late.length < MIN_CALLS || late.some(isOk) || !ends.some(isOk)) continue;
    return (
      `none of ${counted(late.length, 'call')} of ${f} succeeded ${when} (${errorsIn(late)}). ` +
      "If it may be refused permanently, add progressMs: 'never' to the workload"
    );
  }
  return undefined;
}

/** For a pass: the nodes and the writes of which it says nothing. */
export function unservedNotes(run: Run): string[] {
  const { plan } = run.evidence;
  if (plan.knobs.progressMs === undefined) return [];
  const { system } = run.workload;
  const answers = answersOf(run);
  const rejected = answers.tracks.filter(
    (track) => track.f !== undefined && track.answeredNs < 0 && answers.isOfReplica(track),
  );
  const called = new Set(run.evidence.history.map(({ node }) => node));
  const idle = nodesTaking('clients', system, plan.cluster.nodes).filter((one) => !called.has(one));
  return [
    ...rejected.map((track) => `node ${track.node} never served ${track.f} (${errorsOf(track)})`),
    ...answers.refusing
      .filter(({ refused }) => refused.length >= NOTED_REFUSALS && speaksHttp(system))
      .map(
        ({ node, f, refused }) =>
          `node ${node} refused its last ${refused.length} calls of ${f}, which other nodes served`,
      ),
    ...unjudgedFailover(run),
    ...(idle.length === 0 ? [] : [`no client called node ${idle.join(', ')}: raise --concurrency`]),
  ];
}

/** A scripted fault keeps its length, so it may end before the other nodes have answered or used up their time. */
function unjudgedFailover({ workload, evidence }: Run): string[] {
  const { plan, history, faults = [] } = evidence;
  const { failoverProgressMs } = plan.knobs;
  if (failoverProgressMs === undefined) return [];
  for (const { id, kind, nodes, applied = 0, healed = 0 } of faults) {
    const isScripted = plan.faults.some((one) => one.id === id && one.start.on === 'script');
    if (!isScripted || nodes.length !== 1 || !leavesAlive(faultKindsOf(workload.system).get(kind)))
      continue;
    const answers = new NodeAnswers(workload, plan).follow(
      history.filter(({ time }) => time < healed),
    );
    if (answers.successorOf(nodes[0] as number, applied) === undefined) continue;
    const silent = [...answers.tracks, ...answers.silentKeys].find(
      (one) =>
        one.node !== nodes[0] && one.unanswered.length >= MIN_CALLS && answers.isRequired(one),
    );
    if (silent !== undefined)
      return [
        `${kind} of node ${nodes} ended while calls to node ${silent.node} still failed after the failover. To check that, let the fault last longer than \`failoverProgressMs\` (${failoverProgressMs})`,
      ];
  }
  return [];
}

function describe(stuck: Stuck, time: number, { workload, evidence }: Run): Wording {
  const { what, node, first, calls, failover } = stuck;
  const { history, plan, faults = [] } = evidence;
  const invoke = required(history[first], 'the first call of a stuck node');
  const calmNs = time - required(plan.knobs.progressMs, 'the limit of progress') * 1e6;
  const calm = `although no fault was active after ${formatTime(calmNs)}`;
  if (what === 'call') {
    const more = calls > 1 ? `, like ${counted(calls - 1, 'other call')}` : '';
    return inClauses(
      `a call of ${invoke.f} to node ${node} began at ${formatTime(invoke.time)} and never returned`,
      `: it was still pending at ${formatTime(time)}${more}, ${calm}`,
      `. If this call is allowed to hang, add mayHang: ['${invoke.f}'] to the workload`,
    );
  }
  const isOwn = (one: HistoryEntry): boolean =>
    one.node === node &&
    (what === 'node' || one.f === invoke.f) &&
    (what !== 'key' || one.key === invoke.key);
  const served = what === 'key' ? `${invoke.f} of the key ${invoke.key}` : invoke.f;
  const errors = errorsIn(history.slice(first).filter((one) => isOwn(one) && one.time <= time));
  const since = `at ${formatTime(invoke.time)}`;
  if (what === 'refusals') {
    return inClauses(
      `node ${node} has refused every ${served} since ${formatTime(invoke.time)}, which other nodes still serve`,
      `: it refused ${counted(calls, 'call')} until ${formatTime(time)}, also from clients that succeed on other nodes, ${calm} (${errors})`,
      '. If only a leader serves it, give the system `role`',
    );
  }
  if (failover !== undefined) {
    const fault = faults.find(({ id }) => id === failover.fault);
    const { kind, nodes } = required(fault, 'the fault of a failover');
    return inClauses(
      `node ${node} stopped ${what === 'node' ? 'responding' : `serving ${served}`} ${since}`,
      `, although node ${failover.leader} had taken over during ${kind} of node ${nodes}`,
      `: none of ${counted(calls, 'call')} until ${formatTime(time)} succeeded or was refused (${errors})`,
      `. If it needs more than ${plan.knobs.failoverProgressMs} ms, raise \`failoverProgressMs\` of the workload, or set it to 'never' if the system may wait for its old leader`,
    );
  }
  const none = `none of ${counted(calls, 'call')} until ${formatTime(time)} succeeded or was refused, ${calm} (${errors})`;
  if (what !== 'node')
    return inClauses(
      `node ${node} stopped serving ${served} ${since}`,
      `: ${none}`,
      `. ${ifRefusal(workload)}`,
    );
  const ends = history.filter(
    (one) =>
      one.node !== undefined && one.time > calmNs && one.time <= time && one.type !== 'invoke',
  );
  const others = [...new Set(ends.map((one) => one.node))]
    .filter((other) => other !== node && !ends.some((one) => one.node === other && isAnswered(one)))
    .sort();
  const hasAnswered = history.some((one) => isOwn(one) && one.time <= time && isAnswered(one));
  return inClauses(
    `node ${node} ${hasAnswered ? `stopped responding ${since}` : 'never responded to a call'}`,
    `: ${none}`,
    others.length === 0
      ? ''
      : `. ${others.length === 1 ? 'Node' : 'Nodes'} ${others.join(', ')} did not respond either`,
    `. If it only needs longer, raise \`progressMs\` of the workload. If it may stay unavailable, give the system kind: (id) => ({ progress: id !== ${node} })`,
  );
}
