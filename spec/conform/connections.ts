/**
 * Finds out which connections of a learner its leader noticed. FOLLOWERINFO does not identify the connection,
 * and the leader never reads some connections at all: it was paused, dead or cut off.
 *
 * Some pairs are certain. If the learner got an answer on a connection, the leader noticed it. If the leader
 * read an ACKEPOCH, it had answered that connection. If a learner is synchronized, the leader has read its
 * ACKEPOCH. For the rest, as many events of both sides as possible are paired, in order. A FOLLOWERINFO that is
 * left over came late, on a connection that its learner had already replaced by a newer one.
 */
import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';

type Connected = Extract<ProtocolEvent, { readonly act: 'Connected' }>;
type FollowerInfoReceived = Extract<ProtocolEvent, { readonly act: 'FollowerInfoReceived' }>;

interface Made {
  readonly event: Connected;
  /** The round of the election that began the role. */
  readonly round: number;
  isAnswered: boolean;
  /** The leader has read its ACKEPOCH and begun to synchronize it. */
  isSynchronized: boolean;
}

interface Heard {
  readonly event: FollowerInfoReceived;
  readonly round: number;
  isAcknowledged: boolean;
}

/** The connections of one learner to one leader, as each of the two reported them. */
interface Link {
  readonly made: Made[];
  readonly heard: Heard[];
}

export class Connections {
  readonly #links = new Map<string, Link>();
  readonly #heard = new Map<Connected, FollowerInfoReceived>();
  readonly #late = new Set<ProtocolEvent>();
  readonly #answered = new Set<Connected>();

  constructor(events: Iterable<readonly ProtocolEvent[]>) {
    for (const list of events) this.#collect(list);
    for (const link of this.#links.values()) this.#pair(link);
  }

  /** The leader's event for this connection; undefined if the leader never noticed it. */
  heardAs(connected: Connected): FollowerInfoReceived | undefined {
    return this.#heard.get(connected);
  }

  /** True if the learner had replaced the connection by a newer one. */
  isLate(heard: FollowerInfoReceived): boolean {
    return this.#late.has(heard);
  }

  /** True if the learner got an answer on this connection. */
  isAnswered(connected: Connected): boolean {
    return this.#answered.has(connected);
  }

  #collect(list: readonly ProtocolEvent[]): void {
    let open: Made | undefined;
    let round = 0;
    for (const event of list) {
      if (event.act === 'Elected') round = event.args.round;
      if (open !== undefined && showsAnswer(event, open.event)) {
        open.isAnswered = true;
        this.#answered.add(open.event);
      }
      if (event.act === 'Retained' || event.act === 'Recovered') open = undefined;
      if (open !== undefined && event.act === 'SyncReceived') open.isSynchronized = true;
      if (event.act === 'Connected') {
        open = { event, round, isAnswered: false, isSynchronized: false };
        this.#link(event.node, event.args.leader).made.push(open);
      } else if (event.act === 'FollowerInfoReceived') {
        this.#link(event.args.from, event.node).heard.push({ event, round, isAcknowledged: false });
      } else if (event.act === 'EpochAckReceived') {
        const last = this.#link(event.args.from, event.node).heard.at(-1);
        if (last !== undefined) last.isAcknowledged = true;
      }
    }
  }

  #link(learner: number, leader: number): Link {
    const key = `${learner}→${leader}`;
    const link = this.#links.get(key) ?? { made: [], heard: [] };
    this.#links.set(key, link);
    return link;
  }

  #pair(link: Link): void {
    const pairs = pairsOf(link);
    const left = new Set(link.made.filter(({ isAnswered }) => !isAnswered));
    for (const [other, one] of pairs) {
      this.#heard.set(one.event, other.event);
      left.delete(one);
    }
    for (const other of link.heard) {
      if (pairs.has(other)) continue;
      const givenUp = [...left].find((one) => agree(one, other));
      if (givenUp === undefined) continue;
      left.delete(givenUp);
      this.#late.add(other.event);
    }
  }
}

/** A learner that crashes or gives up may have saved the epoch of the answer without an event. Its disk shows it afterwards. */
function showsAnswer(event: ProtocolEvent, { post }: Connected): boolean {
  if (event.act === 'Recovered') return event.args.acceptedEpoch > post.acceptedEpoch;
  return event.act === 'AcceptedEpochSaved' || event.act === 'EpochKnown';
}

const agree = (one: Made, other: Heard): boolean =>
  one.event.post.acceptedEpoch === other.event.args.epoch;

const mayPair = (one: Made, other: Heard): boolean =>
  agree(one, other) && (other.isAcknowledged ? one.isAnswered : !one.isSynchronized);

/** A certain pair outweighs any number of possible ones. */
const CERTAIN = 1e6;
/** Among as many pairs, those within one election are likelier. A power of two keeps the sums exact. */
const SAME_ROUND = 2 ** -12;

/**
 * Pairs as many events as possible, in the order of both sides. Of equally good solutions, takes the one with
 * the earliest connections.
 */
function pairsOf({ made, heard }: Link): ReadonlyMap<Heard, Made> {
  // best[i][j]: the best value of pairs between connections from i on and leader events from j on.
  const best = Array.from({ length: made.length + 1 }, () => new Float64Array(heard.length + 1));
  const at = (i: number, j: number): number => best[i]?.[j] ?? 0;
  const paired = (i: number, j: number): number => {
    const [one, other] = [made[i] as Made, heard[j] as Heard];
    if (!mayPair(one, other)) return -1;
    const weight = 1 + (one.isAnswered ? CERTAIN : 0) + (other.isAcknowledged ? CERTAIN : 0);
    return weight + (one.round === other.round ? SAME_ROUND : 0) + at(i + 1, j + 1);
  };
  for (let i = made.length - 1; i >= 0; i--) {
    const row = best[i] as Float64Array;
    for (let j = heard.length - 1; j >= 0; j--) {
      row[j] = Math.max(at(i + 1, j), at(i, j + 1), paired(i, j));
    }
  }
  const pairs = new Map<Heard, Made>();
  for (let i = 0, j = 0; i < made.length && j < heard.length;) {
    if (at(i, j) === paired(i, j)) pairs.set(heard[j++] as Heard, made[i++] as Made);
    else if (at(i, j) === at(i, j + 1)) j++;
    else i++;
  }
  return pairs;
}
