/** Reports the nodes and calls that were stuck while no fault was open. run/progress.ts has noted them during the run. */

import { counted } from '../../base/counted.ts';
import {
  type Checker,
  Findings,
  formatTime,
  type HistoryEntry,
} from '../../checker/doors/results.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf, type Stuck } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { faultName } from './losses.ts';
import { errorsIn } from './workload-mistakes.ts';

/** The first call without an answer may begin a moment before the fault that hits it. */
const IN_FLIGHT_NS = 0.1e9;

export const nodeProgress: Checker<Evidence> = {
  name: 'node-progress',
  promise: 'each node answers, and each call ends, while no fault is open',
  property: 'Unavailable',
  layer: 'progress',
  check(evidence) {
    const { cluster, knobs } = evidence.plan;
    if (knobs.progressMs === undefined) return [];
    const findings = new Findings();
    findings.looked = cluster.nodes;
    for (const { value, time } of factsOf(evidence).notes('stuck')) {
      findings.add({
        kind: value.what === 'node' ? 'stuck-node' : 'stuck-call',
        message: describe(value, time, evidence),
        entries: [value.first],
        time,
        nodes: [value.node],
      });
    }
    const good = `no node and no call was stuck for ${knobs.progressMs / 1000} s`;
    return [findings.result('node-progress', 'nodes', good)];
  },
};

function describe({ what, node, first, calls }: Stuck, time: number, evidence: Evidence): string {
  const { history, plan } = evidence;
  const invoke = history[first] as HistoryEntry;
  const before = factsOf(evidence).timeline.faults.filter(
    ({ requested }) => requested <= invoke.time + IN_FLIGHT_NS,
  );
  const fault =
    before.findLast(({ nodes }) => nodes.length === 0 || nodes.includes(node)) ?? before.at(-1);
  const hitNs = Math.max(invoke.time, fault?.applied ?? 0);
  const cause = (timeNs: number): string =>
    fault
      ? `${timeNs < hitNs ? 'just before' : 'after'} ${faultName(fault)} (at ${formatTime(fault.applied)})`
      : 'before any fault';
  const calmNs = time - (plan.knobs.progressMs ?? 0) * 1e6;
  const calm = `although no fault was open after ${formatTime(calmNs)}`;
  if (what === 'call') {
    const more = calls > 1 ? `, like ${counted(calls - 1, 'other call')}` : '';
    return (
      `a call of ${invoke.f} to node ${node} began at ${formatTime(invoke.time)}, ${cause(invoke.time)}, and had not ended at ${formatTime(time)}${more}, ${calm}. ` +
      `If it may wait for ever, add mayHang: ['${invoke.f}'] to the workload`
    );
  }
  const ends = history.filter(
    (one) =>
      one.node !== undefined && one.time > calmNs && one.time <= time && one.type !== 'invoke',
  );
  const others = [...new Set(ends.map((one) => one.node))]
    .filter((other) => other !== node && !ends.some((one) => one.node === other && isAnswered(one)))
    .sort();
  const errors = errorsIn(
    history.slice(first).filter((one) => one.node === node && one.time <= time),
  );
  return (
    `node ${node} stopped answering at ${formatTime(hitNs)}, ${cause(hitNs)}, and none of ${counted(calls, 'call')} until ${formatTime(time)} succeeded or was refused, ${calm} (${errors}). ` +
    (others.length === 0
      ? ''
      : `${others.length === 1 ? 'Node' : 'Nodes'} ${others.join(', ')} gave no answers either. `) +
    "If a node may stay unavailable, add progressMs: 'never' to the workload"
  );
}
