/** Texts for the findings of the contract: requests, replies, clients, servers and times. */

import { type Findings, formatTime } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses, type Wording } from '../../../checker/wording.ts';
import type { Connection } from './journal/call.ts';
import { clientText } from './journal/journal.ts';
import { type Call, hex, type SeenEvent } from './journal/sessions.ts';

export function pathOf(call: Call): string | undefined {
  const { request } = call;
  if (request.op === 'create') return call.path ?? request.path;
  return 'path' in request ? request.path : undefined;
}

/** `setData /r/3` */
export function requestText(call: Call): string {
  const { request } = call;
  if (request.op === 'multi') {
    return `multi of ${request.operations.map(({ op, path }) => `${op} ${path}`).join(', ')}`;
  }
  const path = pathOf(call);
  return path === undefined ? request.op : `${request.op} ${path}`;
}

export { clientText };

export const serverText = (node: number | undefined): string =>
  node === undefined ? 'a server' : `server ${node}`;

/** `server 2 answered setData /r/3 of client 4 wrongly at 12.481 s (zxid 0x200000011): version is 3, should be 4` */
export function wrongAnswer(call: Call, what: string): Wording {
  if (!call.isAnswered) return inClauses(callText(call), `: ${what}`);
  const { client, node } = call.connection;
  const whose = `${requestText(call)} of ${clientText(client)}`;
  const when = `at ${formatTime(call.endTime)} (zxid ${hex(call.zxid)})`;
  return inClauses(`${serverText(node)} answered ${whose} wrongly ${when}`, `: ${what}`);
}

/** `server 2 sent client 4 the event nodeDeleted /lock/a at 12.481 s, for which it had set no watch` */
export function wrongEvent({ connection, event, path, time }: SeenEvent, what: string): Wording {
  const { client, node } = connection;
  const sent = `sent ${clientText(client)} the event ${event} ${path} at ${formatTime(time)}`;
  return inClauses(`${serverText(node)} ${sent}`, `, ${what}`);
}

/** `server 2 did not send client 4 the event nodeDeleted /lock/a` */
export function missedEvent({ client, node }: Connection, event: string): string {
  return `${serverText(node)} did not send ${clientText(client)} the event ${event}`;
}

/** `setData /r/3 by client 4 (answered zxid 0x200000011 by server 2 at 12.481 s)` */
export function callText(call: Call): string {
  const { client, node } = call.connection;
  const where = node === undefined ? '' : `by server ${node} `;
  const answer = call.isAnswered
    ? `answered zxid ${hex(call.zxid)} ${where}at ${formatTime(call.endTime)}`
    : `sent ${where}at ${formatTime(call.startTime)}, never answered`;
  return `${requestText(call)} by ${clientText(client)} (${answer})`;
}

/** `nodeDeleted /lock/a (to client 4 from server 2 at 12.481 s)` */
export function eventText({ connection, event, path, zxid, time }: SeenEvent): string {
  const { client, node } = connection;
  const from = node === undefined ? '' : ` from server ${node}`;
  const named = zxid < 0 ? '' : ` of zxid ${hex(zxid)}`;
  return `${event} ${path}${named} (to ${clientText(client)}${from} at ${formatTime(time)})`;
}

export type Facts = Omit<Anomaly, 'kind' | 'message'>;

export function factsOf(call: Call): Facts {
  const path = pathOf(call);
  const { node } = call.connection;
  return {
    entries: [],
    time: call.isAnswered ? call.endTime : call.startTime,
    ...(call.isAnswered ? { zxid: hex(call.zxid) } : {}),
    ...(path === undefined ? {} : { path }),
    ...(node === undefined ? {} : { nodes: [node] }),
  };
}

export function factsOfEvent({ connection, path, zxid, time }: SeenEvent): Facts {
  const { node } = connection;
  return {
    ...{ entries: [], time, path },
    ...(zxid < 0 ? {} : { zxid: hex(zxid) }),
    ...(node === undefined ? {} : { nodes: [node] }),
  };
}

export const LOOSELY = 'replies judged loosely, for what was never answered';

/** Results list an excuse under `findings` too, where programs may look for it. */
export function excuse(findings: Findings, reason: string): void {
  findings.count(reason);
  findings.excuse(reason);
}
