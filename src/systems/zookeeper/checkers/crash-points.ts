/** Judges the starts that the simulation has tried on what a loss of power would leave between two changes of a server's files. */

import { LogMessage } from '../../../base/log-message.ts';
import type { ProtocolState } from '../../../base/protocol-event.ts';
import { formatHex } from '../../../base/zxid.ts';
import { formatTime } from '../../../checker/report.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { CrashPoint } from '../../../harness/world/crash-point.ts';
import { hexOf } from '../contract/hex.ts';
import type { TimedEvent } from '../facts/evidence.ts';
import { defineChecker } from './define.ts';
import { COMPLAINTS_OF_DAMAGE } from './undamaged-files.ts';

export const crashPoints = defineChecker(
  {
    name: 'crash-points',
    promise:
      'after a loss of power between two changes of its files, a server starts with all that was committed: in simulation',
    layer: 'trial',
    needs: [SIMULATION],
    items: 'trial starts',
    good: 'Each had all that was committed',
  },
  ({ crashPoints: points = [], events }, findings) => {
    if (points.length === 0) return;
    const owed = new Map([...events].map(([node, own]) => [node, owedTransactions(own)]));
    for (const point of points) {
      const { node, time, change } = point;
      findings.looked++;
      const problem = problemOf(point, owed.get(node)?.findLast((one) => one.time < time)?.zxid);
      if (problem === undefined) continue;
      findings.add({
        kind: 'crash-point',
        message: `started on a copy of its disk as of ${formatTime(time)}, server ${node} ${problem}`,
        story: [`The copy holds what a loss of power would have left just after ${change}.`],
        entries: [],
        time,
        nodes: [node],
      });
    }
  },
);

function problemOf({ exit, warnings, state }: CrashPoint, owed = 0n): string | undefined {
  if (exit !== undefined) return `gave up: ${exit}`;
  const complaint = warnings.find((warning) => COMPLAINTS_OF_DAMAGE.includes(warning));
  if (complaint === LogMessage.digestDiffers)
    return 'built another tree from its log than the one that the digest in the log describes';
  if (complaint !== undefined) return `warned "${complaint}"`;
  if (state === undefined) return 'never finished its recovery';
  const { lastLogged } = state as ProtocolState;
  if ((hexOf(lastLogged) ?? 0n) >= owed) return undefined;
  return `had nothing after ${lastLogged}, although it had flushed the committed transaction ${formatHex(owed)}`;
}

interface Owed {
  readonly time: number;
  readonly zxid: bigint;
}

/** The transactions that a server has reported both as flushed and as committed. No leader may take them from it. */
function owedTransactions(events: readonly TimedEvent[]): Owed[] {
  const flushed = new Set<string>();
  const committed = new Set<string>();
  const owed: Owed[] = [];
  for (const event of events) {
    const { act, time = 0 } = event;
    if (act === 'SyncReceived') flushed.clear();
    if (act !== 'TxnFlushed' && act !== 'CommitReceived' && act !== 'ProposalCommitted') continue;
    const { zxid } = event.args;
    (act === 'TxnFlushed' ? flushed : committed).add(zxid);
    const isCommitted = committed.has(zxid) || event.post.role === 'standalone';
    if (flushed.has(zxid) && isCommitted) owed.push({ time, zxid: hexOf(zxid) ?? 0n });
  }
  return owed;
}
