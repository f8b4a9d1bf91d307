/**
 * A second client core, with options of its own, that talks to the server of a visit. Its clock moves only while it is cut off
 * from the server, from one timer to the next. So its timeouts are exact, whatever faults do meanwhile.
 */
import type { ConnectionId } from '../../src/base/core.ts';
import { ClientCore } from '../../src/client/core/client-core.ts';
import {
  type ClientEffect,
  type ClientInput,
  type ClientOptions,
  type Program,
  type ProgramId,
  type ProgramOutcome,
  ZkError,
} from '../../src/client/core/program.ts';
import { SASL_USER } from '../../src/systems/zookeeper/nodes/client-rules.ts';
import { Disturbed, type Link, type Visit, WrongAnswer } from './visit.ts';

const MAX_TIMERS = 100;

export class Guest {
  readonly core: ClientCore;
  nowMs = 0;
  /** When it has sent bytes. */
  readonly sendsMs: number[] = [];
  readonly #visit: Visit;
  readonly #timers = new Map<string, number>();
  readonly #outcomes = new Map<ProgramId, ProgramOutcome>();
  #connection: ConnectionId | undefined;
  #link: Link | undefined;
  #programs = 0;

  /** Its host list has three entries, which all lead to the server of the visit. */
  constructor(visit: Visit, options: Partial<ClientOptions>) {
    this.#visit = visit;
    const hosts = [1, 2, 3].map((port) => ({ host: 'visited', port }));
    const user = visit.cluster.hasUsers === 1 ? { sasl: SASL_USER } : {};
    this.core = new ClientCore({
      hosts,
      sessionTimeoutMs: 4000,
      seed: `${visit.prng.int(0, 999)}`,
      ...user,
      ...options,
    });
    this.step({ type: 'started' });
  }

  get hasConnection(): boolean {
    return this.#connection !== undefined;
  }

  step(input: ClientInput): void {
    const effects: ClientEffect[] = [];
    this.core.step({ ...input, now: this.nowMs, wallMs: this.nowMs }, effects);
    for (const effect of effects) {
      if (effect.type === 'set-timer') this.#timers.set(effect.timer, effect.atMs);
      else if (effect.type === 'cancel-timer') this.#timers.delete(effect.timer);
      else if (effect.type === 'program-ended') this.#outcomes.set(effect.program, effect.outcome);
      else if (effect.type === 'dial') this.#connection = effect.connection;
      else if (effect.type === 'close') this.#connection = undefined;
      else if (effect.type === 'send') {
        this.sendsMs.push(this.nowMs);
        if (this.#link !== undefined) this.#visit.send(this.#link, effect.bytes);
      }
    }
  }

  /** Lets the present dial succeed. Without `link`, nothing reaches the server. */
  establish(link?: Link): void {
    this.#link = link;
    this.step({ type: 'connection-established', connection: this.#connection as ConnectionId });
  }

  *connect(): Program<void> {
    this.establish(yield* this.#visit.established(this.#visit.dial()));
  }

  receive(bytes: Uint8Array): void {
    this.step({ type: 'bytes-received', connection: this.#connection as ConnectionId, bytes });
  }

  /** Passes the server's bytes on until `isDone`. */
  *listen(isDone: () => boolean): Program<void> {
    while (!isDone() && this.core.session.state !== 'lost')
      this.receive(yield* this.#visit.receive(this.#link as Link, "a request of Umpire's client"));
  }

  submit(body: Program<unknown>): ProgramId {
    const program = ++this.#programs as ProgramId;
    this.step({ type: 'program-submitted', program, body });
    return program;
  }

  *hungUp(after: string): Program<void> {
    yield* this.#visit.closed(this.#link as Link, after);
    const connection = this.#connection as ConnectionId;
    this.#connection = undefined;
    this.step({ type: 'connection-closed', connection, reason: 'closed the connection' });
  }

  run(body: Program<unknown>): Program<unknown> {
    return this.outcomeOf(this.submit(body));
  }

  /** Returns the result of the program, or the code of its error. */
  *outcomeOf(program: ProgramId): Program<unknown> {
    yield* this.listen(() => this.#outcomes.has(program));
    return this.resultOf(program);
  }

  /** The same without waiting. Undefined if the program has not ended. */
  resultOf(program: ProgramId): unknown {
    const outcome = this.#outcomes.get(program);
    if (outcome === undefined) return undefined;
    if (outcome.ok) return outcome.value;
    const code = outcome.error instanceof ZkError ? outcome.error.code : String(outcome.error);
    if (/^(Session|Throttled)/.test(code)) throw new Disturbed(`Umpire's client got ${code}`);
    return code;
  }

  /** Cuts it off, and returns the milliseconds until `isDone`. `what` follows "the client did not". */
  silenceUntil(what: string, isDone: () => boolean): number {
    if (this.#link !== undefined) this.#visit.control(this.#link, 'close');
    this.#link = undefined;
    const fromMs = this.nowMs;
    for (let count = 0; !isDone(); count++) {
      const [next] = [...this.#timers].sort(([, a], [, b]) => a - b);
      if (next === undefined || count === MAX_TIMERS)
        throw new WrongAnswer(`Umpire's client did not ${what}`);
      const [timer, atMs] = next;
      this.#timers.delete(timer);
      this.nowMs = Math.max(this.nowMs, atMs);
      this.step({ type: 'timer-fired', timer });
    }
    return this.nowMs - fromMs;
  }

  redial(): void {
    this.silenceUntil('dial again', () => this.hasConnection);
  }
}
