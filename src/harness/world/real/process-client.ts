/**
 * A client in the harness's own process: the client core on real sockets. It dials the servers directly, or through
 * proxies of its own where the world taps the wires.
 */

import { required } from '../../../base/assert.ts';
import type {
  ClientInput,
  Host,
  Program,
  ProgramId,
  ProgramOutcome,
  SessionView,
} from '../../../program/program.ts';
import { SocketDriver } from '../../../program/socket-driver.ts';
import { type ClientCore, coreDriverOf } from '../../interfaces/client-driver.ts';
import type { System } from '../../interfaces/system.ts';
import type { ClientSpec } from '../../interfaces/world.ts';
import type { WireTap } from '../../messages/wire-tap/wire-tap.ts';
import type { ClusterSpec } from '../../plan/plan.ts';
import type { PausableClient } from '../shared/client-faults.ts';
import { LinkProxy } from './link-proxy.ts';
import type { RealServer } from './real-server.ts';

export interface ProcessClientOptions {
  readonly spec: ClientSpec;
  readonly system: System;
  readonly cluster: ClusterSpec;
  readonly seed: string;
  readonly serverOf: (node: number) => Pick<RealServer, 'clientHost' | 'clientPort'>;
  readonly tap: WireTap | undefined;
  readonly external: (target: string, value: unknown, servers: readonly Host[]) => unknown;
  /** The world's clock, so that what clients believe can be compared with the history. */
  readonly monotonicMs: () => number;
  readonly wallMs: () => number;
}

/** While it is paused, everything that happens to the core waits: answers, timers and new programs. */
class PausableDriver extends SocketDriver {
  #held: ClientInput[] | undefined;

  pause(): void {
    this.#held ??= [];
  }

  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const input of held) this.dispatch(input);
  }

  override dispatch(input: ClientInput): void {
    if (this.#held === undefined) super.dispatch(input);
    else this.#held.push(input);
  }
}

export class ProcessClient implements PausableClient {
  readonly id: number;
  #proxies: readonly LinkProxy[] = [];
  readonly #waiters = new Map<ProgramId, (outcome: ProgramOutcome) => void>();
  #driver: PausableDriver | undefined;
  #core: ClientCore | undefined;
  #waiting: (readonly [ProgramId, Program<unknown>])[] = [];
  #nextProgram = 1;
  #isDropped = false;
  #isPaused = false;

  constructor(options: ProcessClientOptions) {
    const { spec, tap } = options;
    this.id = spec.id;
    const hosts = spec.servers.map((server): Host => {
      const { clientHost, clientPort } = options.serverOf(server);
      return { host: clientHost, port: clientPort, server };
    });
    if (tap === undefined) {
      this.#start(options, hosts);
      return;
    }
    const clientLink = required(Object.keys(options.system.ports)[0], 'the port for clients');
    this.#proxies = hosts.map(
      ({ host, port, server = 0 }) =>
        new LinkProxy(port, {
          host,
          announces: false,
          tap: () => tap.connection(clientLink, `client ${spec.id}`, server),
        }),
    );
    Promise.all(this.#proxies.map((proxy) => proxy.open())).then(
      (ports) => {
        const proxied = hosts.map((each, index) => {
          return { ...each, host: '127.0.0.1', port: ports[index] as number };
        });
        this.#start(options, proxied);
      },
      (error: unknown) => this.#failAll(error),
    );
  }

  run(program: Program<unknown>, done: (outcome: ProgramOutcome) => void): { cancel(): void } {
    const id = this.#nextProgram++ as ProgramId;
    this.#waiters.set(id, done);
    if (this.#driver === undefined) this.#waiting.push([id, program]);
    else this.#driver.dispatch({ type: 'program-submitted', program: id, body: program });
    return {
      cancel: () => {
        if (!this.#waiters.delete(id)) return;
        this.#waiting = this.#waiting.filter(([waiting]) => waiting !== id);
        this.#driver?.dispatch({ type: 'program-cancelled', program: id });
      },
    };
  }

  pause(): void {
    this.#isPaused = true;
    this.#driver?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#driver?.resume();
  }

  session(): SessionView {
    return this.#core?.session ?? notStarted;
  }

  drop(): void {
    this.#isDropped = true;
    this.#waiters.clear();
    this.#waiting = [];
    this.#driver?.stop();
    for (const proxy of this.#proxies) proxy.close();
  }

  #start(options: ProcessClientOptions, hosts: readonly Host[]): void {
    if (this.#isDropped) return;
    const { seed, spec } = options;
    const { sessionTimeoutMs, label } = spec;
    const clientOptions = { hosts, sessionTimeoutMs, seed: `${seed}/${label}` };
    const core = coreDriverOf(options.system).open(clientOptions, spec.observed, options.cluster);
    const handlers = {
      programEnded: (program: ProgramId, outcome: ProgramOutcome) => this.#settle(program, outcome),
      sessionChanged: () => {},
      external: async (target: string, value: unknown) => options.external(target, value, hosts),
    };
    const { monotonicMs, wallMs } = options;
    const driver = new PausableDriver(core, handlers, { monotonicMs, wallMs });
    if (this.#isPaused) driver.pause();
    this.#core = core;
    this.#driver = driver;
    driver.dispatch({ type: 'started' });
    for (const [program, body] of this.#waiting) {
      driver.dispatch({ type: 'program-submitted', program, body });
    }
    this.#waiting = [];
  }

  /** Never from within `run`: a program may end in its first step. */
  #settle(program: ProgramId, outcome: ProgramOutcome): void {
    setImmediate(() => {
      const done = this.#waiters.get(program);
      this.#waiters.delete(program);
      done?.(outcome);
    });
  }

  #failAll(error: unknown): void {
    for (const program of [...this.#waiters.keys()]) this.#settle(program, { ok: false, error });
  }
}

const notStarted: SessionView = {
  state: 'connecting',
  sessionId: 0n as SessionView['sessionId'],
  negotiatedTimeoutMs: 0,
  lastContactMs: 0,
  lastAnsweredSendMs: 0,
  server: undefined,
};
