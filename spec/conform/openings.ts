/**
 * Finds out from the wires which learners a leader counted for each epoch that it opened. The answers do not show
 * it: a counted learner may be gone before its answer, and a leader may save an epoch and end before it sends it to
 * anyone, several times in a row. Only the leader's next message shows how far its epoch has risen.
 */
import { isQuorum, type QuorumRule } from '../../src/base/quorum-rule.ts';
import type { Observation, Seen } from './observation.ts';

type Arrival = Seen<'FOLLOWERINFO'>;

/** The beginning of one reign. */
export interface Opening {
  readonly leader: number;
  readonly epoch: number;
  /** The epoch that the leader had accepted before. */
  readonly acceptedEpoch: number;
  /** With the leader, their senders are a quorum. */
  readonly counted: readonly Arrival[];
  /** Number of the first FOLLOWERINFO that the leader noticed. */
  readonly n: number;
}

/** An epoch that a server may have on its disk after message `n`. */
interface Accepted {
  readonly epoch: number;
  readonly n: number;
}

/** An epoch that no quorum of FOLLOWERINFOs leads to gets no opening. The model then refuses its message. */
export function openingsOf(observations: readonly Observation[], rule: QuorumRule): Opening[] {
  const answers = new Map<number, number>();
  for (const one of observations) {
    if (one.message === 'LEADERINFO') answers.set(one.connection, one.epoch);
  }
  const leaders = new Map<number, EpochsOfServer>();
  const epochsOf = (sid: number): EpochsOfServer => {
    const known = leaders.get(sid) ?? new EpochsOfServer(sid, rule, answers);
    leaders.set(sid, known);
    return known;
  };
  for (const one of observations) {
    epochsOf(one.from).sent(one);
    epochsOf(one.to).received(one);
  }
  return [...leaders.values()].flatMap(({ openings }) => openings);
}

class EpochsOfServer {
  readonly openings: Opening[] = [];
  readonly #sid: number;
  readonly #rule: QuorumRule;
  /** The epoch of the LEADERINFO of each connection. */
  readonly #answers: ReadonlyMap<number, number>;
  readonly #proposed = new Set<number>();
  #accepted: Accepted = { epoch: 0, n: 0 };
  /** An epoch that it was sent as a learner, and has not acknowledged. */
  #offered: Accepted | undefined;
  #connection: number | undefined;
  /** The FOLLOWERINFOs to it since it last showed its epoch. */
  #arrivals: Arrival[] = [];
  #lastSent = 0;

  constructor(sid: number, rule: QuorumRule, answers: ReadonlyMap<number, number>) {
    this.#sid = sid;
    this.#rule = rule;
    this.#answers = answers;
  }

  received(one: Observation): void {
    if (one.message === 'FOLLOWERINFO') this.#arrivals.push(one);
    const isOffer = one.message === 'LEADERINFO' && one.connection === this.#connection;
    if (isOffer && one.epoch > this.#accepted.epoch) this.#offered = one;
  }

  sent(one: Observation): void {
    if (one.message === 'FOLLOWERINFO') {
      const epoch = one.acceptedEpoch;
      if (epoch !== this.#accepted.epoch && epoch !== this.#offered?.epoch) this.#explain(epoch);
      this.#shows({ epoch, n: one.n }, one.connection);
    } else if (one.message === 'LEADERINFO' && !this.#proposed.has(one.epoch)) {
      this.#proposed.add(one.epoch);
      this.#explain(one.epoch);
      this.#shows(one, undefined);
    } else if (one.message === 'ACKEPOCH' && one.connection === this.#connection) {
      this.#shows({ epoch: (this.#offered ?? this.#accepted).epoch, n: one.n }, undefined);
    }
    this.#lastSent = one.n;
  }

  #shows(accepted: Accepted, connection: number | undefined): void {
    this.#accepted = accepted;
    this.#offered = undefined;
    this.#connection = connection;
    this.#arrivals = [];
  }

  /**
   * A learner is counted by a role that began before it came. So those that came after the last message of the former
   * role are tried first. The others are tried too, because a closed socket may still send what it holds.
   */
  #explain(epoch: number): void {
    const isAnswered = ({ connection }: Arrival): boolean =>
      this.#answers.get(connection) === epoch;
    const answered = this.#arrivals.find(isAnswered)?.n ?? Number.POSITIVE_INFINITY;
    for (const since of [this.#lastSent, 0]) {
      for (const start of [this.#offered, this.#accepted]) {
        if (start === undefined || start.n > answered) continue;
        const arrivals = this.#arrivals.filter((one) => {
          const isUnanswered = !this.#answers.has(one.connection);
          return isUnanswered ? one.n > Math.max(since, start.n) : isAnswered(one);
        });
        const chain = this.#chain(start.epoch, epoch, arrivals, answered);
        if (chain === undefined) continue;
        this.openings.push(...chain);
        return;
      }
    }
  }

  /**
   * The fewest and latest reigns that raise the accepted epoch from `from` to `epoch`. A new epoch is one above the
   * highest of a quorum. If no learner has that one, the leader has it from a reign that nobody saw.
   */
  #chain(
    from: number,
    epoch: number,
    arrivals: readonly Arrival[],
    answered: number,
  ): Opening[] | undefined {
    if (from >= epoch) return undefined;
    const lower = arrivals.filter(({ acceptedEpoch }) => acceptedEpoch < epoch).reverse();
    const highest =
      from === epoch - 1 ? undefined : lower.find((one) => one.acceptedEpoch === epoch - 1);
    const counted = highest === undefined ? [] : [highest];
    for (const one of lower) {
      const isNew = counted.every((other) => other.from !== one.from);
      if (isNew && !this.#isQuorum(counted)) counted.push(one);
    }
    if (counted.length === 0 || !this.#isQuorum(counted)) return undefined;
    const n = Math.min(answered, ...counted.map((one) => one.n));
    const opening = { leader: this.#sid, epoch, counted, n };
    if (highest !== undefined || from === epoch - 1) return [{ ...opening, acceptedEpoch: from }];
    const earlier = arrivals.filter((one) => one.n < n);
    const before = this.#chain(from, epoch - 1, earlier, Number.POSITIVE_INFINITY);
    return before && [...before, { ...opening, acceptedEpoch: epoch - 1 }];
  }

  #isQuorum(counted: readonly Arrival[]): boolean {
    return isQuorum(this.#rule, [this.#sid, ...counted.map(({ from }) => from)]);
  }
}
