/**
 * Collects the messages between servers whose own events are not known. From the whole record it derives facts
 * about one moment: which reign a connection belongs to, how its learner was brought up to date, and what a
 * server still had when it appeared again. Looking ahead in the record avoids a search: the record contains
 * each answer, only later.
 */
import { firstIndex } from '../../src/base/search.ts';
import type { Zxid } from '../models/zab/history.ts';
import { ZxidReader } from './reported.ts';

/** One message on a learner's connection, as the wire tap reports it. Zxids are hex. */
export type Observation = {
  readonly n: number;
  readonly time?: number;
  readonly link?: string;
  readonly connection: number;
  readonly from: number;
  readonly to: number;
} & (
  | { readonly message: 'FOLLOWERINFO'; readonly acceptedEpoch: number; readonly sid?: number }
  | { readonly message: 'ACKEPOCH'; readonly zxid: string; readonly currentEpoch: number }
  | { readonly message: 'LEADERINFO' | 'NEWLEADER'; readonly epoch: number }
  | { readonly message: 'DIFF' | 'TRUNC' | 'SNAP' | 'COMMIT' | 'ACK'; readonly zxid: string }
  | {
      readonly message: 'PROPOSAL';
      readonly zxid: string;
      readonly session: string;
      readonly cxid: number;
      readonly op: string;
    }
  | { readonly message: 'UPTODATE' }
  /** Bytes that could not be read. */
  | { readonly message: 'gap'; readonly reason: string }
);

export type Seen<M extends Observation['message']> = Observation & { readonly message: M };
export type BlockMessage = Seen<'DIFF' | 'TRUNC' | 'SNAP' | 'PROPOSAL' | 'COMMIT'>;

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
  readonly block: Block | undefined;
  /** Number of UPTODATE. */
  readonly upToDateAt: number;
  /** Number of the last message of the leader. */
  readonly leaderEndsAt: number;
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
  /** For each server: the messages that show what is on its disk, and its blocks. */
  readonly #shown = new Map<number, Observation[]>();

  constructor(observations: readonly Observation[], servers: number) {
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
    this.#countUnanswered(byConnection, servers);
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

  *#from(sid: number, n: number): Iterable<Observation> {
    const list = this.#shown.get(sid) ?? [];
    const first = firstIndex(list.length, (at) => (list[at] as Observation).n >= n);
    for (let at = first; at < list.length; at++) yield list[at] as Observation;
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
      leaderEndsAt: list.findLast(({ from }) => from === first.to)?.n ?? 0,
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

  /**
   * The leader may count a learner for a new epoch although the learner never gets the answer. The check
   * assumes this in two cases. First, the leader had no quorum without that learner. Second, a server has
   * accepted an epoch that no leader was seen to propose to it: so it must have been about to propose that
   * epoch itself.
   */
  #countUnanswered(byConnection: ReadonlyMap<number, readonly Observation[]>, servers: number) {
    const infos = [...byConnection.values()].flat().filter(({ message }) => {
      return message === 'LEADERINFO' || message === 'FOLLOWERINFO';
    });
    infos.sort((one, other) => one.n - other.n);
    const accepted = new Map<number, number>();
    for (const [at, info] of infos.entries()) {
      const before = infos.slice(0, at);
      if (info.message === 'LEADERINFO') {
        const { epoch, from, to } = info;
        const isFirst = !before.some((one) => isLeaderInfo(one, from, epoch));
        if (isFirst) this.#fillQuorum(before, from, epoch, servers);
        for (const sid of [from, to]) accepted.set(sid, Math.max(epoch, accepted.get(sid) ?? 0));
      } else if (info.message === 'FOLLOWERINFO') {
        const { acceptedEpoch, from } = info;
        const isUnseen = acceptedEpoch > (accepted.get(from) ?? 0);
        if (isUnseen) this.#fillQuorum(before, from, acceptedEpoch, servers);
        accepted.set(from, acceptedEpoch);
      }
    }
  }

  #fillQuorum(before: readonly Observation[], leader: number, epoch: number, servers: number) {
    const since = before.findLastIndex((one) => one.from === leader) + 1;
    const arrived = before.slice(since).filter((one) => {
      return one.message === 'FOLLOWERINFO' && one.to === leader;
    });
    const counted = new Set([leader]);
    const left: Observation[] = [];
    for (const one of arrived) {
      if (this.wire(one.connection)?.epoch === epoch) counted.add(one.from);
      else left.push(one);
    }
    for (const { connection, from, n } of left.reverse()) {
      if (2 * counted.size > servers) return;
      const wire = this.wire(connection);
      if (counted.has(from) || wire === undefined || wire.epoch !== undefined) continue;
      counted.add(from);
      this.#wires.set(connection, { ...wire, epoch });
      // The leader may have accepted this epoch, as if its answer had been seen.
      const answer = {
        message: 'LEADERINFO',
        epoch,
        n,
        connection,
        from: leader,
        to: from,
      } as const;
      const shown = [...(this.#shown.get(leader) ?? []), answer];
      this.#shown.set(
        leader,
        shown.sort((one, other) => one.n - other.n),
      );
    }
  }
}

function isShowing({ message }: Observation): boolean {
  return ['FOLLOWERINFO', 'LEADERINFO', 'ACKEPOCH', 'NEWLEADER'].includes(message);
}

function isOfBlock(one: Observation): one is BlockMessage {
  return ['DIFF', 'TRUNC', 'SNAP', 'PROPOSAL', 'COMMIT'].includes(one.message);
}

function isLeaderInfo(one: Observation, from: number, epoch: number): boolean {
  return one.message === 'LEADERINFO' && one.from === from && one.epoch === epoch;
}
