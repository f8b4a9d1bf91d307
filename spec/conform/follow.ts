/**
 * Follows the events of all servers through the model, as one behaviour. The trace does not contain the order
 * between servers. The check finds an order: it takes a server's next event as soon as the model allows it,
 * and the model allows a receipt only after the message was sent. Servers take turns, one event each, so that
 * the merged behaviour stays close to what happened. The check uses no clocks.
 *
 * It keeps all possible states: each state of the frontier explains all events so far.
 */
import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';
import { equal } from '../kernel/value.ts';
import type { State } from '../models/zab/system-state.ts';
import { acts, type Explanation } from './acts.ts';
import { Attempt } from './attempt.ts';
import { compact } from './compact.ts';
import { Connections } from './connections.ts';
import { EnsembleModel, type EnsembleScope, sidOf } from './ensemble-model.ts';
import { agreesWithPost, catchUp } from './projection.ts';
import { PromiseCheck } from './promise-check.ts';
import type { Explained, Refused } from './rejection.ts';
import { NOTHING_REPORTED, type Reported, SharedFacts, ZxidReader } from './reported.ts';
import type { Step } from './walk.ts';
import type { Refusal } from './wording.ts';

type Accepted = Explained<ProtocolEvent>;
export type Rejected = Refused<ProtocolEvent>;

export interface Followed {
  readonly rejected: Rejected | undefined;
  readonly events: number;
  /** Steps of the model, and the steps among them that have no event. */
  readonly steps: number;
  readonly silentSteps: number;
  /** The largest number of silent steps before one event. */
  readonly silentMax: number;
  readonly frontierMax: number;
  /** Connections that the leader never noticed. */
  readonly unheard: number;
  readonly promiseCheck: PromiseCheck;
}

export type EventsByNode = ReadonlyMap<number, readonly ProtocolEvent[]>;

const RECENT = 10;
const COMPACT_EVERY = 64;

type Explain = Explanation<ProtocolEvent>;

interface Stream {
  readonly node: number;
  readonly events: readonly ProtocolEvent[];
  at: number;
  reported: Reported;
}

interface Stuck {
  readonly stream: Stream;
  readonly refusals: readonly Refusal[];
}

type Connected = Extract<ProtocolEvent, { readonly act: 'Connected' }>;

/** Checks the events of an ensemble's servers against the model `zab-system`. */
export function follow(events: EventsByNode, scope: EnsembleScope): Followed {
  return new Follower(events, scope).run();
}

class Follower {
  readonly #model: EnsembleModel;
  readonly #promiseCheck = new PromiseCheck();
  readonly #zxids = new ZxidReader();
  readonly #common = new SharedFacts();
  readonly #streams: readonly Stream[];
  readonly #connections: Connections;
  readonly #released = new Set<ProtocolEvent>();
  #frontier: readonly State[];
  #recent: Accepted[] = [];
  #rejected: Rejected | undefined;
  #events = 0;
  #steps = 0;
  #silentSteps = 0;
  #silentMax = 0;
  #frontierMax = 1;
  #unheard = 0;

  constructor(events: EventsByNode, scope: EnsembleScope) {
    this.#model = new EnsembleModel(scope);
    this.#frontier = [this.#model.init];
    this.#connections = new Connections(events.values());
    this.#streams = [...events]
      .sort(([one], [other]) => one - other)
      .map(([node, list]) => ({ node, events: list, at: 0, reported: { ...NOTHING_REPORTED } }));
  }

  run(): Followed {
    let isMoving = true;
    while (isMoving) isMoving = this.#round();
    return {
      rejected: this.#rejected,
      events: this.#events,
      steps: this.#steps,
      silentSteps: this.#silentSteps,
      silentMax: this.#silentMax,
      frontierMax: this.#frontierMax,
      unheard: this.#unheard,
      promiseCheck: this.#promiseCheck,
    };
  }

