/**
 * Upgrades the events and the journal of a stored run. Up to 0.1.0 they had only a sentence for why a role or a connection ended.
 * The tables here translate those sentences to codes, so they never change: a new cause needs no row.
 */
import type { Disconnection, DisconnectionCause } from '../../../base/disconnection.ts';
import { textField } from '../../../checker/report.ts';
import type { SessionRecord, TimedEvent } from '../../../harness/interfaces/evidence.ts';
import type { SystemRecords } from '../../../harness/interfaces/traits.ts';
import type { RoleEndCause, RoleEndCode } from '../../../wire/protocol-event.ts';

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

export function upgradeRecords({ events, sessions }: SystemRecords): SystemRecords {
  return {
    events: new Map([...events].map(([node, own]) => [node, own.map(upgradeEvent)])),
    ...(sessions && { sessions: sessions.map(upgradeSessionRecord) }),
  };
}

type StoredRecord = SessionRecord & Partial<Disconnection>;

function upgradeEvent(event: TimedEvent): TimedEvent {
  if (event.act !== 'RoleEnded' || event.cause !== undefined) return event;
  return { ...event, cause: causeOfRoleEnd(textField(event.args, 'reason') ?? '') };
}

function causeOfRoleEnd(reason: string): RoleEndCause {
  for (const [pattern, code] of releasedReasons) {
    const [match, silentMs] = pattern.exec(reason) ?? [];
    if (match === undefined) continue;
    return silentMs === undefined ? { code } : { code, silentMs: Number(silentMs) };
  }
  return { code: 'unknown' };
}

function upgradeSessionRecord(record: StoredRecord): StoredRecord {
  if (record.type !== 'disconnected' || record.cause !== undefined) return record;
  return { ...record, cause: causeOfDisconnection(record) };
}

function causeOfDisconnection({ complaint, leftBecause }: StoredRecord): DisconnectionCause {
  if (complaint !== undefined) return 'protocol-broken';
  return leftBecause === 'is silent' ? 'server-silent' : 'unknown';
}
