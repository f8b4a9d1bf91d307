/** Judges the starts that the simulation has tried on what a loss of power would leave between two changes of a server's files. */
import type { ProtocolState } from '../../../base/protocol-event.ts';
import { formatHex } from '../../../base/zxid.ts';
import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { CrashPoint } from '../../../harness/world/crash-point.ts';
import { hexOf } from '../contract/hex.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { COMPLAINTS_OF_DAMAGE } from './undamaged-files.ts';

export function checkCrashPoints({ crashPoints = [], events }: Evidence): readonly CheckResult[] {
  if (crashPoints.length === 0) return [];
  const findings = new Findings();
  const owed = new Map([...events].map(([node, own]) => [node, owedTransactions(own)]));
  for (const point of crashPoints) {
    const { node, time, change } = point;
    findings.looked++;
    const problem = problemOf(point, owed.get(node)?.findLast((one) => one.time < time)?.zxid);
    if (problem === undefined) continue;
    findings.add({
      kind: 'crash-point',
      message: `if server ${node} lost power at ${formatTime(time)}, just after ${change}, it would ${problem} (tried on a copy of its disk)`,
      entries: [],
      time,
      nodes: [node],
    });
  }
  return [findings.result('crash-points', 'trial starts', 'Each had all that was committed')];
}

function problemOf({ exit, warnings, state }: CrashPoint, owed = 0n): string | undefined {
  if (exit !== undefined) return `not start: ${exit}`;
  const complaint = warnings.find((warning) => COMPLAINTS_OF_DAMAGE.includes(warning));
  if (complaint !== undefined) return `start with the warning "${complaint}"`;
  if (state === undefined) return 'never finish its recovery';
  const { lastLogged } = state as ProtocolState;
  if ((hexOf(lastLogged) ?? 0n) >= owed) return undefined;
  return `have nothing after ${lastLogged}, although it had flushed the committed transaction ${formatHex(owed)}`;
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
