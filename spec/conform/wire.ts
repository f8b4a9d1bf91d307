/**
 * Follows the messages between servers through the model, in the order in which they were seen. This is for
 * servers that emit no events. Their unseen steps are filled in (`wire-walk.ts`), in any way that explains the
 * messages. So this check accepts more than `follow.ts` does for events. If it rejects a record, no behaviour
 * of the model explains it.
 */
import { majorityOf } from '../../src/base/quorum-rule.ts';
import { equal } from '../kernel/value.ts';
import { compact } from './compact.ts';
import { EnsembleModel, type EnsembleScope } from './ensemble-model.ts';
import type { Observation } from './observation.ts';
import { explainObservation, type Left } from './observed.ts';
import { PromiseCheck } from './promise-check.ts';
import type { Explained, Refused } from './rejection.ts';
import { SharedFacts } from './reported.ts';
import type { Step } from './walk.ts';
import { WireRecord } from './wire-record.ts';
import { type Branch, WireWalk } from './wire-walk.ts';
import type { Refusal } from './wording.ts';

export interface FollowedWires {
  readonly rejected: Refused<Observation> | undefined;
  readonly messages: number;
  /** Number of steps of the model, and of those that send no message. */
  readonly steps: number;
  readonly silentSteps: number;
  /** The largest number of silent steps before one message. */
  readonly silentMax: number;
  readonly frontierMax: number;
  /** Messages on connections that one side had already closed. */
  readonly late: number;
  /** Repeated acknowledgements. */
  readonly again: number;
  /** Messages after unreadable bytes, and all messages of servers with an unknown history. */
  readonly unfollowed: number;
}

const RECENT = 10;
const COMPACT_EVERY = 64;

export function followWires(
  observations: readonly Observation[],
  scope: EnsembleScope,
): FollowedWires {
  return new WireFollower(observations, scope).run();
}

class WireFollower {
  readonly #observations: readonly Observation[];
  readonly #record: WireRecord;
  readonly #model: EnsembleModel;
  readonly #promiseCheck = new PromiseCheck();
  readonly #common = new SharedFacts();
  readonly #newest = new Map<number, number>();
  readonly #acknowledged = new Set<number>();
  /** Acknowledgements that were seen before the UPTODATE of their learner. */
  readonly #early = new Map<number, Observation[]>();
  readonly #left: Record<Left, number> = { late: 0, again: 0, early: 0 };
  #frontier: readonly Branch[];
  #recent: Explained<Observation>[] = [];
  #rejected: Refused<Observation> | undefined;
  #messages = 0;
  #steps = 0;
  #silentSteps = 0;
  #silentMax = 0;
  #frontierMax = 1;

  constructor(observations: readonly Observation[], scope: EnsembleScope) {
    this.#observations = observations;
    this.#record = new WireRecord(observations, scope.members ?? majorityOf(scope.servers));
    this.#model = new EnsembleModel(scope);
    this.#frontier = [{ state: this.#model.init, outbox: {} }];
  }

