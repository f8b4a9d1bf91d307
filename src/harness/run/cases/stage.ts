/** The moves of one case: requests, restarts and the passing of time. It keeps all that happens, for the story and the comparisons. */
import { required } from '../../../base/assert.ts';
import { sleep, type Task } from '../../../base/task.ts';
import type { Ending } from '../../history/outcome.ts';
import type { EntityId } from '../../interfaces/entities.ts';
import type { Fate, Line } from '../../interfaces/service-calls.ts';
import type { Move, Role, Send, Span } from '../../plan/plan-case.ts';
import { awaitServing } from '../../world/shared/ensemble.ts';
import type { Run } from '../run.ts';
import { type CallWatch, isWork, keyOf, type Rhythm, type SeenCall } from './call-watch.ts';
import { type CaseFaults, endOfSpan, type Heal } from './case-faults.ts';
import type { Request, Requests, Sender, Subject } from './requests.ts';
import type { Timing } from './timing.ts';

/** What all cases of a run share. */
export interface Tools {
  readonly run: Run;
  readonly timing: Timing;
  readonly calls: CallWatch;
  readonly requests: Requests;
  readonly faults: CaseFaults;
  /** By the name of a request, once it has run alone. */
  readonly rhythms: Map<
    string,
    Rhythm & { readonly lengthMs: number; readonly hasBackground: boolean }
  >;
}

/** A request that has been sent. */
export interface Actor {
  readonly request: Request;
  /** The index of its invocation in the history. */
  readonly entry: number;
  readonly startNs: number;
  endNs?: number;
  ending?: Ending;
  isHeld?: boolean;
}

export type Happening =
  | { readonly is: 'begin' | 'end'; readonly actor: Actor }
  | { readonly is: 'call' | 'release'; readonly seen: SeenCall; readonly actor: Actor | undefined }
  | { readonly is: 'note'; readonly text: string };

/** A move that has run without interference. */
export interface Played {
  readonly move: Move;
  readonly actor: Actor | undefined;
  readonly work: readonly SeenCall[];
}

const SPAN_TEXTS: Readonly<Record<Span, string>> = {
  minutes: '20 minutes pass',
  midnight: 'midnight passes',
  days: 'three days pass',
  month: 'the month ends',
};
export const describeSpan = (span: Span): string => SPAN_TEXTS[span];

/** An entity may need so many levels of others. More would be a circle. */
const PARENTS_MAX = 8;
/** A worker that has made calls before gets so long for its first call after a restart. */
const WORKER_START_MS = 10_000;
const POLL_MS = 20;

/** The case cannot go on, because a request could not be generated or an entity could not be created. */
export class Unplayable extends Error {
  override readonly name = 'Unplayable';
}

export class Stage {
  readonly tools: Tools;
  readonly subject: Subject;
  readonly happenings: Happening[] = [];
  readonly marks = new Map<SeenCall, string>();
  readonly roles = new Map<Request, Role>();
  /** Decides the fate of the calls during the main move. */
  trap: ((seen: SeenCall, moment: 'request' | 'reply') => Fate) | undefined;
  readonly #open = new Set<Actor>();
  readonly #owners = new Map<Line, Actor | undefined>();
  readonly #listed = new Map<SeenCall, Actor | undefined>();
  /** The rhythms of the moves whose background work may still run. */
  #pending: (Rhythm | undefined)[] = [];

  constructor(tools: Tools, subject: Subject) {
    this.tools = tools;
    this.subject = subject;
    this.resume();
  }

  /** The calls of the nodes belong to this stage again. */
  resume(): this {
    const { calls } = this.tools;
    calls.noted = (text) => this.note(text);
    calls.isRequestOpen = () => this.#open.size > 0;
    calls.intercept = (seen, moment) => {
      const fate = this.trap?.(seen, moment);
      if (isWork(seen) || fate !== undefined || seen.meaning.effect === 'control') this.#list(seen);
      return fate;
    };
    return this;
  }

