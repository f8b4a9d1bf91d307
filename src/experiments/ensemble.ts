/**
 * One ensemble in any world, for an experiment: its clients and its faults. An experiment is a *script*: a
 * generator that yields every step that takes time. So the same script runs in simulation, where `await` is
 * not allowed, and on real servers.
 *
 *   const client = ensemble.client([2]);
 *   yield* client.ask(zk.create('/a'));
 *   yield* ensemble.inject({ action: 'kill', node: 2 });
 *
 * A script that cannot do a step throws an error, and its run proves nothing.
 */

import { all, perform, type Task } from '../base/task.ts';
import { messageOf } from '../base/thrown.ts';
import { ZkError } from '../client/core/program.ts';
import type { SessionObservation } from '../client/core/session-observation.ts';
import type { Injection, ProbeResult } from '../harness/interfaces/primitives.ts';
import type { Service, World, WorldClient } from '../harness/interfaces/world.ts';
import { failureOf } from '../harness/interfaces/world-error.ts';
import type { WireRecording } from '../harness/messages/wire-tap/wire-tap.ts';
import type { Program, SessionView } from '../program/program.ts';
import type { ProtocolEvent } from '../wire/protocol-event.ts';

type Resume = (value: unknown) => void;
/** Starts something and calls back once. */
type Step = (resume: Resume) => void;
export type Script<T> = Generator<Step, T, unknown>;

/** A value that is available at once, or a script that returns it. */
type Question = () => boolean | Script<boolean>;

export type Mode = Extract<ProbeResult, { probe: 'mode' }>['mode'];
export type Attempt<T> =
  | { readonly ok: true; readonly value: T }
  /** The error's code; `timeout` if no answer came. */
  | { readonly ok: false; readonly error: string };

/** The time limit for any step. It is long, because everything takes longer on a loaded host. */
const PATIENCE_MS = 60_000;
const POLL_MS = 50;

export class ScriptError extends Error {
  override readonly name = 'SceneError';
}

export interface SeenEvent {
  /** The world's time at which the harness received the event. */
  readonly atMs: number;
  readonly event: ProtocolEvent;
}

export interface ClientWish {
  readonly sessionTimeoutMs?: number;
  /** Called for each watch event. */
  readonly onNotified?: () => void;
}

export class Ensemble {
  readonly world: World;
  readonly nodes: readonly number[];
  readonly tickMs: number;
  /** A leader or follower that receives no messages for this long stops serving. */
  readonly syncLimitMs: number;
  /** The longest timeout that the servers grant. */
  readonly sessionTimeoutMs: number;
  readonly seed: string;
  /** In the order in which the harness received them. The events of one server are in that server's order. */
  readonly events: SeenEvent[] = [];
  /** Answers the `external` calls of clients, by their target. A script may add more. */
  readonly externals = new Map<string, Service>();
  #nextClient = 1;

  constructor(world: World, options: EnsembleOptions) {
    this.world = world;
    this.seed = options.seed;
    this.nodes = Array.from({ length: options.nodes }, (_, index) => index + 1);
    this.tickMs = options.tickTimeMs;
    this.syncLimitMs = options.tickTimeMs * options.syncLimit;
    this.sessionTimeoutMs = options.sessionTimeoutMs;
    world.on('protocol', (event) =>
      this.events.push({ atMs: this.nowMs(), event: event as ProtocolEvent }),
    );
  }

  nowMs(): number {
    return this.world.nowNs() / 1e6;
  }

  /** Opens a new session on these servers, in any order. With one server, the client always uses that one. */
  client(servers: readonly number[] = this.nodes, wish: ClientWish = {}): Actor {
    const id = this.#nextClient++;
    const { sessionTimeoutMs = this.sessionTimeoutMs, onNotified } = wish;
    const client = this.world.connect({
      id,
      servers,
      sessionTimeoutMs,
      label: `experiment/${id}`,
      observed: (observation) => {
        if ((observation as SessionObservation).type === 'notified') onNotified?.();
      },
    });
    return new Actor(this.world, client);
  }

  *sleep(durationMs: number): Script<void> {
    yield (resume) => this.world.schedule(durationMs, () => resume(undefined));
  }

  *inject(...injections: readonly Injection[]): Script<void> {
    for (const injection of injections) {
      const error = yield* performed(failureOf(this.world.inject(injection)));
      if (error !== undefined) throw new ScriptError(`${injection.action}: ${error}`);
    }
  }

