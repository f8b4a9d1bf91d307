/** A client of the plan: it sends requests to one node and waits for the replies. */
import type {
  ClientEffect,
  ClientInput,
  Program,
  ProgramId,
  ProgramOutcome,
  SessionView,
} from '../../../client/core/program.ts';
import { ProgramClient } from '../../../harness/define/program-client.ts';
import type { ClientSpec, WorldClient } from '../../../harness/interfaces/world.ts';
import { clientEndpoint } from '../../../harness/messages/message-trace.ts';
import type { Body, Message } from '../node/message.ts';
import type { Router, Timeline } from '../protocol/router.ts';

export interface NodeClientOptions {
  /** As messages have it, such as `c7`. */
  readonly name: string;
  readonly spec: ClientSpec;
  readonly seed: string;
  readonly timeline: Timeline;
  readonly router: Router;
  readonly nodeName: (node: number) => string;
}

/** The answer to an `external` call whose value is the body of a request. */
export interface Exchange {
  /** With its `msg_id`. */
  readonly request: Body;
  readonly reply: Body;
}

export class NodeClient implements WorldClient {
  readonly id: number;
  readonly #options: NodeClientOptions;
  readonly #core: ProgramClient;
  readonly #node: number;
  readonly #programs = new Map<ProgramId, (outcome: ProgramOutcome) => void>();
  readonly #timers = new Map<string, { cancel(): void }>();
  /** By `msg_id`. */
  readonly #requests = new Map<number, { readonly external: number; readonly request: Body }>();
  #nextProgram = 1;
  #nextMessage = 1;
  #isDropped = false;

  constructor(options: NodeClientOptions) {
    const { name, spec, seed, router } = options;
    this.#options = options;
    this.id = spec.id;
    // As in Maelstrom, each client speaks to one node.
    this.#node = spec.servers[Math.max(0, spec.id) % spec.servers.length] as number;
    const { sessionTimeoutMs, label } = spec;
    this.#core = new ProgramClient({ hosts: [], sessionTimeoutMs, seed: `${seed}/${label}` });
    router.attach(name, 'client', (message) => this.#received(message), {
      endpoint: clientEndpoint(spec.id),
    });
  }

  run(program: Program<unknown>, done: (outcome: ProgramOutcome) => void): { cancel(): void } {
    const id = this.#nextProgram++ as ProgramId;
    this.#programs.set(id, done);
    this.#step({ type: 'program-submitted', program: id, body: program });
    return {
      cancel: () => {
        if (this.#programs.delete(id)) this.#step({ type: 'program-cancelled', program: id });
      },
    };
  }

  session(): SessionView {
    return { ...this.#core.session, server: this.#node };
  }

  drop(): void {
    this.#isDropped = true;
    this.#programs.clear();
    for (const timer of this.#timers.values()) timer.cancel();
    this.#options.router.detach(this.#options.name);
  }

  #received({ body }: Message): void {
    const { in_reply_to: id } = body;
    const waiting = id === undefined ? undefined : this.#requests.get(id);
    if (id === undefined || waiting === undefined) return;
    this.#requests.delete(id);
    const { external, request } = waiting;
    const value: Exchange = { request, reply: body };
    this.#step({ type: 'external-completed', external, value });
  }

  #step(input: ClientInput): void {
    if (this.#isDropped) return;
    const now = Math.floor(this.#options.timeline.nowNs() / 1e6);
    const effects: ClientEffect[] = [];
    this.#core.step({ ...input, now, wallMs: now }, effects);
    for (const effect of effects) this.#carryOut(effect, now);
  }

  #carryOut(effect: ClientEffect, now: number): void {
    const { timeline, router, name, nodeName } = this.#options;
    switch (effect.type) {
      case 'program-ended': {
        const done = this.#programs.get(effect.program);
        this.#programs.delete(effect.program);
        if (done !== undefined) timeline.schedule(0, () => done(effect.outcome));
        return;
      }
      case 'external-requested': {
        const id = this.#nextMessage++;
        const request = { ...(effect.value as Body), msg_id: id };
        this.#requests.set(id, { external: effect.external, request });
        router.send({ src: name, dest: nodeName(this.#node), body: request });
        return;
      }
      case 'set-timer': {
        const { timer } = effect;
        const fire = (): void => this.#step({ type: 'timer-fired', timer });
        this.#timers.get(timer)?.cancel();
        this.#timers.set(timer, timeline.schedule(effect.atMs - now, fire));
        return;
      }
      default:
        throw new Error(`the effect ${effect.type} has no meaning here`);
    }
  }
}
