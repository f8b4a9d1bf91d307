/**
 * Rules for every session, independent of its requests. Replies come in the order of the requests. Zxids
 * never go back, also when the session moves to another server. No two sessions have the same id. A session
 * does not continue after its end. One rule holds across sessions: a sync brings its server up to date with
 * the leader.
 */

import { Findings, formatTime } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import {
  callText,
  clientText,
  eventText,
  excuse,
  type Facts,
  factsOf,
  factsOfEvent,
  serverText,
  wrongAnswer,
} from '../finding-text.ts';
import type { Connection } from '../journal/call.ts';
import {
  type Call,
  hex,
  type Irregularity,
  type SeenEvent,
  type Sessions,
} from '../journal/sessions.ts';
import { isWrite } from '../transactions.ts';

/** They concern the order of what a session sees. The others concern sessions as a whole. */
const ofOrder: ReadonlySet<Irregularity['kind']> = new Set([
  'reply-out-of-order',
  'reply-to-nothing',
  'forgotten-zxid',
]);

/** Replies come in the order of the requests, and zxids never go back. */
export class OrderJudge {
  readonly findings = new Findings();

  constructor({ irregularities }: Sessions) {
    for (const irregularity of irregularities) {
      if (ofOrder.has(irregularity.kind)) report(this.findings, irregularity);
    }
  }

  reply(call: Call, seen: number): void {
    if (!this.#goesBack(call.zxid, seen)) return;
    this.#report(call.connection, seen, callText(call), factsOf(call));
  }

  event(event: SeenEvent, seen: number): void {
    if (!this.#goesBack(event.zxid, seen)) return;
    this.#report(event.connection, seen, eventText(event), factsOfEvent(event));
  }

  #goesBack(zxid: number, seen: number): boolean {
    this.findings.looked++;
    // The server sends 0 or -1 if it does not report a zxid.
    return zxid > 0 && zxid < seen;
  }

  #report({ session }: Connection, seen: number, text: string, facts: Facts): void {
    this.findings.add({
      ...facts,
      kind: 'session-went-back',
      message: `${text}: session ${session.id} had seen zxid ${hex(seen)} before`,
    });
  }
}

/** Two sessions never have the same id, and a session does not continue after its end. */
export class SessionJudge {
  readonly findings = new Findings();

  constructor({ sessions, irregularities }: Sessions) {
    this.findings.looked = sessions.size;
    for (const irregularity of irregularities) {
      if (!ofOrder.has(irregularity.kind)) report(this.findings, irregularity);
    }
  }

  reply(call: Call): void {
    const { closed, id } = call.connection.session;
    if (closed === undefined || call.end <= closed.end) return;
    this.findings.add({
      ...factsOf(call),
      kind: 'answered-after-close',
      ...inClauses(callText(call), `: session ${id} had been closed at zxid ${hex(closed.zxid)}`),
    });
  }
}

function report(
  findings: Findings,
  { kind, client, session, node, time, what }: Irregularity,
): void {
  const wrong =
    kind === 'forgotten-zxid' || kind === 'forgotten-identity'
      ? `${clientText(client)} connected to ${serverText(node)} wrongly`
      : `${serverText(node)} answered ${clientText(client)} wrongly`;
  findings.add({
    ...{ kind, entries: [], time },
    ...inClauses(`${wrong} at ${formatTime(time)} (session ${session})`, `: ${what}`),
    ...(node === undefined ? {} : { nodes: [node] }),
  });
}

/**
 * Sync is as strong as Apache makes it: the leader of the answering server has handled everything that it
 * committed before. The leader does not ask a quorum, so a deposed leader that has not noticed it yet may
 * answer with an old state. This excuse fails if the missed write is of the answer's own epoch and that
 * epoch's leader committed a write that was sent even later.
 */
export class SyncJudge {
  readonly findings = new Findings();
  readonly #stale: Call[] = [];
  /** By epoch: when the last of its writes was sent. */
  readonly #lastWriteSent = new Map<number, number>();

  reply(call: Call): void {
    if (isWrite(call)) {
      const epoch = epochOf(call.zxid);
      const last = this.#lastWriteSent.get(epoch) ?? -1;
      if (call.start > last) this.#lastWriteSent.set(epoch, call.start);
    } else if (call.op === 'sync' && call.error === undefined) {
      this.findings.looked++;
      if (call.zxid < call.floor) this.#stale.push(call);
    }
  }

  finish(): void {
    for (const call of this.#stale) {
      if (!this.#isOfOneLeader(call)) {
        excuse(this.findings, 'stale syncs that another leader may excuse');
        continue;
      }
      this.findings.add({
        ...factsOf(call),
        kind: 'sync-missed-a-write',
        ...wrongAnswer(
          call,
          `it had not caught up with zxid ${hex(call.floor)}, which a client had seen before the sync began`,
        ),
      });
    }
  }

  #isOfOneLeader(call: Call): boolean {
    const epoch = epochOf(call.floor);
    return epochOf(call.zxid) === epoch && (this.#lastWriteSent.get(epoch) ?? -1) > call.floorAt;
  }
}

function epochOf(zxid: number): number {
  return Math.floor(zxid / 2 ** 32);
}