  run(): FollowedWires {
    const isExplained =
      !hasPast(this.#observations[0]) &&
      this.#observations.every((one) => one.message !== 'gap' && this.#follow(one));
    const isRejected = this.#rejected !== undefined;
    const unfollowed = isExplained || isRejected ? 0 : this.#observations.length - this.#messages;
    return {
      rejected: this.#rejected,
      messages: this.#messages,
      steps: this.#steps,
      silentSteps: this.#silentSteps,
      silentMax: this.#silentMax,
      frontierMax: this.#frontierMax,
      late: this.#left.late,
      again: this.#left.again,
      unfollowed,
    };
  }

  #follow(one: Observation): boolean {
    if (!this.#explain(one)) return false;
    this.#messages++;
    if (this.#messages % COMPACT_EVERY === 0) this.#frontier = this.#frontier.map(compacted);
    if (one.message === 'FOLLOWERINFO') this.#newest.set(one.from, one.connection);
    if (one.message !== 'UPTODATE') return true;
    const early = this.#early.get(one.connection) ?? [];
    this.#early.delete(one.connection);
    return early.every((ack) => this.#explain({ ...ack, n: one.n }));
  }

  #explain(one: Observation): boolean {
    const wire = this.#record.wire(one.connection);
    if (wire === undefined) return this.#reject(one, [NOT_BEGUN]);
    const around = {
      model: this.#model,
      promiseCheck: this.#promiseCheck,
      record: this.#record,
      common: this.#common,
      newest: this.#newest,
      acknowledged: this.#acknowledged,
    };
    let left: Left | undefined;
    const ways: WireWalk[] = [];
    const refusals: Refusal[] = [];
    for (const branch of this.#frontier) {
      const walk = new WireWalk(around, branch, one.n);
      const explained = explainObservation(walk, one, wire);
      if (typeof explained === 'string') left ??= explained;
      const all = typeof explained === 'string' ? [walk] : explained;
      ways.push(...all);
      if (all.length === 0 && walk.refusal !== undefined) refusals.push(walk.refusal);
    }
    if (left !== undefined) this.#leave(one, left);
    const [first] = ways;
    if (first !== undefined) return this.#accept(one, first, ways);
    return this.#reject(one, refusals);
  }

  #reject(event: Observation, refusals: readonly Refusal[]): false {
    const { state } = this.#frontier[0] as Branch;
    this.#rejected = { event, refusals, recent: this.#recent, state };
    return false;
  }

  #leave(one: Observation, reason: Left): void {
    this.#left[reason]++;
    if (reason !== 'early') return;
    this.#early.set(one.connection, [...(this.#early.get(one.connection) ?? []), one]);
  }

  #accept(one: Observation, first: WireWalk, ways: readonly WireWalk[]): true {
    for (const [name, value] of first.facts) this.#common.note(name, value);
    if (one.message === 'ACK' && this.#record.zxid(one.zxid)[1] === 0) {
      this.#acknowledged.add(one.connection);
    }
    this.#frontier = distinct(ways);
    this.#count(first.steps);
    this.#recent.push({ event: one, steps: first.steps });
    if (this.#recent.length > RECENT) this.#recent.shift();
    return true;
  }

  #count(steps: readonly Step[]): void {
    const silent = steps.filter(({ isSilent }) => isSilent).length;
    this.#steps += steps.length;
    this.#silentSteps += silent;
    this.#silentMax = Math.max(this.#silentMax, silent);
    this.#frontierMax = Math.max(this.#frontierMax, this.#frontier.length);
  }
}

const NOT_BEGUN: Refusal = { kind: 'order', reason: 'a connection begins with FOLLOWERINFO' };

/** The server had a history before the recording began, and that history is unknown. */
function hasPast(first: Observation | undefined): boolean {
  return first?.message === 'FOLLOWERINFO' && first.acceptedEpoch > 0;
}

/**
 * Positions in a SNAP that is still in an outbox are counted from the beginning of the log. So do not cut the
 * log then.
 */
function compacted({ outbox, state }: Branch): Branch {
  const isPlain = Object.values(outbox).every((queue) => {
    return queue.every(({ type }) => type !== 'SNAP');
  });
  return { outbox, state: isPlain ? compact(state) : state };
}

function distinct(ways: readonly WireWalk[]): readonly Branch[] {
  let result: Branch[] = [];
  for (const { outbox, state } of ways) {
    const branch = { outbox, state };
    if (result.some((other) => covers(other, branch))) continue;
    result = [...result.filter((other) => !covers(branch, other)), branch];
  }
  return result;
}

/**
 * A reign that ended early may or may not have counted as the leader of its epoch. Only the promises read that, so
 * the branch without it explains all that the other one does.
 */
function covers(one: Branch, other: Branch): boolean {
  const { leaders } = other.state;
  const hasFewer = Object.entries(one.state.leaders).every(([epoch, sids]) => {
    return equal(sids, leaders[Number(epoch)] ?? []);
  });
  return (
    hasFewer && equal({ ...one.state, leaders }, other.state) && equal(one.outbox, other.outbox)
  );
}
