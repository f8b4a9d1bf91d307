/**
 * Checks from the recorded messages that a client gets the answer to its write only after a quorum has
 * acknowledged the proposal. The leader's acknowledgement of its own proposal is not sent over a wire, so it
 * is always counted. The model of ZAB has no clients, so conformance cannot find such an answer.
 */

import { formatCount } from '../../../base/counted.ts';
import { Findings, formatTime, quorumOf, serversOf } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import type { TapEvent, TapRecording } from '../nodes/wire-tap/tap-event.ts';

interface Proposed {
  readonly leader: number;
  readonly acknowledgedBy: Set<number>;
}

const writes = new Set([
  ...['create', 'create2', 'delete', 'setData', 'setACL', 'multi', 'createContainer', 'createTTL'],
]);

export function checkTapClients(
  { events, dropped }: Pick<TapRecording, 'events' | 'dropped'>,
  servers: number,
): CheckResult {
  const check = new ClientsCheck(servers);
  for (const event of events) check.see(event);
  const end = dropped === 0 ? '' : `; the last ${formatCount(dropped)} events were not kept`;
  return check.findings.result(
    'tap-clients',
    'acknowledged writes',
    `Every write got its response after a quorum had acknowledged its proposal on the wire${end}`,
  );
}

class ClientsCheck {
  readonly findings = new Findings();
  readonly #servers: number;
  readonly #proposed = new Map<string, Proposed>();
  /** Writes without an answer so far, by connection and xid. */
  readonly #requests = new Map<string, string>();
  /** True if the tap could not read some bytes. Then a missing message proves nothing. */
  #hasGap = false;

  constructor(servers: number) {
    this.#servers = servers;
  }

  see(event: TapEvent): void {
    const { connection, from } = event;
    switch (event.message) {
      case 'gap':
        if (event.link === 'quorum') this.#hasGap = true;
        break;
      case 'PROPOSAL':
        if (!this.#proposed.has(event.zxid)) {
          this.#proposed.set(event.zxid, { leader: Number(from), acknowledgedBy: new Set() });
        }
        break;
      case 'ACK':
        this.#proposed.get(event.zxid)?.acknowledgedBy.add(Number(from));
        break;
      case 'request':
        if (writes.has(event.op)) this.#requests.set(`${connection} ${event.xid}`, event.op);
        break;
      case 'reply': {
        const key = `${connection} ${event.xid}`;
        const op = this.#requests.get(key);
        this.#requests.delete(key);
        if (op !== undefined && event.err === 0) this.#answered(event, op);
        break;
      }
      default:
    }
  }

  #answered(event: TapEvent & { message: 'reply' }, op: string): void {
    this.findings.looked++;
    const proposed = this.#proposed.get(event.zxid);
    const count = proposed === undefined ? 0 : proposed.acknowledgedBy.size + 1;
    if (count >= quorumOf(this.#servers)) return;
    if (this.#hasGap) {
      this.findings.count('answers not judged, for bytes that could not be read');
      this.findings.excuse('the tap could not read some bytes');
      return;
    }
    const server = Number(event.from);
    const answer = `server ${server} acknowledged a ${op} of ${event.to} as ${event.zxid}`;
    const when = formatTime(event.time);
    const [kind, message, nodes] =
      proposed === undefined
        ? (['acknowledged-never-proposed', 'before anyone had proposed it', [server]] as const)
        : ([
            'acknowledged-without-quorum',
            `before a quorum of the ${this.#servers} servers had acknowledged the proposal of leader ${proposed.leader}: ` +
              `beside the leader, ${serversOf(proposed.acknowledgedBy)} had done so`,
            [...new Set([proposed.leader, server])],
          ] as const);
    this.findings.add({
      kind,
      ...inClauses(`${answer} at ${when}`, `, ${message}`),
      entries: [],
      time: event.time,
      nodes,
      zxid: event.zxid,
    });
  }
}
