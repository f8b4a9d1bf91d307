/**
 * A server answers a session only until it has applied the end of that session. The zxid in an answer says how much the server
 * had applied. So an answer with a later zxid than the end came on a connection that had to be closed.
 */
import { formatHex } from '../../../base/zxid.ts';
import { Findings, quorumOf } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { ServerDisk } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';

export function checkEndedSessions({ disks, sessions = [] }: ServerEvidence): CheckResult {
  const findings = new Findings();
  const ends = committedEnds(disks);
  const sessionOf = new Map<string, string>();
  const nodeOf = new Map<string, number | undefined>();
  for (const record of sessions) {
    const { client, time } = record;
    if (record.type === 'connecting') nodeOf.set(client, record.node);
    if (record.type === 'connected') sessionOf.set(client, record.session);
    if (record.type !== 'reply' || record.reply.error !== undefined) continue;
    const session = sessionOf.get(client) ?? '';
    const end = ends.get(session);
    if (end === undefined) continue;
    findings.looked++;
    if (record.zxid <= Number(end)) continue;
    const node = nodeOf.get(client);
    findings.add({
      kind: 'served-after-end',
      message:
        `server ${node ?? '?'} still answered session ${session} of client ${client} at zxid ${formatHex(BigInt(record.zxid))}, ` +
        `although the session had ended at zxid ${formatHex(end)}`,
      entries: [],
      time,
      ...(node === undefined ? {} : { nodes: [node] }),
    });
  }
  return findings.result(
    'ended-sessions',
    'answers in sessions that ended',
    'No server answered a session that had ended',
  );
}

/** Zxids by session. An end that is not on the disks of a quorum may never have taken effect. */
function committedEnds(disks: ReadonlyMap<number, ServerDisk>): ReadonlyMap<string, bigint> {
  const holders = new Map<bigint, number>();
  const ends = new Map<string, bigint>();
  for (const { log } of disks.values()) {
    for (const { op, session, zxid } of log) {
      if (op !== 'closeSession') continue;
      const count = (holders.get(zxid) ?? 0) + 1;
      holders.set(zxid, count);
      if (count === quorumOf(disks.size)) ends.set(formatHex(session), zxid);
    }
  }
  return ends;
}
