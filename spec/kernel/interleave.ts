/**
 * Searches for a behaviour of a model that has the steps of several nodes, each node's in its own order. The search is depth
 * first and tries the earliest step first, so it seldom goes back in a correct run. It remembers the states that led nowhere.
 */

import { initialStates, type Params, type Spec } from './model.ts';
import { type Read, readsOf } from './reads.ts';
import { Attempts, type Refusal, type SeenStep } from './seen-step.ts';
import { actionNamed } from './step.ts';
import { StateTable } from './store.ts';
import { at, putAt } from './value.ts';

export interface SearchLimits {
  /** A step is seen at most so long after it happened. With Infinity, times only decide which order is tried first. */
  readonly maxDelay: number;
  /** Actions that lose no behaviour if they are taken as soon as they are allowed. No other order is tried for them. */
  readonly eager: readonly string[];
  /** The search may try so many steps, beside those that one pass needs. */
  readonly budget: number;
}

export interface Interleaving<S, Seen> {
  /** `refused` means that every order was tried. */
  readonly outcome: 'followed' | 'refused' | 'budget-used';
  /** The length of the longest behaviour that was found, and its last state. */
  readonly taken: number;
  readonly state: S;
  /** The next steps of the nodes that this state does not allow, the earliest first. */
  readonly refused: readonly (Refusal & { readonly step: Seen })[];
  /** The parts of the state that led to the first of them, with the steps that last changed them. */
  readonly reads: readonly Read<Seen>[];
  /** For each node, the most steps that any order took. */
  readonly reached: readonly number[];
  /** For each `sometimes` of the model, the number of states of the followed behaviour in which it holds. */
  readonly witnessed: Readonly<Record<string, number>>;
}

/** The last step of a behaviour, with all of its parameters. */
interface Trail<Seen> {
  readonly step: Seen;
  readonly params: Params;
  readonly before: Trail<Seen> | undefined;
}

/** A state of the current behaviour, and how far its successors have been tried. */
interface Frame<S, Seen> {
  /** Most old states are dropped, and computed again if the search comes back. */
  state: S | undefined;
  /** Undefined for an initial state. */
  readonly trail: Trail<Seen> | undefined;
  /** For each node, the number of steps that are taken. */
  readonly places: readonly number[];
  readonly witnesses: readonly string[];
  /** The nodes whose next steps are still to be tried, and the next choice of parameters for the first of them. */
  readonly untried: number[];
  choice: number;
}

/** So many of the latest states are kept, and one in so many of the others. */
const KEPT_STATES = 128;

