/**
 * Collects the messages between servers whose own events are not known. From the whole record it derives facts
 * about one moment: which reign a connection belongs to, how its learner was brought up to date, and what a
 * server still had when it appeared again. Looking ahead in the record avoids a search: the record contains
 * each answer, only later.
 */
import type { QuorumRule } from '../../src/base/quorum-rule.ts';
import { firstIndex } from '../../src/base/search.ts';
import type { Zxid } from '../models/zab/history.ts';
import type { BlockMessage, Observation, Seen } from './observation.ts';
import { type Opening, openingsOf } from './openings.ts';
import { ZxidReader } from './reported.ts';

/** DIFF, TRUNC or SNAP and all messages up to NEWLEADER, or up to the last one that was seen. */
export interface Block {
  readonly messages: readonly BlockMessage[];
  /** Number of its last message: NEWLEADER if the block is complete. */
  readonly endsAt: number;
  readonly isWhole: boolean;
  /** The transactions that it proposes, and those that it commits. */
  readonly proposed: ReadonlySet<string>;
  readonly committed: ReadonlySet<string>;
  /** The block goes on from this zxid, so the leader had committed everything up to it. */
  readonly covered: Zxid;
}

/** One connection of a learner to its leader. */
export interface Wire {
  readonly learner: number;
  readonly leader: number;
  /** The epoch of the leader that noticed the connection; undefined if none did. */
  readonly epoch: number | undefined;
  /** The leader counted its FOLLOWERINFO for that epoch. */
  readonly isCounted?: boolean;
  readonly block: Block | undefined;
  /** Number of UPTODATE. */
  readonly upToDateAt: number;
  readonly ofLeader: readonly Observation[];
}

/** The content of a server's disk, according to its next messages. */
export interface Testimony {
  readonly acceptedEpoch?: number;
  readonly currentEpoch?: number;
  /** The zxid at the end of its log. A counter of 0 means the last transaction before this epoch. */
  readonly end?: Zxid;
}

export class WireRecord {
  readonly #zxids = new ZxidReader();
  readonly #wires = new Map<number, Wire>();
  /** For each server: the messages that show what is on its disk, its blocks and its openings. */
  readonly #shown = new Map<number, (Observation | Opening)[]>();

  constructor(observations: readonly Observation[], rule: QuorumRule) {
    const byConnection = new Map<number, Observation[]>();
    for (const one of observations) {
      const list = byConnection.get(one.connection) ?? [];
      byConnection.set(one.connection, list);
      list.push(one);
      if (isShowing(one)) {
        const shown = this.#shown.get(one.from) ?? [];
        this.#shown.set(one.from, shown);
        shown.push(one);
      }
    }
    for (const [id, list] of byConnection) {
      const wire = this.#wireOf(list);
      if (wire !== undefined) this.#wires.set(id, wire);
    }
    for (const opening of openingsOf(observations, rule)) this.#note(opening);
    for (const shown of this.#shown.values()) shown.sort((one, other) => one.n - other.n);
  }

  zxid(text: string): Zxid {
    return this.#zxids.read(text);
  }

  /** Undefined if the beginning of the connection was not seen. */
  wire(connection: number): Wire | undefined {
    return this.#wires.get(connection);
  }

  /**
   * The facts that messages of server `sid` show from message `n` on. Messages that it sent as leader of the
   * epoch `reign` are left out.
   */
  testimony(sid: number, n: number, reign: number): Testimony {
    const testimony: { -readonly [K in keyof Testimony]: Testimony[K] } = {};
    let hasLed = false;
    for (const one of this.#from(sid, n)) {
      if ('epoch' in one && one.epoch === reign) continue;
      if ('counted' in one) {
        if (!hasLed) testimony.acceptedEpoch ??= one.acceptedEpoch;
        continue;
      }
      // From here on, the epochs that it names may come from this reign.
      if (one.message === 'LEADERINFO') hasLed = true;
      if (one.message === 'FOLLOWERINFO' && !hasLed) testimony.acceptedEpoch ??= one.acceptedEpoch;
      if (one.message === 'ACKEPOCH') {
        testimony.end = this.zxid(one.zxid);
        if (one.currentEpoch !== -1 && !hasLed) testimony.currentEpoch = one.currentEpoch;
        return testimony;
      }
      const end = one.message === 'NEWLEADER' ? this.#endOf(one) : undefined;
      if (end !== undefined) return { ...testimony, end };
    }
    return testimony;
  }

  *#from(sid: number, n: number): Iterable<Observation | Opening> {
    const list = this.#shown.get(sid) ?? [];
    const first = firstIndex(list.length, (at) => (list[at]?.n ?? n) >= n);
    for (let at = first; at < list.length; at++) yield list[at] as Observation | Opening;
  }

  /** The first complete block that a leader sends ends at the end of the leader's history. */
  #endOf({ connection }: Observation): Zxid | undefined {
    const messages = this.wire(connection)?.block?.messages ?? [];
    const last = messages.findLast(({ message }) => message !== 'COMMIT');
    return last === undefined ? undefined : this.zxid(last.zxid);
  }

  #wireOf(list: readonly Observation[]): Wire | undefined {
    const [first] = list;
    if (first?.message !== 'FOLLOWERINFO') return undefined;
    const info = list.find(({ message }) => message === 'LEADERINFO');
    return {
      learner: first.from,
      leader: first.to,
      epoch: info?.message === 'LEADERINFO' ? info.epoch : undefined,
      block: this.#blockOf(list),
      upToDateAt: list.find(({ message }) => message === 'UPTODATE')?.n ?? Number.POSITIVE_INFINITY,
      ofLeader: list.filter(({ from }) => from === first.to),
    };
  }

  #blockOf(list: readonly Observation[]): Block | undefined {
    const messages: BlockMessage[] = [];
    let end: Observation | undefined;
    for (const one of list) {
      if (one.message === 'NEWLEADER') end = one;
      if (end !== undefined) break;
      if (isOfBlock(one)) messages.push(one);
    }
    const [head, ...rest] = messages;
    if (head === undefined) return undefined;
    const named = (type: string) =>
      new Set(rest.filter(({ message }) => message === type).map(({ zxid }) => zxid));
    const asked = list.find((one): one is Seen<'ACKEPOCH'> => one.message === 'ACKEPOCH');
    return {
      messages,
      endsAt: (end ?? (messages.at(-1) as BlockMessage)).n,
      isWhole: end !== undefined,
      proposed: named('PROPOSAL'),
      committed: named('COMMIT'),
      covered: this.zxid(head.message === 'DIFF' ? (asked?.zxid ?? '0x0') : head.zxid),
    };
  }

  #note(opening: Opening): void {
    const { counted, epoch, leader } = opening;
    this.#shown.set(leader, [...(this.#shown.get(leader) ?? []), opening]);
    for (const { connection } of counted) {
      const wire = this.wire(connection);
      if (wire !== undefined) this.#wires.set(connection, { ...wire, epoch, isCounted: true });
    }
  }
}

function isShowing({ message }: Observation): boolean {
  return ['FOLLOWERINFO', 'LEADERINFO', 'ACKEPOCH', 'NEWLEADER'].includes(message);
}

function isOfBlock(one: Observation): one is BlockMessage {
  return ['DIFF', 'TRUNC', 'SNAP', 'PROPOSAL', 'COMMIT'].includes(one.message);
}
