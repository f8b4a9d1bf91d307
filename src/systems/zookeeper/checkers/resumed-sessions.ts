/**
 * A resumed session sees the outcome of all its earlier writes. A write that lost its connection either never takes effect, or
 * every answer on a later connection includes it. The log gives the zxid of the write, and the zxid in an answer says how much its
 * server had applied.
 *
 * Apache ZooKeeper does not promise this.
 */
import { Findings } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { JournalRecord, LoggedWrite, SuspectLog } from '../contract/journal/journal.ts';
import { hex } from '../contract/journal/sessions.ts';
import type { Evidence } from '../facts/evidence.ts';

/** Whether all servers of the run make the promise. Those of older releases report no `lastDecided`. */
export function promisesResumedSessions({ plan, events }: Evidence): boolean {
  if ((plan.system ?? 'umpire') !== 'umpire') return false;
  return [...events.values()].some((sequence) =>
    sequence.some(({ act, args }) => act === 'SessionRevalidated' && 'lastDecided' in args),
  );
}

interface Connection {
  readonly node: number | undefined;
  session: string;
  /** The newest write that took effect, of those that the session sent on earlier connections. */
  owed?: LoggedWrite | undefined;
}

export function checkResumedSessions(
  journal: readonly JournalRecord[],
  log: SuspectLog,
): CheckResult {
  const findings = new Findings();
  const writes = new Map(
    log.txns.filter(hasEffect).map((txn) => [`${txn.session} ${txn.xid}`, txn]),
  );
  const connections = new Map<string, Connection>();
  /** By session: the last write that it has sent and that took effect, unless it was answered. */
  const unanswered = new Map<string, LoggedWrite>();
  for (const record of journal) {
    const { client, type } = record;
    if (type === 'connecting') connections.set(client, { node: record.node, session: '' });
    const connection = connections.get(client);
    if (connection === undefined) continue;
    const { session } = connection;
    if (type === 'connected') {
      connection.session = record.session;
      connection.owed = unanswered.get(record.session);
    } else if (type === 'request') {
      const write = writes.get(`${session} ${record.xid}`);
      if (write !== undefined) unanswered.set(session, write);
    } else if (type === 'reply') {
      if (unanswered.get(session)?.xid === record.xid) unanswered.delete(session);
      judgeFirstReply(findings, connection, record);
    }
  }
  return findings.result(
    'resumed-sessions',
    'connections after a write without an answer',
    'Each resumed session saw its earlier writes',
  );
}

/** Later replies of the connection have no smaller zxid: `zookeeper-order` checks that. */
function judgeFirstReply(
  findings: Findings,
  connection: Connection,
  { client, time, zxid }: Extract<JournalRecord, { readonly type: 'reply' }>,
): void {
  const { owed, node, session } = connection;
  // The server sends 0 or -1 if it does not report a zxid.
  if (owed === undefined || zxid <= 0) return;
  connection.owed = undefined;
  findings.looked++;
  if (zxid >= owed.zxid) return;
  findings.add({
    kind: 'resumed-before-own-write',
    message:
      `server ${node ?? '?'} answered the resumed session ${session} of client ${client} at zxid ${hex(zxid)}, ` +
      `but its ${owed.op} from an earlier connection (request ${owed.xid}) took effect at zxid ${hex(owed.zxid)}`,
    entries: [],
    time,
    zxid: hex(owed.zxid),
    ...(node === undefined ? {} : { nodes: [node] }),
  });
}

/** The close of a session is accepted from any server, also from one that the client has left. */
function hasEffect({ isCertain, xid, op }: LoggedWrite): boolean {
  return isCertain && xid > 0 && op !== 'error' && op !== 'closeSession';
}
