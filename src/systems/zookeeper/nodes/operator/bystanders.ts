/** Clients that stay connected while an operator restores older data. Their sessions must end, and must never see that data. */

import { type Task, until } from '../../../../base/task.ts';
import { ZkError } from '../../../../client/core/program.ts';
import { zk } from '../../../../client/core/zk.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { Program } from '../../../../program/program.ts';
import { PATIENCE_MS } from './administration.ts';

const FIRST_ID = 1_000_100;
const SESSION_MS = 4000;
const POLL_MS = 50;

export class Bystanders {
  readonly #world: World;
  readonly #path: string;
  /** By server, for the clients whose sessions have not ended. */
  readonly #states = new Map<number, 'connecting' | 'reading'>();
  #problem: string | undefined;

  /** `path` is a node that was created after the snapshot. */
  constructor(world: World, path: string) {
    this.#world = world;
    this.#path = path;
  }

  /** Connects a client to this server. The client reads the node again and again, with pauses of `pauseMs`. */
  add(node: number, pauseMs: number): void {
    const client = this.#world.connect({
      id: FIRST_ID + node,
      servers: [node],
      sessionTimeoutMs: SESSION_MS,
      label: `bystander/${node}`,
    });
    this.#states.set(node, 'connecting');
    client.run(this.#read(node, pauseMs), (outcome) => {
      this.#problem ??= outcome.ok ? (outcome.value as string | undefined) : String(outcome.error);
      this.#states.delete(node);
      this.#world.schedule(0, () => client.drop());
    });
  }

  /** Waits until every client has seen the node. */
  ready(): Task<string | undefined> {
    return this.#awaitNone('connecting', 'was not served before the restore');
  }

  /** Waits until every session has ended. */
  ended(): Task<string | undefined> {
    return this.#awaitNone('reading', 'kept its session through the restore');
  }

  *#awaitNone(state: string, complaint: string): Task<string | undefined> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const [node] = [...this.#states].find(([, own]) => own === state) ?? [];
      if (node === undefined || this.#problem !== undefined) return this.#problem;
      if (waitedMs >= PATIENCE_MS) return `a client of server ${node} ${complaint}`;
      yield* until<void>((done) => this.#world.schedule(POLL_MS, done));
    }
  }

  *#read(node: number, pauseMs: number): Program<string | undefined> {
    let seenIn: bigint | undefined;
    for (;;) {
      try {
        yield* zk.connected();
        const { stat } = yield* zk.exists(this.#path);
        const { sessionId } = yield* zk.session();
        if (seenIn !== undefined && seenIn !== sessionId) return undefined;
        if (stat !== null) {
          seenIn = sessionId;
          this.#states.set(node, 'reading');
        } else if (seenIn !== undefined) {
          return `server ${node} showed one session ${this.#path}, and then the restored data without it`;
        }
      } catch (error) {
        if (!(error instanceof ZkError)) throw error;
        if (error.code === 'SessionExpired') return undefined;
      }
      yield* zk.sleep(pauseMs);
    }
  }
}
