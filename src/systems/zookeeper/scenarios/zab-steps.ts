/** Puts the faults of a behaviour of the ZAB model, and the steps that lead to them, beside the events of the servers. */

import type { ModelFault } from '../../../../spec/schedule/faults.ts';
import { formatTime, serversOf } from '../../../checker/report.ts';
import type { ComparedStep } from '../../../harness/judge/job-result.ts';
import type { FaultRecord } from '../../../harness/result.ts';
import type { FinishedRun } from '../../../harness/runner/context.ts';
import type { TimedEvent } from '../facts/evidence.ts';

export function compareZabSteps(
  faults: readonly ModelFault[],
  { plan, result, recording }: FinishedRun,
): ComparedStep[] {
  const events = [...recording.events.values()].flat() as TimedEvent[];
  return faults.flatMap((fault, index) => {
    const record = result.faults.find(({ id }) => id === plan.faults[index]?.id);
    const lead = leadingStep(fault, record);
    const model = describeFault(fault);
    if (record?.applied === undefined || record.verified === undefined) {
      return [
        ...lead,
        { model, servers: 'the fault was not verified', isFollowed: false, isInjected: true },
      ];
    }
    const { applied, nodes, kind } = record;
    const later = result.faults.map((other) => other.applied ?? 0).filter((at) => at > applied);
    const until = Math.min(...later);
    const reactions = events
      .filter(({ time = 0 }) => applied <= time && time < until)
      .sort((a, b) => (a.time ?? 0) - (b.time ?? 0))
      .flatMap(describeReaction);
    const done = fault.kind === 'cut' ? 'link cut' : `${kind} of ${serversOf(nodes)}`;
    const servers = [`${done} at ${formatTime(applied)}, verified`, ...new Set(reactions)].join(
      '; ',
    );
    const isFollowed = fault.kind === 'cut' || nodes.join() === fault.servers.join();
    return [...lead, { model, servers, isFollowed, isInjected: true }];
  });
}

function leadingStep({ after }: ModelFault, record: FaultRecord | undefined): ComparedStep[] {
  if (after === undefined) return [];
  const { act, server, nth } = after;
  const model = `${act} at server ${server}${nth === 1 ? '' : `, ${nth} times`}`;
  if (record?.triggeredBy === undefined) {
    return [{ model, servers: 'not seen in time; the fault struck without it', isFollowed: false }];
  }
  const servers = `${act} at server ${record.triggeredBy}, at ${formatTime(record.requested)}`;
  return [{ model, servers, isFollowed: true }];
}

function describeFault({ kind, servers }: ModelFault): string {
  return `${kind === 'cut' ? 'cut between' : `${kind} of`} ${serversOf(servers)}`;
}

function describeReaction({ act, args, node }: TimedEvent): string[] {
  if (act === 'LeaderEstablished') return [`server ${node} led epoch ${args.epoch}`];
  return act === 'SyncReceived' ? [`server ${node} got a ${args.mode}`] : [];
}
