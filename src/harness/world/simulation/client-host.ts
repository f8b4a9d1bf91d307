/** One simulated client process: a client core on a machine of its own, and the programs it runs. */

import type { Prng } from '../../../base/prng.ts';
import type {
  ClientEffect,
  ClientInput,
  Host,
  Program,
  ProgramId,
  ProgramOutcome,
  SessionView,
} from '../../../program/program.ts';
import { type ClientCore, coreDriverOf } from '../../interfaces/client-driver.ts';
import type { System } from '../../interfaces/system.ts';
import type { ClientSpec, Service } from '../../interfaces/world.ts';
import type { ClusterSpec } from '../../plan/plan.ts';
import type { PausableClient } from '../shared/client-faults.ts';
import { CoreHost } from './host.ts';
import type { Machine } from './network.ts';
import type { Stage } from './stage.ts';

export interface ClientHostOptions {
  readonly stage: Stage;
  readonly machine: Machine;
  /** Distinguishes hosts in the trace hash. */
  readonly hostId: number;
  readonly spec: ClientSpec;
  readonly system: System;
  readonly cluster: ClusterSpec;
  readonly addressOf: (node: number) => string;
  readonly clientPort: number;
  /** The present error of the client's wall clock. */
  readonly wallOffsetMs: () => number;
  readonly services: ReadonlyMap<string, Service>;
  readonly serviceLatencyUs: readonly [number, number];
  /** A client core that throws is a fault of the harness. */
  readonly onCrash: (error: unknown) => void;
}

export class ClientHost extends CoreHost<ClientInput, ClientEffect> implements PausableClient {
  readonly id: number;
  readonly #options: ClientHostOptions;
  readonly #client: ClientCore;
  readonly #hosts: readonly Host[];
  readonly #latency: Prng;
  readonly #programs = new Map<ProgramId, (outcome: ProgramOutcome) => void>();
  #nextProgram = 1;

  constructor(options: ClientHostOptions) {
    const { stage, machine, hostId, spec } = options;
    const hosts = spec.servers.map((node) => ({
      host: options.addressOf(node),
      port: options.clientPort,
      server: node,
    }));
    const { sessionTimeoutMs, observed } = spec;
    const seed = `${stage.streams.seed}/${spec.label}`;
    const client = coreDriverOf(options.system).open(
      { hosts, sessionTimeoutMs, seed },
      observed,
      options.cluster,
    );
    super(stage, machine, hostId, spec.label, client);
    this.id = spec.id;
    this.#options = options;
    this.#client = client;
    this.#hosts = hosts;
    this.#latency = stage.streams.stream(`services/${spec.label}`);
    this.enqueue({ type: 'started' });
  }

  run(program: Program<unknown>, done: (outcome: ProgramOutcome) => void): { cancel(): void } {
    const id = this.#nextProgram++ as ProgramId;
    this.#programs.set(id, done);
    this.enqueue({ type: 'program-submitted', program: id, body: program });
    return {
      cancel: () => {
        if (this.#programs.delete(id)) this.enqueue({ type: 'program-cancelled', program: id });
      },
    };
  }

  session(): SessionView {
    return this.#client.session;
  }

  drop(): void {
    if (this.isDead) return;
    this.end();
    this.#programs.clear();
    this.stage.network.resetAll(this.machine);
  }

  override monotonicMs(): number {
    return Math.floor(this.stage.queue.nowUs / 1000);
  }

  override wallMs(): number {
    return this.stage.epochMs + this.monotonicMs() + this.#options.wallOffsetMs();
  }

  protected override timeOfUs(atMs: number): number {
    return atMs * 1000;
  }

  protected override mayGoOn(): boolean {
    return true;
  }

  protected override crashed(error: unknown): void {
    this.end();
    this.#options.onCrash(error);
  }

  protected override carryOutOwn(effect: ClientEffect): void {
    switch (effect.type) {
      case 'program-ended': {
        const done = this.#programs.get(effect.program);
        this.#programs.delete(effect.program);
        // Called from the queue: the harness may submit the next program at once.
        if (done !== undefined) this.stage.queue.after(0, () => done(effect.outcome));
        return;
      }
      case 'external-requested':
        this.#external(effect.external, effect.target, effect.value);
        return;
      case 'session-changed':
        return;
      default:
        throw new Error(`the effect ${effect.type} has no meaning here`);
    }
  }

  /** The request and the answer each have a latency. The answer is computed in between. */
  #external(external: number, target: string, value: unknown): void {
    const { services, serviceLatencyUs } = this.#options;
    const { queue } = this.stage;
    const [low, high] = serviceLatencyUs;
    queue.after(this.#latency.int(low, high), () => {
      const service = services.get(target);
      const backUs = this.#latency.int(low, high);
      if (service === undefined) {
        const error = new Error(`no service is called ${target}`);
        queue.after(backUs, () => this.enqueue({ type: 'external-failed', external, error }));
        return;
      }
      const answer = isAsynchronous(service) ? service : service(value, this.id, this.#hosts);
      if (isAsynchronous(answer)) {
        const error = new Error(
          `the service ${target} ` +
            'is an async function, which a simulation cannot run: ' +
            'use a world of real servers, or answer the call in the core of a client',
        );
        queue.after(backUs, () => this.enqueue({ type: 'external-failed', external, error }));
        return;
      }
      queue.after(backUs, () =>
        this.enqueue({ type: 'external-completed', external, value: answer }),
      );
    });
  }
}

/** An asynchronous function, or what such a function returned. */
function isAsynchronous(value: unknown): boolean {
  if (typeof value === 'function') return value.constructor.name === 'AsyncFunction';
  return typeof (value as { readonly then?: unknown } | null | undefined)?.then === 'function';
}
