/**
 * The codes that say why a role or a connection ended. Earlier releases stored only a sentence. The tables here translate the
 * sentences of those releases, so they never change: a new cause needs no row.
 */
import type { Disconnection, DisconnectionCause } from '../../../base/disconnection.ts';
import type { ProtocolEvent, RoleEndCause, RoleEndCode } from '../../../base/protocol-event.ts';

/** The first row that matches decides. A number in parentheses is `silentMs`. */
const releasedReasons: readonly (readonly [RegExp, RoleEndCode])[] = [
  [/^the connection to leader/, 'connection-lost'],
  [/^TRUNC to/, 'truncation-failed'],
  [/does not (?:parse|follow|end with)| came |matches no proposal|was agreed$/, 'protocol-broken'],
  [/was silent for (\d+) ms/, 'leader-silent'],
  [/flushed nothing for (\d+) ms|wait for the disk/, 'disk-stalled'],
  [/the queue to it is full/, 'queue-full'],
  [/older than/, 'earlier-epoch'],
  [/has its data again/, 'healed'],
  [/has another role/, 'role-changed'],
  [/another server leads/, 'handed-over'],
  [/not in the configuration|not a member|not a voter/, 'leader-not-member'],
  [/no quorum within/, 'no-quorum'],
  [/not enough synced/, 'quorum-lost'],
  [/has accepted epoch/, 'later-epoch'],
  [/zxid counter/, 'zxids-used-up'],
  [/no epoch is left/, 'epochs-used-up'],
  [/cannot be opened/, 'listen-failed'],
  [/restored/, 'restored'],
];

/** Undefined unless the event is the end of a role, with a known cause. */
export function causeOf(event: ProtocolEvent): RoleEndCause | undefined {
  if (event.act !== 'RoleEnded') return undefined;
  if (event.cause !== undefined) return event.cause;
  for (const [pattern, code] of releasedReasons) {
    const [match, silentMs] = pattern.exec(event.args.reason) ?? [];
    if (match === undefined) continue;
    return silentMs === undefined ? { code } : { code, silentMs: Number(silentMs) };
  }
  return undefined;
}

/** The leader stepped down because its epoch has no more zxids. */
export const isEpochUsedUp = (event: ProtocolEvent): boolean =>
  causeOf(event)?.code === 'zxids-used-up';

/** Of the causes in an earlier journal, only those that checkers ask for are known. */
export function causeOfDisconnection(end: Disconnection): DisconnectionCause | undefined {
  if (end.cause !== undefined) return end.cause;
  if (end.complaint !== undefined) return 'protocol-broken';
  return end.leftBecause === 'is silent' ? 'server-silent' : undefined;
}