  /** A call belongs to the open request of its node. Of several, that one has it which has used its connection last. */
  #list(seen: SeenCall): void {
    if (this.#listed.has(seen)) return;
    const { line } = seen.call;
    const candidates = [...this.#open].filter(
      ({ request, isHeld }) => request.node === line.node && !isHeld,
    );
    const last = this.#owners.get(line);
    const actor = seen.isPoll
      ? undefined
      : (candidates.find((one) => one === last) ?? candidates.at(-1));
    this.#owners.set(line, actor);
    this.#listed.set(seen, actor);
    this.happenings.push({ is: 'call', seen, actor });
  }

  actorOf(seen: SeenCall): Actor | undefined {
    this.#list(seen);
    return this.#listed.get(seen);
  }

  wasReleased(seen: SeenCall): boolean {
    return this.happenings.some((one) => one.is === 'release' && one.seen === seen);
  }

  get actors(): readonly Actor[] {
    return this.happenings.flatMap((one) => (one.is === 'begin' ? one.actor : []));
  }

  note(text: string): void {
    this.happenings.push({ is: 'note', text });
  }

  /** Generates the request, and creates the entities that it needs. */
  *prepare({ f, variant }: Send, sender: Sender, subject = this.subject): Task<Request> {
    const request = this.tools.requests.draw(f, subject, sender);
    if (request === undefined) throw new Unplayable(`draw() gave no ${f}`);
    yield* this.#provide(request, variant, 0);
    return request;
  }

