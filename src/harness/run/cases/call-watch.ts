/**
 * Follows the calls of all nodes to their services. It tells work from the polls and heartbeats of an idle application, and so knows when
 * the background work of a request is done.
 */
import { sleep, type Task } from '../../../base/task.ts';
import type {
  CallMeaning,
  CallObserver,
  Fate,
  Line,
  ServiceCall,
} from '../../interfaces/service-calls.ts';
import type { UsedServices } from '../../interfaces/used-services.ts';
import type { World } from '../../interfaces/world.ts';
import type { Step } from '../../plan/plan-case.ts';
import type { Timing } from './timing.ts';

export interface SeenCall {
  readonly call: ServiceCall;
  readonly meaning: CallMeaning;
  /** Its `nth` is 0 unless the call is work. */
  step: Step;
  readonly sentNs: number;
  answeredNs: number | undefined;
  /** An idle application sends it too, so only its reply can show that it has found work. */
  readonly isPoll: boolean;
  /** It has left together with the call before it. */
  readonly isPipelined: boolean;
}

/** How long the application may be silent before its work goes on. */
export interface Rhythm {
  readonly gapMs: number;
  /** The keys of the polls that pick up the work. */
  readonly polls: ReadonlySet<string>;
}

interface IdleCall {
  readonly replies: Set<string>;
  last: SeenCall;
  /** The longest time between two such calls. */
  periodMs: number;
}

export const keyOf = ({ service, name }: Pick<Step, 'service' | 'name'>): string =>
  `${service}: ${name}`;

export const isWork = ({ step }: SeenCall): boolean => step.nth > 0;

const replyShapeOf = ({ call }: SeenCall): string =>
  call.reply?.text.replace(/[1-9][\d.]*/g, 'n') ?? '';

/** Such as `SELECT 0` or `(nil)`. */
export const hasEmptyReply = ({ call }: SeenCall): boolean =>
  /(^| )0$|^\((nil|empty)\)$/.test(call.reply?.text ?? '');

/** The protocol of a user's service shows only the words of a call. */
const plainMeaningOf = (text: string): CallMeaning => ({
  name: text.replace(/\S*\d\S*/g, '?'),
  effect: 'write',
  data: undefined,
});

/** So many calls show enough of an idle application. */
const IDLE_CALLS = 300;
/** A call that finds nothing after so long a silence comes from a timer. */
const TIMER_SILENCE_NS = 200e6;

export class CallWatch implements CallObserver {
  /** Gets each call before it reaches the service, and again before its reply reaches the node. */
  intercept: ((seen: SeenCall, moment: 'request' | 'reply') => Fate) | undefined;
  noted: (text: string) => void = () => {};
  /** True while a client waits for a response. */
  isRequestOpen: () => boolean = () => false;
  readonly #world: World;
  readonly #services: UsedServices;
  readonly #timing: Timing;
  readonly #seen = new WeakMap<ServiceCall, SeenCall>();
  readonly #lastOfLine = new WeakMap<Line, SeenCall>();
  readonly #lastOfNodeNs = new Map<number, number>();
  readonly #unanswered = new Set<SeenCall>();
  /** The connections that have had no call yet, each with the time of its first bytes. */
  readonly #openedNs = new Map<Line, number>();
  readonly #idle = new Map<string, IdleCall>();
  /** The keys of the calls that have been work with a result. */
  readonly #working = new Set<string>();
  readonly #counts = new Map<string, number>();
  /** The work since the last `beginMove`. */
  #work: SeenCall[] = [];
  #observed: SeenCall[] | undefined;
  #lastWorkNs = 0;

  constructor(world: World, services: UsedServices, timing: Timing) {
    this.#world = world;
    this.#services = services;
    this.#timing = timing;
  }

  /** The steps are counted from here. */
  beginMove(): void {
    this.#counts.clear();
    this.#work = [];
  }

  get work(): readonly SeenCall[] {
    return this.#work.filter(isWork);
  }