  *modes(): Script<ReadonlyMap<number, Mode>> {
    const found = new Map<number, Mode>();
    for (const node of this.nodes) found.set(node, yield* this.mode(node));
    return found;
  }

  *mode(node: number): Script<Mode> {
    const { mode } = yield* performed(this.world.probe({ probe: 'mode', node }));
    return mode;
  }

  /** Asks repeatedly; returns false after `limitMs`. */
  *until(isSo: Question, limitMs = PATIENCE_MS): Script<boolean> {
    const deadlineMs = this.nowMs() + limitMs;
    for (;;) {
      const answer = isSo();
      if (typeof answer === 'boolean' ? answer : yield* answer) return true;
      if (this.nowMs() >= deadlineMs) return false;
      yield* this.sleep(POLL_MS);
    }
  }

  *must(what: string, isSo: Question): Script<void> {
    if (!(yield* this.until(isSo))) throw new ScriptError(`this did not come: ${what}`);
  }

  /** Waits until every node serves, as a leader, a follower or an equal. */
  *allServe(): Script<void> {
    const idle: readonly Mode[] = ['not-serving', 'unreachable'];
    yield* this.must(
      'all nodes serve',
      function* (this: Ensemble): Script<boolean> {
        const modes = yield* this.modes();
        return ![...modes.values()].some((mode) => idle.includes(mode));
      }.bind(this),
    );
  }

  /** Waits until one server leads and the others follow it. Returns the leader. */
  *serving(nodes: readonly number[] = this.nodes): Script<number> {
    let leader = 0;
    yield* this.must(
      `servers ${nodes.join(', ')} serve`,
      function* (this: Ensemble): Script<boolean> {
        const modes: Mode[] = [];
        for (const node of nodes) modes.push(yield* this.mode(node));
        leader = nodes[modes.findIndex((mode) => mode === 'leader' || mode === 'standalone')] ?? 0;
        const learners = modes.filter((mode) => mode === 'follower' || mode === 'observer');
        return leader > 0 && learners.length === nodes.length - 1;
      }.bind(this),
    );
    return leader;
  }

  others(node: number): readonly number[] {
    return this.nodes.filter((one) => one !== node);
  }

  /** Blocks all messages between the two sides, and verifies this from both sides. */
  *cut(side: readonly number[], rest: readonly number[]): Script<void> {
    yield* this.sever(linksBetween(side, rest));
    yield* this.verify(linksBetween(side, rest), 'blocked');
  }

  *join(side: readonly number[], rest: readonly number[]): Script<void> {
    const links = linksBetween(side, rest);
    yield* this.inject(...links.map(([from, to]) => ({ action: 'join', from, to }) as const));
    yield* this.verify(links, 'open');
  }

  /** Cuts directed links without verifying it, because some scripts have no time for that. */
  *sever(links: readonly Link[]): Script<void> {
    yield* this.inject(...links.map(([from, to]) => ({ action: 'cut', from, to }) as const));
  }

  *verify(links: readonly Link[], state: 'open' | 'blocked'): Script<void> {
    const { world } = this;
    const names = links.map((link) => link.join(' → ')).join(', ');
    yield* this.must(`the links ${names} are ${state}`, function* (): Script<boolean> {
      const probes = links.map(([from, to]) => world.probe({ probe: 'link', from, to }));
      const found = yield* performed(all(probes));
      return found.every((one) => one.state === state);
    });
  }

  /** All messages on the wires so far. */
  wires(): WireRecording {
    const { machines } = this.world;
    const recording = 'wires' in machines ? machines.wires() : undefined;
    if (recording === undefined || recording.dropped > 0) {
      throw new ScriptError('the wires of this world are not read');
    }
    return recording;
  }

  /** The events that a server has reported since the given moment. */
  reported(act: ProtocolEvent['act'], since = 0): readonly SeenEvent[] {
    return this.events.filter(({ atMs, event }) => atMs >= since && event.act === act);
  }
}

export interface EnsembleOptions {
  readonly seed: string;
  readonly nodes: number;
  readonly tickTimeMs: number;
  readonly syncLimit: number;
  readonly sessionTimeoutMs: number;
}

export type Link = readonly [from: number, to: number];

/** Both directions of every pair. */
export function linksBetween(side: readonly number[], rest: readonly number[]): readonly Link[] {
  return side.flatMap((one) =>
    rest.flatMap((other): Link[] => [
      [one, other],
      [other, one],
    ]),
  );
}