  *#provide(request: Request, variant: Send['variant'], depth: number): Task {
    const { requests } = this.tools;
    const { entities } = this.subject;
    const { references } = request;
    const targetOf = (reference: string): string => {
      const twin = reference.endsWith(':2') ? reference.slice(0, -2) : `${reference}:2`;
      if (variant === 'sibling') return reference === references.at(-1) ? twin : reference;
      return variant === 'swapped' && references.includes(twin) ? twin : reference;
    };
    for (const reference of references.map(targetOf)) {
      if (entities.has(reference)) continue;
      const creator = requests.creatorOf(reference, requests.senderAt(0), this.subject);
      if (creator === undefined || depth > PARENTS_MAX)
        throw new Unplayable(`no request can create {${reference}} for ${request.operation.f}`);
      yield* this.#provide(creator, undefined, depth + 1);
      const { ending } = yield* this.send(creator, reference);
      yield* this.settle();
      if (!entities.has(reference))
        throw new Unplayable(`${creator.operation.f} failed with ${ending?.error}`);
    }
    if (references.length === 0) return;
    const idOf = (one: string): EntityId => required(entities.get(targetOf(one)), 'an entity');
    const ids = Object.fromEntries(references.map((one) => [one, idOf(one)]));
    request.choices = { ...request.choices, entities: ids };
  }

  /** The first two entities of a kind that a case creates are those that its later requests use. */
  *send(request: Request, reference?: string): Task<Actor> {
    const { run, requests, rhythms } = this.tools;
    const actor: Actor = {
      request,
      entry: run.recorder.entries.length,
      startNs: run.world.nowNs(),
    };
    this.happenings.push({ is: 'begin', actor });
    this.#pending.push(rhythms.get(request.operation.f));
    this.#open.add(actor);
    const ending = yield* requests.send(request);
    this.#open.delete(actor);
    Object.assign(actor, { ending, endNs: run.world.nowNs() });
    this.happenings.push({ is: 'end', actor });
    const { created } = ending;
    if (created === undefined) return actor;
    const { entities } = this.subject;
    const name = reference ?? [created.kind, `${created.kind}:2`].find((one) => !entities.has(one));
    if (name !== undefined) entities.set(name, created.id);
    return actor;
  }

  /** Returns the task that carries out the move. All that has to come before it has happened by then. */
  *ready(move: Move): Task<Task<Actor | undefined>> {
    switch (move.do) {
      case 'send':
        return this.send(yield* this.prepare(move, this.tools.requests.senderAt(0)));
      case 'skip-time':
        return this.skipTime(move.span);
      case 'restart':
        this.note(`node ${move.node} is killed, and starts again`);
        return this.restart(move.node, yield* this.tools.faults.kill(move.node));
      case 'idle':
        return this.#idle();
    }
  }

  *play(move: Move): Task<Played> {
    const { calls } = this.tools;
    const task = yield* this.ready(move);
    calls.beginMove();
    const actor = yield* task;
    yield* this.settle();
    return { move, actor, work: calls.work };
  }

  *#idle(): Task<undefined> {
    this.expectAnyWork();
  }

  *skipTime(span: Span): Task<undefined> {
    const { run, calls, requests } = this.tools;
    const { machines } = run.world;
    if (machines.kind !== 'programs') throw new Unplayable('only a simulation can let days pass');
    // The timeout of a call that is under way would expire, although the service responds at once.
    while (calls.isBusy) yield* sleep(run.world, 1);
    const now = new Date(machines.skipTime((nowMs) => endOfSpan(span, nowMs))).toISOString();
    requests.logOut();
    this.note(
      `${describeSpan(span)} for all nodes and services: it is ${now.slice(0, 16).replace('T', ' ')}`,
    );
    this.expectAnyWork();
  }

  *restart(node: number, heal: Heal): Task<undefined> {
    const { run, calls } = this.tools;
    const { world, plan, nemesis } = run;
    const startNs = world.nowNs();
    yield* heal();
    if (node <= plan.cluster.nodes) yield* this.awaitServing([node]);
    const isStarting = (): boolean =>
      node > plan.cluster.nodes && (calls.lastCallNs(node) ?? Infinity) < startNs;
    while (isStarting() && world.nowNs() < startNs + WORKER_START_MS * 1e6 && !nemesis.isDecided)
      yield* sleep(world, POLL_MS);
    this.expectAnyWork();
  }

  *awaitServing(nodes: readonly number[]): Task {
    const { world, plan, nemesis, word } = this.tools.run;
    yield* awaitServing(world, nodes, plan.final.timeoutMs, () => nemesis.isDecided, word);
  }

  /** The next `settle` waits as long as for a request that has never run. */
  expectAnyWork(): void {
    this.#pending.push(undefined);
  }

  get #rhythm(): Rhythm {
    const { calls, timing } = this.tools;
    const rhythms = this.#pending.map((rhythm) => rhythm ?? calls.patientRhythm);
    return {
      gapMs: Math.max(timing.gapMs, ...rhythms.map(({ gapMs }) => gapMs)),
      polls: new Set(rhythms.flatMap(({ polls }) => [...polls])),
    };
  }

  /** Waits for the background work that can run while a call is held. */
  *pause(limitMs: number): Task {
    yield* this.tools.calls.awaitQuiet(this.#rhythm, limitMs);
  }

  /** Waits for the background work of the moves so far. After a burst, a long queue of work is no sign of an endless loop. */
  *settle(mayHaveQueue = false): Task {
    const { calls, timing } = this.tools;
    const isQuiet = yield* calls.awaitQuiet(this.#rhythm, timing.endlessMs);
    if (!isQuiet && !mayHaveQueue) calls.acceptAsIdle(timing.endlessMs / 2);
    this.#pending = [];
  }

  /** Remembers how long the request and its background work take. */
  learnRhythm({ actor, work }: Played): void {
    if (actor?.endNs === undefined) return;
    const { rhythms, calls } = this.tools;
    const { f } = actor.request.operation;
    const known = rhythms.get(f);
    const polls = new Set(known?.polls);
    let gapMs = known?.gapMs ?? 0;
    let lastNs = actor.endNs;
    for (const { step, isPoll, sentNs, answeredNs = sentNs } of work) {
      if (isPoll) polls.add(keyOf(step));
      // Work may become due only after several polls.
      const waitedMs = (sentNs - lastNs) / 1e6;
      if (!isPoll || waitedMs > calls.periodMsOf(step)) gapMs = Math.max(gapMs, 1.2 * waitedMs);
      lastNs = Math.max(lastNs, answeredNs);
    }
    const lengthMs = Math.min(known?.lengthMs ?? Infinity, (actor.endNs - actor.startNs) / 1e6);
    const hasBackground = known?.hasBackground === true || lastNs > actor.endNs;
    rhythms.set(f, { gapMs, polls, lengthMs, hasBackground });
  }
}
