/**
 * Gives the programs of a client plain sockets to the servers of its host list, beside its session. So a workload can send what
 * no client library sends, in every world. One program at a time may use them.
 */
import type { ConnectionEffect, ConnectionEvent, Effects } from '../../../base/core.ts';
import type { ClientCore } from '../../../harness/interfaces/client-driver.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import type {
  ClientEffect,
  ClientEvent,
  Host,
  Program,
  SessionView,
} from '../../../program/program.ts';

export interface Surroundings {
  readonly hosts: readonly Host[];
  readonly cluster: ClusterSpec;
  /** The program may use the even connection ids from here on. */
  readonly firstConnection: number;
}

interface Exchange {
  readonly effects: readonly ConnectionEffect[];
  readonly waitMs: number;
}

const TARGET = 'raw-sockets';
/** The session counts its own connections from 2. */
const FIRST_CONNECTION = 2 ** 24;
const IDS_PER_PROGRAM = 1000;

export function* surroundings(): Program<Surroundings> {
  return (yield { call: 'external', target: TARGET, value: undefined }) as Surroundings;
}

/** Carries out the effects, and returns the events since the last call. If there are none, it waits up to `waitMs` for one. */
export function* exchange(
  effects: readonly ConnectionEffect[],
  waitMs: number,
): Program<readonly ConnectionEvent[]> {
  return (yield {
    call: 'external',
    target: TARGET,
    value: { effects, waitMs },
  }) as ConnectionEvent[];
}

export class WithRawSockets implements ClientCore {
  readonly #inner: ClientCore;
  #surroundings: Surroundings;
  readonly #events: ConnectionEvent[] = [];
  /** The call that waits for an event. */
  #waiting: number | undefined;

  constructor(inner: ClientCore, hosts: readonly Host[], cluster: ClusterSpec) {
    this.#inner = inner;
    this.#surroundings = { hosts, cluster, firstConnection: FIRST_CONNECTION };
  }

  get session(): SessionView {
    return this.#inner.session;
  }

  step(event: ClientEvent, effects: Effects<ClientEffect>): void {
    if ('connection' in event && event.connection >= FIRST_CONNECTION) {
      if (event.type === 'bytes-drained') return;
      this.#events.push(event);
      this.#wake(event, effects);
    } else if (event.type === 'timer-fired' && event.timer === TARGET) {
      this.#wake(event, effects);
    } else {
      const own: ClientEffect[] = [];
      this.#inner.step(event, own);
      const isCall = (effect: ClientEffect): effect is Extract<ClientEffect, { target: string }> =>
        effect.type === 'external-requested' && effect.target === TARGET;
      for (const effect of own) if (!isCall(effect)) effects.push(effect);
      for (const { external, value } of own.filter(isCall))
        this.#call(external, value as Exchange | undefined, event, effects);
    }
  }

  #call(
    external: number,
    asked: Exchange | undefined,
    event: ClientEvent,
    effects: Effects<ClientEffect>,
  ): void {
    const { now, wallMs } = event;
    if (asked === undefined) {
      const value = this.#surroundings;
      this.#surroundings = { ...value, firstConnection: value.firstConnection + IDS_PER_PROGRAM };
      this.step({ type: 'external-completed', external, value, now, wallMs }, effects);
      return;
    }
    for (const effect of asked.effects) effects.push(effect);
    this.#waiting = external;
    if (asked.waitMs <= 0 || this.#events.length > 0) this.#wake(event, effects);
    else effects.push({ type: 'set-timer', timer: TARGET, atMs: now + asked.waitMs });
  }

  #wake({ now, wallMs }: ClientEvent, effects: Effects<ClientEffect>): void {
    const external = this.#waiting;
    if (external === undefined) return;
    this.#waiting = undefined;
    this.step(
      { type: 'external-completed', external, value: this.#events.splice(0), now, wallMs },
      effects,
    );
  }
}