/** One client. */
export class Actor {
  readonly #world: World;
  readonly #client: WorldClient;

  constructor(world: World, client: WorldClient) {
    this.#world = world;
    this.#client = client;
  }

  get session(): SessionView {
    return this.#client.session();
  }

  /** Returns the answer. Any error ends the script. */
  *ask<T>(program: Program<T>): Script<T> {
    const outcome = yield* this.attempt(program, PATIENCE_MS);
    if (!outcome.ok) throw new ScriptError(`a client was not served: ${outcome.error}`);
    return outcome.value;
  }

  *attempt<T>(program: Program<T>, withinMs = PATIENCE_MS): Script<Attempt<T>> {
    return yield* this.start(program, withinMs).ending();
  }

  /** Starts a program that runs in parallel to the script. */
  start<T>(program: Program<T>, withinMs = PATIENCE_MS): Running<T> {
    return new Running(this.#world, this.#client, program, withinMs);
  }

  /** Repeats the program until the ensemble is back. It must be safe to run the program several times. */
  *persist<T>(make: () => Program<T>): Script<T> {
    const deadlineNs = this.#world.nowNs() + PATIENCE_MS * 1e6;
    for (;;) {
      const outcome = yield* this.attempt(make());
      if (outcome.ok) return outcome.value;
      const isOver = outcome.error !== 'ConnectionLoss' || this.#world.nowNs() > deadlineNs;
      if (isOver) throw new ScriptError(`a client was not served: ${outcome.error}`);
    }
  }

  /** Stops the client like a crashed or paused process: its session is left to expire. */
  drop(): void {
    this.#client.drop();
  }
}

export class Running<T> {
  #outcome: Attempt<T> | undefined;
  #resume: Resume | undefined;

  constructor(world: World, client: WorldClient, program: Program<T>, withinMs: number) {
    const running = client.run(program, (ended) => {
      timeout.cancel();
      this.#end(
        ended.ok
          ? { ok: true, value: ended.value as T }
          : { ok: false, error: nameOf(ended.error) },
      );
    });
    const timeout = world.schedule(withinMs, () => {
      running.cancel();
      this.#end({ ok: false, error: 'timeout' });
    });
  }

  #end(outcome: Attempt<T>): void {
    if (this.#outcome !== undefined) return;
    this.#outcome = outcome;
    this.#resume?.(undefined);
  }

  /** Undefined while the program is running. */
  get outcome(): Attempt<T> | undefined {
    return this.#outcome;
  }

  *ending(): Script<Attempt<T>> {
    if (this.#outcome === undefined) {
      yield (resume) => {
        this.#resume = resume;
      };
    }
    return this.#outcome as Attempt<T>;
  }
}

function nameOf(error: unknown): string {
  if (error instanceof ZkError) return error.code;
  return messageOf(error);
}

/** A step of a script that waits for a task of the world. */
function* performed<T>(task: Task<T>): Script<T> {
  return (yield (resume) => perform(task, resume)) as T;
}

/** A step of a script that waits for a promise. Only worlds of real servers have such steps. */
export function* awaited<T>(work: Promise<T>): Script<T> {
  const settled = (yield (resume) => {
    work.then(
      (value) => resume({ value }),
      (error: unknown) => resume({ error }),
    );
  }) as { readonly value: T } | { readonly error: unknown };
  if ('error' in settled) throw new ScriptError(String(settled.error));
  return settled.value;
}

export type Ending = { readonly ok: true } | { readonly ok: false; readonly error: string };

/** Runs a script to its end. Callbacks may come at once or later. */
export function play(script: Script<void>, done: (ending: Ending) => void): void {
  const advance = (first: unknown): void => {
    let value = first;
    for (;;) {
      let isAtOnce = true;
      let hasCome = false;
      let step: IteratorResult<Step, void>;
      try {
        step = script.next(value);
      } catch (error) {
        done({ ok: false, error: messageOfError(error) });
        return;
      }
      if (step.done === true) {
        done({ ok: true });
        return;
      }
      step.value((answer) => {
        if (!isAtOnce) {
          advance(answer);
          return;
        }
        hasCome = true;
        value = answer;
      });
      isAtOnce = false;
      if (!hasCome) return;
    }
  };
  advance(undefined);
}

function messageOfError(error: unknown): string {
  if (error instanceof ScriptError) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