/** Throws ModelFailure. A step that breaks an invariant counts as not allowed, because another order may keep the invariant. */
export function interleave<S extends object, Seen extends SeenStep>(
  spec: Spec<S>,
  streams: readonly (readonly Seen[])[],
  { maxDelay, eager, budget }: SearchLimits,
): Interleaving<S, Seen> {
  const total = streams.reduce((sum, { length }) => sum + length, 0);
  const attempts = new Attempts(spec);
  const starts = initialStates(spec);
  const deadEnds = new DeadEnds(at(starts, 0));
  const witnesses = Object.entries(spec.sometimes ?? {});
  const reached = streams.map(() => 0);
  const path: Frame<S, Seen>[] = [];
  const origin: readonly number[] = [...reached];
  const first = at(starts, 0);
  let longest = {
    taken: 0,
    start: first,
    state: first,
    places: origin,
    trail: undefined as Trail<Seen> | undefined,
  };
  let triesLeft = budget + total * streams.length;

  const nextOf = (places: readonly number[], node: number): Seen =>
    streams[node]?.[places[node] as number] as Seen;
  const isEager = (step: Seen): boolean => eager.includes(step.action) && attempts.isWhole(step);

  /** The nodes whose next step may have been the first of all that are left, the earliest first. */
  function candidates(places: readonly number[]): number[] {
    const timeOf = (node: number): number => nextOf(places, node)?.time ?? Infinity;
    let first = Infinity;
    for (let node = 0; node < places.length; node++) first = Math.min(first, timeOf(node));
    const nodes: number[] = [];
    for (let node = 0; node < places.length; node++) {
      const step: Seen | undefined = nextOf(places, node);
      if (step !== undefined && (step.since ?? step.time) <= first + maxDelay) nodes.push(node);
    }
    return nodes.length < 2 ? nodes : nodes.sort((a, b) => timeOf(a) - timeOf(b));
  }

  function enter(state: S, places: readonly number[], trail?: Trail<Seen>): void {
    const untried = candidates(places);
    const rankOf = (node: number): number => (isEager(nextOf(places, node)) ? 0 : 1);
    if (untried.length > 1) untried.sort((a, b) => rankOf(a) - rankOf(b));
    const held = witnesses.filter(([, holds]) => holds(state)).map(([name]) => name);
    if (path.length > longest.taken)
      longest = { taken: path.length, start: stateAt(0), state, places, trail };
    path.push({ state, trail, places, witnesses: held, untried, choice: 0 });
    const old = path.length - KEPT_STATES;
    if (old % KEPT_STATES > 0) at(path, old).state = undefined;
  }

  function stateAt(depth: number): S {
    const frame = at(path, depth);
    frame.state ??= after(stateAt(depth - 1), frame.trail as Trail<Seen>);
    return frame.state;
  }

  const after = (state: S, { step, params }: Trail<Seen>): S =>
    actionNamed(spec, step.action).next(state, params);

  /** The states of the longest behaviour, and the one to which a step leads that breaks an invariant. */
  function* behaviourTo(last: S, refused: Seen): Generator<readonly [S, Seen | undefined]> {
    const trails: Trail<Seen>[] = [];
    for (let one = longest.trail; one !== undefined; one = one.before) trails.push(one);
    let state = longest.start;
    yield [state, undefined];
    for (const trail of trails.reverse()) {
      state = after(state, trail);
      yield [state, trail.step];
    }
    yield [last, refused];
  }

  function explain({ step, ...refusal }: Refusal & { readonly step: Seen }): Read<Seen>[] {
    const [use, state] = attempts.refuser(longest.state, step, refusal);
    return readsOf(use, state, behaviourTo(state, step));
  }

  function tryNext(frame: Frame<S, Seen>, state: S, node: number): void {
    const step = nextOf(frame.places, node);
    const tried = attempts.make(state, step, frame.choice++);
    if (tried.isLast) {
      frame.untried.shift();
      frame.choice = 0;
    }
    if (!('after' in tried)) return;
    if (isEager(step)) frame.untried.length = 0;
    const places = putAt(frame.places, node, at(frame.places, node) + 1);
    reached[node] = Math.max(at(reached, node), at(places, node));
    if (!deadEnds.has(places, tried.after))
      enter(tried.after, places, { step, params: tried.params, before: frame.trail });
  }

  function end(outcome: Interleaving<S, Seen>['outcome']): Interleaving<S, Seen> {
    const { taken, state, places } = longest;
    const refused = candidates(places).flatMap((node) => {
      const step = nextOf(places, node);
      const refusal = attempts.nearest(state, step, budget + total * streams.length);
      return refusal === undefined ? [] : { ...refusal, step };
    });
    const frames = outcome === 'followed' ? path : [];
    const counts = witnesses.map(
      ([name]) => [name, frames.filter((frame) => frame.witnesses.includes(name)).length] as const,
    );
    const reads = refused[0] === undefined ? [] : explain(refused[0]);
    return {
      outcome,
      taken,
      state,
      refused,
      reads,
      reached,
      witnessed: Object.fromEntries(counts),
    };
  }

  for (const start of starts) {
    enter(start, origin);
    for (let frame = path.at(-1); frame !== undefined; frame = path.at(-1)) {
      if (path.length > total) return end('followed');
      const state = stateAt(path.length - 1);
      const node = frame.untried[0];
      if (node === undefined) {
        deadEnds.add(frame.places, state);
        path.pop();
      } else if (triesLeft-- > 0) tryNext(frame, state, node);
      else return end('budget-used');
    }
  }
  return end('refused');
}

/** The states from which the remaining steps cannot be taken in any order. */
class DeadEnds {
  readonly #table: StateTable;
  /** Each entry is here twice: as its places alone, and with the number of its state. So most states need no number. */
  readonly #keys = new Set<string>();
  /** A state is numbered faster beside a similar one. */
  #last: readonly [state?: object, number?: number] = [];

  constructor(example: object) {
    this.#table = new StateTable(Object.keys(example));
  }

  add(places: readonly number[], state: object): void {
    const key = places.join();
    this.#keys.add(key).add(`${key} ${this.#numberOf(state)}`);
  }

  has(places: readonly number[], state: object): boolean {
    if (this.#keys.size === 0) return false;
    const key = places.join();
    return this.#keys.has(key) && this.#keys.has(`${key} ${this.#numberOf(state)}`);
  }

  #numberOf(state: object): number {
    const number = this.#table.add(state, ...this.#last);
    this.#last = [state, number];
    return number;
  }
}
