/**
 * A client for systems that have no client core of their own. Its programs sleep, read the clock and make `external`
 * calls. In worlds of real servers the services of the workload answer those, and they may be async functions. For
 * a simulation a subclass answers them itself, over simulated connections.
 */
import type { Effects } from '../../base/core.ts';
import type {
  ClientCall,
  ClientEffect,
  ClientEvent,
  ClientOptions,
  Program,
  ProgramId,
  SessionView,
} from '../../program/program.ts';
import type { ClientCore } from '../interfaces/client-driver.ts';

interface Waiting {
  readonly program: ProgramId;
  readonly body: Program<unknown>;
}

export type Answer = { readonly value: unknown } | { readonly error: unknown };

export class ProgramClient implements ClientCore {
  protected readonly options: ClientOptions;
  readonly #waiting = new Map<number, Waiting>();
  #nextToken = 1;
  #wallMs = 0;

  constructor(options: ClientOptions) {
    this.options = options;
  }

  /** This client has no real session: each operation stands alone. */
  get session(): SessionView {
    return {
      state: 'connected',
      sessionId: 0n as SessionView['sessionId'],
      negotiatedTimeoutMs: this.options.sessionTimeoutMs,
      lastContactMs: 0,
      lastAnsweredSendMs: 0,
      server: undefined,
    };
  }

  step(event: ClientEvent, effects: Effects<ClientEffect>): void {
    this.#wallMs = event.wallMs;
    switch (event.type) {
      case 'program-submitted':
        this.#advance(event, { value: undefined }, event.now, effects);
        return;
      case 'program-cancelled':
        for (const [token, { program }] of this.#waiting) {
          if (program === event.program) this.#waiting.delete(token);
        }
        return;
      case 'external-completed':
        this.answer(event.external, { value: event.value }, event.now, effects);
        return;
      case 'external-failed':
        this.answer(event.external, { error: event.error }, event.now, effects);
        return;
      case 'timer-fired':
        this.answer(Number(event.timer), { value: undefined }, event.now, effects);
        return;
      default:
        this.connectionEvent(event, effects);
    }
  }

  /** Resumes the program that waits for this call, unless it was cancelled. */
  protected answer(
    call: number,
    answer: Answer,
    now: number,
    effects: Effects<ClientEffect>,
  ): void {
    const waiting = this.#waiting.get(call);
    this.#waiting.delete(call);
    if (waiting !== undefined) this.#advance(waiting, answer, now, effects);
  }

  protected external(
    call: number,
    target: string,
    value: unknown,
    effects: Effects<ClientEffect>,
  ): void {
    effects.push({ type: 'external-requested', external: call, target, value });
  }

  protected connectionEvent(_event: ClientEvent, _effects: Effects<ClientEffect>): void {}

  #advance(
    { program, body }: Waiting,
    first: Answer,
    now: number,
    effects: Effects<ClientEffect>,
  ): void {
    let answer: Answer | undefined = first;
    try {
      while (answer !== undefined) {
        const step: IteratorResult<ClientCall, unknown> =
          'error' in answer ? body.throw(answer.error) : body.next(answer.value);
        if (step.done === true) {
          const outcome = { ok: true, value: step.value } as const;
          effects.push({ type: 'program-ended', program, outcome });
          return;
        }
        answer = this.#perform({ program, body }, step.value, now, effects);
      }
    } catch (error) {
      effects.push({ type: 'program-ended', program, outcome: { ok: false, error } });
    }
  }

  /** Undefined if the program has to wait. */
  #perform(
    waiting: Waiting,
    call: ClientCall,
    now: number,
    effects: Effects<ClientEffect>,
  ): Answer | undefined {
    const token = this.#nextToken++;
    const name: string = call.call;
    switch (call.call) {
      case 'now':
        return { value: now };
      case 'wall-clock':
        return { value: this.#wallMs };
      case 'session':
        return { value: this.session };
      case 'connected':
        return { value: undefined };
      case 'sleep':
        this.#waiting.set(token, waiting);
        effects.push({ type: 'set-timer', timer: `${token}`, atMs: now + call.durationMs });
        return undefined;
      case 'external':
        this.#waiting.set(token, waiting);
        this.external(token, call.target, call.value, effects);
        return undefined;
      default:
        return { error: new Error(`a client without a session cannot make the call ${name}`) };
    }
  }
}