  /** Takes one event of every server that can continue. Returns false at the end. */
  #round(): boolean {
    let isMoving = false;
    const stuck: Stuck[] = [];
    for (const stream of this.#streams) {
      const event = stream.events[stream.at];
      if (event === undefined) continue;
      const refusals = this.#try(stream, event);
      if (refusals.length === 0) isMoving = true;
      else if (!mayWait(event, refusals)) return this.#reject(stream, refusals);
      else stuck.push({ stream, refusals });
    }
    if (isMoving || stuck.length === 0) return isMoving;
    if (this.#release(stuck)) return true;
    const [first] = stuck.sort((one, other) => urgency(one.refusals) - urgency(other.refusals));
    return first !== undefined && this.#reject(first.stream, first.refusals);
  }

  /** Returns the reasons for a refusal; none if the event is accepted. */
  #try(stream: Stream, event: ProtocolEvent): readonly Refusal[] {
    const { reported } = stream;
    const order = orderOf(event, reported);
    if (order !== undefined) return [{ kind: 'order', reason: order }];
    const isNewLife = event.incarnation > reported.incarnation;
    const before = isNewLife ? newLife(reported, event.incarnation) : reported;
    if (event.act === 'Connected' && !this.#released.has(event)) {
      // The model makes the connection right before the leader notices it. Until then the leader may still
      // read from the learner's older connection.
      const heard = this.#connections.heardAs(event);
      if (heard === undefined && this.#passOver(stream, event)) return [];
      if (heard === undefined || this.#nextOf(event.args.leader) !== heard) return [NOT_AWAITED];
    }
    const around = {
      model: this.#model,
      promiseCheck: this.#promiseCheck,
      zxids: this.#zxids,
      common: this.#common,
      connections: this.#connections,
      reported: before,
    };
    const ways: Attempt[] = [];
    const refusals: Refusal[] = [];
    for (const state of this.#frontier) {
      const attempt = new Attempt(around, state, event);
      const explained = explain(attempt, event).filter((way) => agreesWithPost(way));
      ways.push(...explained);
      if (explained.length === 0 && attempt.refusal !== undefined) refusals.push(attempt.refusal);
    }
    const [first] = ways;
    if (first === undefined) return refusals;
    this.#accept(stream, before, first, ways);
    return [];
  }

  #accept(stream: Stream, before: Reported, first: Attempt, ways: readonly Attempt[]): void {
    const { event, steps, facts, updates } = first;
    for (const [name, value] of facts) this.#common.note(name, value);
    updates.n = event.n;
    updates.post = event.post;
    // Changes the object in place, because this runs for every event.
    stream.reported = Object.assign(before, NOTHING_CERTAIN, updates);
    stream.at++;
    this.#frontier = ways.length === 1 ? [first.state] : distinct(ways.map(({ state }) => state));
    this.#count(steps);
    this.#recent.push({ event, steps });
    if (this.#recent.length > RECENT) this.#recent.shift();
    if (this.#events % COMPACT_EVERY === 0) this.#frontier = this.#frontier.map(compact);
  }

  #count(steps: readonly Step[]): void {
    this.#events++;
    this.#steps += steps.length;
    let silent = 0;
    for (const { isSilent } of steps) if (isSilent) silent++;
    this.#silentSteps += silent;
    this.#silentMax = Math.max(this.#silentMax, silent);
    this.#frontierMax = Math.max(this.#frontierMax, this.#frontier.length);
  }

  #reject({ at, events }: Stream, refusals: readonly Refusal[]): false {
    const event = events[at] as ProtocolEvent;
    const state = this.#frontier[0] as State;
    this.#rejected = { event, refusals, recent: this.#recent, state };
    return false;
  }

  // --- connections -------------------------------------------------------------------------------

