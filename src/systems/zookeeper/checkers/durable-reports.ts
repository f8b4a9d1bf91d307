/** Compares what servers report as durable with what a loss of power at that moment would have left on their disks. */

import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { hexOf } from '../contract/hex.ts';
import type { DurableState } from '../facts/durable-state.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { rolesIn } from '../facts/terms.ts';
import { defineChecker } from './define.ts';

export const durableReports = defineChecker<ServerEvidence>(
  {
    name: 'durable-reports',
    promise: 'what a server reports as durable survives a loss of power: read from simulated disks',
    layer: 'disk',
    // Another harness does not say whether it simulates. Its events may have durable states too.
    needs: [{ ...SIMULATION, isMetBy: ({ isSimulated }) => isSimulated !== false }],
    items: 'reports',
    good: 'Everything that a server reported as durable was on its disk',
  },
  ({ events }, findings) => {
    for (const role of [...events.values()].flatMap(rolesIn)) {
      const synced = role.find((event) => event.act === 'SyncReceived')?.args.zxid;
      for (const event of role) {
        const { durable, node, time = 0 } = event;
        if (durable === undefined) continue;
        findings.looked++;
        const missing = missingIn(event, durable, synced);
        if (missing === undefined) continue;
        findings.add({
          kind: 'reported-before-durable',
          ...inClauses(
            `server ${node} ${missing.did} at ${formatTime(time)}`,
            `, before ${missing.reported} was on its disk`,
            `: a loss of power would have left ${missing.left}`,
          ),
          entries: [],
          time,
          nodes: [node],
        });
      }
    }
  },
);

interface Missing {
  /** Continues `server 1 …`. */
  readonly did: string;
  readonly reported: string;
  readonly left: string;
}

function missingIn(
  event: ProtocolEvent,
  durable: DurableState,
  synced: string | undefined,
): Missing | undefined {
  switch (event.act) {
    case 'TxnFlushed':
      return missingTxn('treated its log as flushed', event.args.zxid, durable);
    case 'Recovered':
    case 'Retained':
      return missingTxn('began an election', event.args.lastZxid, durable);
    case 'AcceptedEpochSaved':
      return missingEpoch('accepted', event.args.epoch, durable.acceptedEpoch);
    case 'CurrentEpochSaved':
      // With the new epoch this server wins elections. So it must have the history that belongs to it.
      return (
        missingEpoch('current', event.args.epoch, durable.currentEpoch) ??
        (synced === undefined
          ? undefined
          : missingTxn(`saved current epoch ${event.args.epoch}`, synced, durable))
      );
    default:
      return undefined;
  }
}

function missingTxn(did: string, zxid: string, durable: DurableState): Missing | undefined {
  const last = hexOf(durable.lastZxid) ?? -1n;
  if (last >= (hexOf(zxid) ?? 0n)) return undefined;
  // Without any transaction or snapshot it is −1.
  const hasNone = last < 0n || last === 0xffffffffffffffffn;
  const left = hasNone ? 'neither a log nor a snapshot' : `nothing after ${durable.lastZxid}`;
  return { did, reported: `transaction ${zxid}`, left };
}

function missingEpoch(name: string, epoch: number, left: number): Missing | undefined {
  if (left >= epoch) return undefined;
  const did = `treated its ${name} epoch ${epoch} as saved`;
  return { did, reported: 'it', left: `${name} epoch ${left}` };
}