  /** One call of each kind that an idle application sends. */
  get idleCalls(): readonly SeenCall[] {
    return Array.from(this.#idle.values(), ({ last }) => last);
  }

  /** Work that follows the start of a node looks like a timer at first, but it does not come again. */
  hasTimerWithin(lengthMs: number): boolean {
    const sinceNs = this.#world.nowNs() - lengthMs * 1e6;
    return this.idleCalls.some(({ answeredNs = Infinity }) => answeredNs > sinceNs);
  }

  periodMsOf(step: Step): number {
    return this.#idle.get(keyOf(step))?.periodMs ?? 0;
  }

  lastCallNs(node: number): number | undefined {
    return this.#lastOfNodeNs.get(node);
  }

  /** True if a call of the last moments has no reply yet, a node is logging in, or a service is about to call a node. */
  get isBusy(): boolean {
    const sinceNs = this.#world.nowNs() - this.#timing.blockedMs * 1e6;
    for (const seen of this.#unanswered) if (seen.sentNs < sinceNs) this.#unanswered.delete(seen);
    const loginsSinceNs = this.#world.nowNs() - this.#timing.loginMs * 1e6;
    for (const [line, atNs] of this.#openedNs)
      if (atNs <= loginsSinceNs) this.#openedNs.delete(line);
    if (this.#unanswered.size > 0 || this.#openedNs.size > 0) return true;
    return this.#services.all.values().some((service) => service.isBusy?.());
  }

  opened(line: Line): void {
    this.#openedNs.set(line, this.#world.nowNs());
  }

  sent(call: ServiceCall): Fate {
    this.#openedNs.delete(call.line);
    const seen = this.#see(call);
    if (seen.meaning.effect !== 'control') {
      this.#lastOfLine.set(call.line, seen);
      this.#unanswered.add(seen);
      this.#observed?.push(seen);
      const idle = this.#idle.get(keyOf(seen.step));
      if (idle !== undefined) idle.last = seen;
      if (!seen.isPoll) this.#countWork(seen);
    }
    return this.intercept?.(seen, 'request');
  }

  answered(call: ServiceCall): Fate {
    const seen = this.#seen.get(call) ?? this.#see(call);
    const key = keyOf(seen.step);
    seen.answeredNs = this.#world.nowNs();
    this.#unanswered.delete(seen);
    if (this.#idle.get(key)?.replies.has(replyShapeOf(seen)) === false && !isWork(seen)) {
      if (!hasEmptyReply(seen)) this.#countWork(seen);
    } else if (this.#isOfUnknownTimer(seen)) {
      this.#addIdle([seen], 0);
      seen.step = { ...seen.step, nth: 0 };
    }
    if (isWork(seen)) {
      this.#lastWorkNs = seen.answeredNs;
      if (!hasEmptyReply(seen)) this.#working.add(key);
    }
    return this.intercept?.(seen, 'reply');
  }

  #see(call: ServiceCall): SeenCall {
    const { service, node } = call.line;
    const meaning = (this.#services.get(service).meaningOf ?? plainMeaningOf)(call.wholeText);
    const previous = this.#lastOfLine.get(call.line);
    const sentNs = this.#world.nowNs();
    // All commits have the same text, so a commit belongs to the call before it.
    const owner = meaning.effect === 'commit' ? previous : undefined;
    const name = owner ? `${meaning.name} after ${owner.meaning.name}` : meaning.name;
    const step = { service, name, nth: 0 };
    const seen: SeenCall = {
      call,
      meaning,
      step,
      sentNs,
      answeredNs: undefined,
      isPoll: owner ? !isWork(owner) : this.#idle.has(keyOf(step)),
      isPipelined:
        previous !== undefined &&
        previous.answeredNs === undefined &&
        sentNs - previous.sentNs < 1e5,
    };
    this.#seen.set(call, seen);
    this.#lastOfNodeNs.set(node, sentNs);
    return seen;
  }

  #countWork(seen: SeenCall): void {
    const key = keyOf(seen.step);
    const nth = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, nth);
    seen.step = { ...seen.step, nth };
    this.#work.push(seen);
  }

  #isOfUnknownTimer(seen: SeenCall): boolean {
    if (!isWork(seen) || !hasEmptyReply(seen) || this.#working.has(keyOf(seen.step))) return false;
    return !this.isRequestOpen() && seen.sentNs - this.#lastWorkNs > TIMER_SILENCE_NS;
  }

  /** `lengthMs` is the time in which these calls were seen, up to now. */
  #addIdle(calls: readonly SeenCall[], lengthMs: number): void {
    const endNs = this.#world.nowNs();
    const previousNs = new Map<string, number>();
    for (const seen of calls) {
      if (seen.meaning.effect === 'commit') continue;
      const key = keyOf(seen.step);
      const idle = this.#idle.get(key) ?? { replies: new Set(), last: seen, periodMs: 0 };
      const gapNs = seen.sentNs - (previousNs.get(key) ?? endNs - lengthMs * 1e6);
      previousNs.set(key, seen.sentNs);
      idle.periodMs = Math.max(idle.periodMs, gapNs / 1e6);
      idle.replies.add(replyShapeOf(seen));
      idle.last = seen;
      this.#idle.set(key, idle);
    }
  }

  /** Learns what the application sends while it gets no requests. */
  *observeIdle(): Task {
    const world = this.#world;
    const { startUpMs, idleMs } = this.#timing;
    yield* sleep(world, startUpMs);
    // A worker may wait in a call that it has sent at its start.
    const observed = [...this.#unanswered];
    const startNs = world.nowNs();
    const passedMs = (): number => (world.nowNs() - startNs) / 1e6;
    this.#observed = observed;
    while (passedMs() < idleMs && observed.length < IDLE_CALLS) yield* sleep(world, idleMs / 20);
    this.#observed = undefined;
    this.#addIdle(observed, passedMs());
    this.#working.clear();
  }

  /** For work whose rhythm is not known yet. */
  get patientRhythm(): Rhythm {
    const { patientMs, gapMs } = this.#timing;
    // Frequent polls make a long wait expensive.
    const periods = Array.from(this.#idle.values(), ({ periodMs }) => periodMs || Infinity);
    const affordableMs = Math.max(gapMs, 30 * Math.min(...periods));
    return { gapMs: Math.min(patientMs, affordableMs), polls: new Set(this.#idle.keys()) };
  }

  /** Returns false if the work has not ended within `limitMs`. */
  *awaitQuiet({ gapMs, polls }: Rhythm, limitMs: number): Task<boolean> {
    const world = this.#world;
    const startNs = world.nowNs();
    for (;;) {
      const sinceNs = Math.max(startNs, this.#lastWorkNs, this.#work.at(-1)?.sentNs ?? 0);
      const silentMs = (world.nowNs() - sinceNs) / 1e6;
      const isPolled = [...polls].every((key) => this.#hasPolled(key, sinceNs));
      if (silentMs >= gapMs && isPolled && !this.isBusy) return true;
      if (world.nowNs() - startNs >= limitMs * 1e6) return false;
      yield* sleep(world, Math.max(gapMs - silentMs, silentMs / 4, 1));
    }
  }

  /** A poll that waits inside the service would have got the work already. */
  #hasPolled(key: string, sinceNs: number): boolean {
    const { last, periodMs } = this.#idle.get(key) as IdleCall;
    const isOverdue = this.#world.nowNs() - sinceNs > 1.5 * periodMs * 1e6;
    return last.sentNs > sinceNs || last.answeredNs === undefined || isOverdue;
  }

  /** Call it if the work does not end. The calls of its last part then count as idle. */
  acceptAsIdle(lengthMs: number): void {
    const sinceNs = this.#world.nowNs() - lengthMs * 1e6;
    const recent = this.work.filter(({ sentNs }) => sentNs > sinceNs);
    this.#addIdle(recent, lengthMs);
    const keys = new Set(recent.map(({ step }) => keyOf(step)));
    this.#work = this.#work.filter(({ step }) => !keys.has(keyOf(step)));
  }
}