  #nextOf(node: number): ProtocolEvent | undefined {
    const stream = this.#streams.find((one) => one.node === node);
    return stream?.events[stream.at];
  }

  /** Skips a connection that the leader never noticed. */
  #passOver(stream: Stream, event: Connected): boolean {
    const i = sidOf(event.node);
    const leader = sidOf(event.args.leader);
    const isDialling = this.#frontier.every(({ servers }) => {
      return servers[i].phase === 'connecting' && servers[i].leader === leader;
    });
    if (!isDialling || stream.reported.isUnheard) return false;
    const { n, post } = event;
    stream.reported = { ...stream.reported, n, post, isUnheard: true };
    stream.at++;
    this.#events++;
    this.#unheard++;
    return true;
  }

  /**
   * All servers wait. Others may wait for a learner that left a connection before its leader read from it; so
   * this connection is made now.
   */
  #release(stuck: readonly Stuck[]): boolean {
    for (const { stream, refusals } of stuck) {
      if (refusals[0] !== NOT_AWAITED) continue;
      const event = stream.events[stream.at] as Connected;
      if (this.#connections.isAnswered(event)) continue;
      this.#released.add(event);
      if (this.#try(stream, event).length === 0) return true;
    }
    return false;
  }
}

/** Resets the expected next event, unless the current event sets it. */
const NOTHING_CERTAIN: Pick<Reported, 'next'> = { next: undefined };

const NOT_AWAITED: Refusal = {
  kind: 'guard',
  reason: 'the leader does not hear of this connection',
};

function explain(attempt: Attempt, event: ProtocolEvent): readonly Attempt[] {
  const { by, explain: explainAct } = acts[event.act] as Explain;
  // Events that end an incarnation, a role or a log are explained from the state before them.
  if (by !== 'composition' && attempt.reported.isUp && !catchUp(attempt)) return [];
  const explained = explainAct(attempt, event);
  if (typeof explained === 'object') return explained;
  return explained ? [attempt] : [];
}

/** An event may wait only if a guard or the order refused it. Waiting cannot mend a broken promise. */
function mayWait({ act }: ProtocolEvent, refusals: readonly Refusal[]): boolean {
  const waits = (acts[act] as Explain).waits === true;
  return waits && refusals.every(({ kind }) => ['guard', 'message', 'order'].includes(kind));
}

/** Ranks refusals. A server that only waits for the messages of others is blamed last. */
function urgency([refusal]: readonly Refusal[]): number {
  if (refusal === NOT_AWAITED) return 3;
  if (refusal?.kind === 'message') return 2;
  return refusal?.kind === 'guard' ? 1 : 0;
}

/** The events that may follow the end of a role. */
const beforeElection: ReadonlySet<string> = new Set([
  'ClockTicked',
  'SnapshotStarted',
  'SnapshotTaken',
  'Recovered',
  'Retained',
]);

/** Each server numbers its events. */
function orderOf(event: ProtocolEvent, reported: Reported): string | undefined {
  const { incarnation, n, act, post } = event;
  if (incarnation < reported.incarnation) return `incarnation ${incarnation} is over`;
  const isNewLife = incarnation > reported.incarnation;
  const last = isNewLife ? 0 : reported.n;
  if (n !== last + 1) return `event ${last + 1} is missing: this is event ${n}`;
  if (isNewLife) return undefined;
  const { next } = reported;
  if (next !== undefined && (act !== next.act || next.matches?.(event) === false)) {
    return `${next.because}: ${next.act} should come next`;
  }
  if (reported.isEnding && !beforeElection.has(act)) {
    return 'its role has ended, and its memory does not agree with its disk yet';
  }
  if (!reported.isUp && act !== 'ClockTicked' && act !== 'Recovered') {
    return `nothing was read back from disk yet (${post.role})`;
  }
  return undefined;
}

/** Forgets all earlier reports of the server, except the snapshot that the disk may have completed. */
const newLife = ({ snapshot }: Reported, incarnation: number): Reported => ({
  ...NOTHING_REPORTED,
  incarnation,
  snapshot,
});

function distinct(states: readonly State[]): readonly State[] {
  const result: State[] = [];
  for (const state of states) {
    if (!result.some((other) => equal(other, state))) result.push(state);
  }
  return result;
}
