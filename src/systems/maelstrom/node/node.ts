/**
 * A node of a distributed system, for Maelstrom's protocol. It only reacts: to messages, and to time. So the same node
 * runs as a process and inside a simulation, where one seed always gives the same run.
 *
 *   export const counter = defineNode((node) => {
 *     let sum = 0;
 *     node.on<{ delta: number }>('add', ({ delta }) => {
 *       sum += delta;
 *     });
 *     node.on('read', () => ({ value: sum }));
 *   });
 */
import { errorNameOf, RpcError } from './errors.ts';
import type { Body, Message } from './message.ts';

/** The world around a node. */
export interface NodeSurroundings {
  send(message: Message): void;
  /** Milliseconds of a clock that never goes back. */
  nowMs(): number;
  schedule(delayMs: number, action: () => void): { cancel(): void };
  /** From 0 to 1, without 1. */
  random(): number;
  /** For people: a process writes it to its standard error. */
  log(text: string): void;
}

type Answer = { readonly value: unknown } | { readonly error: unknown };
/** Calls back once, later. */
type Wait = (resume: (answer: Answer) => void) => void;

/**
 * A computation that may wait: a generator function that calls `yield* node.request(…)` and `yield* node.sleep(…)`.
 * A simulation cannot run async functions, because it could not repeat them.
 */
export type Steps<T> = Generator<Wait, T, unknown>;

/** The fields of a reply. Its type is that of the request with `_ok`. */
type Reply = object | undefined;
type HandlerResult = Reply | void | Steps<Reply | void>;
type Handler = (request: Body, from: string) => HandlerResult;

const DEFAULT_TIMEOUT_MS = 1000;

/** A running node. Its definition uses it to handle messages, send them and set timers. */
export class Node {
  readonly #world: NodeSurroundings;
  readonly #handlers = new Map<string, Handler>();
  /** By `msg_id` of the request. */
  readonly #requests = new Map<number, (answer: Answer) => void>();
  #nextId = 1;
  #id = '';
  #all: readonly string[] = [];

  constructor(world: NodeSurroundings) {
    this.#world = world;
  }

  /** The name of this node, such as `n0`. Empty until the first message has come. */
  get id(): string {
    return this.#id;
  }

  /** The names of all nodes, this one included. */
  get all(): readonly string[] {
    return this.#all;
  }

  get others(): readonly string[] {
    return this.#all.filter((name) => name !== this.#id);
  }

  /**
   * Answers requests of one type. The handler returns the fields of the reply, or throws an `RpcError`. It may be a
   * generator function that waits for other nodes.
   */
  on<Fields extends object = object>(
    type: string,
    handler: (request: Body & Fields, from: string) => HandlerResult,
  ): void {
    this.#handlers.set(type, handler as Handler);
  }

  /** Sends a message and expects no reply. */
  send(dest: string, body: Body): void {
    this.#world.send({ src: this.#id, dest, body });
  }

  /**
   * Sends a request and returns the body of the reply. Throws an `RpcError`: that of the reply, or code 0 if there was
   * no reply in time.
   */
  *request(dest: string, body: Body, timeoutMs: number = DEFAULT_TIMEOUT_MS): Steps<Body> {
    const id = this.#nextId++;
    const reply = yield (resume) => {
      const timeout = this.#world.schedule(timeoutMs, () => {
        this.#requests.delete(id);
        resume({ error: new RpcError(0, `${dest} did not reply to ${body.type}`) });
      });
      this.#requests.set(id, (answer) => {
        timeout.cancel();
        resume(answer);
      });
      this.send(dest, { ...body, msg_id: id });
    };
    return reply as Body;
  }

  *sleep(delayMs: number): Steps<void> {
    yield (resume) => this.#world.schedule(delayMs, () => resume({ value: undefined }));
  }

  /** Runs steps beside everything else that this node does. */
  spawn(steps: () => Steps<void>): void {
    this.#run(steps(), (answer) => {
      if ('error' in answer) this.log(`failed: ${textOf(answer.error)}`);
    });
  }

  /** Milliseconds of a clock that never goes back. */
  now(): number {
    return this.#world.nowMs();
  }

  /** From 0 to 1, without 1. Use it in place of `Math.random`, so that a simulation can be repeated. */
  random(): number {
    return this.#world.random();
  }

  log(text: string): void {
    this.#world.log(text);
  }

  /** Called by the world for every message to this node. */
  receive({ src, body }: Message): void {
    const { in_reply_to: id } = body;
    if (id !== undefined) {
      const resume = this.#requests.get(id);
      this.#requests.delete(id);
      resume?.(body.type === 'error' ? { error: errorOf(body) } : { value: body });
      return;
    }
    if (body.type === 'init') {
      this.#id = String(body.node_id);
      this.#all = body.node_ids as readonly string[];
    }
    this.#answer(src, body);
  }

  #answer(src: string, request: Body): void {
    const finish = (answer: Answer): void => {
      const { msg_id: id, type } = request;
      if (id === undefined) return;
      const reply = 'error' in answer ? this.#refusal(answer.error) : answer.value;
      this.send(src, { type: `${type}_ok`, ...(reply as Reply), in_reply_to: id });
    };
    const handler = this.#handlers.get(request.type);
    if (handler === undefined) {
      const known = request.type === 'init' || request.type === 'topology';
      finish(known ? { value: {} } : { error: new RpcError(10, `no handler for ${request.type}`) });
      return;
    }
    try {
      const result = handler(request, src);
      if (isSteps(result)) this.#run(result, finish);
      else finish({ value: result });
    } catch (error) {
      finish({ error });
    }
  }

  #refusal(error: unknown): Body {
    if (error instanceof RpcError) {
      return { type: 'error', code: error.code, text: error.message };
    }
    // The request may have had an effect before the handler broke.
    this.log(textOf(error));
    return { type: 'error', code: 13, text: String(error) };
  }

  #run(steps: Steps<unknown>, done: (answer: Answer) => void): void {
    const resume = (answer: Answer): void => {
      let step: IteratorResult<Wait, unknown>;
      try {
        step = 'error' in answer ? steps.throw(answer.error) : steps.next(answer.value);
      } catch (error) {
        done({ error });
        return;
      }
      if (step.done === true) done({ value: step.value });
      else step.value(resume);
    };
    resume({ value: undefined });
  }
}

/** Sets up one life of a node: called again after each start, so what it remembers is gone with a `kill -9`. */
export type NodeDefinition = (node: Node) => void;

/**
 * Defines a node by its handlers. The same node runs as a process and in a simulation.
 *
 * @example
 * ```ts
 * import { defineNode, serve } from 'umpire/node';
 * export const node = defineNode((self) => {
 *   self.on<{ echo: string }>('echo', ({ echo }) => ({ echo }));
 * });
 * serve(import.meta.url, node);
 * ```
 */
export function defineNode(setUp: NodeDefinition): NodeDefinition {
  return setUp;
}

function isSteps(result: HandlerResult): result is Steps<Reply> {
  return typeof result === 'object' && Symbol.iterator in result;
}

function errorOf({ code, text }: Body): RpcError {
  return new RpcError(Number(code), typeof text === 'string' ? text : errorNameOf(Number(code)));
}

function textOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
