/**
 * A client in the harness's own process that uses a client library: each call of its programs is an async function of
 * one connection. The connection is opened for the first program, to the node that the client belongs to.
 */

import { messageOf } from '../../../base/thrown.ts';
import type { ClientCall, Program, ProgramOutcome, SessionView } from '../../../program/program.ts';
import type { ClientLibrary, ClientSite } from '../../interfaces/client-driver.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { ClientSpec, WorldClient } from '../../interfaces/world.ts';

/**
 * A client whose node refuses connections waits so long before its operation fails. Otherwise the clients of one dead
 * node would fail more operations than all others complete.
 */
export const RECONNECT_MS = 200;

export interface LibraryClientOptions {
  readonly spec: ClientSpec;
  readonly library: ClientLibrary;
  readonly nodes: readonly NodeAddress[];
  readonly site?: ClientSite;
  /** The world's clock. */
  readonly monotonicMs: () => number;
}

/** Thrown into programs whose client has no connection. `cause` is the library's error. */
export class NotConnectedError extends Error {
  override readonly name = 'NotConnectedError';
}

export class LibraryClient implements WorldClient {
  readonly id: number;
  readonly #options: LibraryClientOptions;
  readonly #node: NodeAddress;
  #opening: Promise<unknown> | undefined;
  /** The library's connection, once `isConnected`. */
  #connection: unknown;
  #isConnected = false;
  /** A call has failed, so that the connection may be broken. */
  #hasFailed = false;
  #isDropped = false;

  constructor(options: LibraryClientOptions) {
    const { id, servers } = options.spec;
    this.id = id;
    this.#options = options;
    const chosen = servers[Math.max(0, id) % servers.length];
    this.#node = options.nodes.find(({ node }) => node === chosen) as NodeAddress;
  }

  run(program: Program<unknown>, done: (outcome: ProgramOutcome) => void): { cancel(): void } {
    let isCancelled = false;
    void this.#drive(program, () => isCancelled || this.#isDropped).then((outcome) => {
      if (!isCancelled && !this.#isDropped) done(outcome);
    });
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  /** After a failed call it is lost, so that the next operation gets a new connection. */
  session(): SessionView {
    return {
      state: this.#hasFailed ? 'lost' : this.#isConnected ? 'connected' : 'connecting',
      sessionId: 0n as SessionView['sessionId'],
      negotiatedTimeoutMs: this.#options.spec.sessionTimeoutMs,
      lastContactMs: 0,
      lastAnsweredSendMs: 0,
      server: this.#node.node,
    };
  }

  drop(): void {
    this.#isDropped = true;
    const { library } = this.#options;
    // Closes also what is still being opened. Its errors concern no operation.
    this.#opening?.then((connection) => library.close?.(connection)).catch(() => {});
  }

  async #drive(program: Program<unknown>, isOver: () => boolean): Promise<ProgramOutcome> {
    try {
      let step = program.next();
      while (step.done !== true) {
        let answer: unknown;
        let failure: { readonly error: unknown } | undefined;
        try {
          const result = this.#perform(step.value);
          answer = result instanceof Promise ? await result : result;
        } catch (error) {
          failure = { error };
        }
        // The program stays where it is.
        if (isOver()) return { ok: true, value: undefined };
        step = failure === undefined ? program.next(answer) : program.throw(failure.error);
      }
      return { ok: true, value: step.value };
    } catch (error) {
      return { ok: false, error };
    }
  }

  /** Returns a promise only if the answer is not there yet. */
  #perform(call: ClientCall): unknown {
    switch (call.call) {
      case 'now':
        return this.#options.monotonicMs();
      case 'wall-clock':
        return Date.now();
      case 'session':
        return this.session();
      case 'sleep':
        return new Promise((wake) => setTimeout(wake, call.durationMs));
      case 'connected':
        return this.#isConnected ? undefined : this.#connect();
      case 'external':
        return this.#use(call.value as (connection: unknown) => unknown);
      default:
        // A system may add calls of its own.
        throw new Error(`a client library cannot make the call ${Reflect.get(call, 'call')}`);
    }
  }

  async #use(operation: (connection: unknown) => unknown): Promise<unknown> {
    if (!this.#isConnected) await this.#connect();
    try {
      return await operation(this.#connection);
    } catch (error) {
      // After a refusal the connection is as good as before.
      this.#hasFailed = this.#options.library.errorOf(error)?.isDefinite !== true;
      throw error;
    }
  }

  /** Tries again for the next program where it fails. */
  async #connect(): Promise<void> {
    const { library, nodes, site } = this.#options;
    this.#opening ??= (async () => await library.open(this.#node, nodes, site))();
    try {
      this.#connection = await this.#opening;
      this.#isConnected = true;
    } catch (error) {
      this.#opening = undefined;
      await new Promise((wake) => setTimeout(wake, RECONNECT_MS));
      throw error instanceof TypeError || error instanceof ReferenceError
        ? error
        : new NotConnectedError(`the client could not connect: ${messageOf(error)}`, {
            cause: error,
          });
    }
  }
}
