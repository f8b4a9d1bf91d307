/**
 * Deletes what may go without a request of a client: containers whose last child is gone, and nodes whose TTL is
 * over. It runs where writes are ordered, and looks at all of these nodes once per interval. So a node may stay an
 * interval longer than it has to.
 *
 * A node is judged by the tree as it will be when all decided transactions are applied. So a write that is not applied
 * yet keeps its node. Upstream: ContainerManager, which judges by the applied tree.
 */

import { OpCode, PathRequest } from '../../../wire/client.ts';
import { encode } from '../../../wire/jute.ts';
import type { CoreContext } from '../context/context.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import type { DataTree } from '../tree/data-tree.ts';
import { mtimeOf } from '../tree/future-stat.ts';
import { ownerKind, ttlOf } from '../tree/znode.ts';
import type { FutureNode } from './outstanding-changes.ts';
import type { Request } from './request.ts';

const TIMER = 'containers';

interface Surroundings {
  readonly tree: () => DataTree;
  /** Returns a node as it will be when all decided transactions are applied. */
  readonly future: (path: string) => FutureNode | undefined;
  readonly submit: (request: Request) => void;
}

export class ContainerCheck {
  readonly #context: CoreContext;
  readonly #surroundings: Surroundings;
  /** What is left of the present check. */
  #paths: Iterator<string, unknown> = [].values();
  #startedMs: number;
  #isStopped = false;

  constructor(context: CoreContext, surroundings: Surroundings) {
    this.#context = context;
    this.#surroundings = surroundings;
    this.#startedMs = context.now();
    this.#wait();
  }

  #wait(): void {
    const dueMs = this.#startedMs + this.#context.config.containers.checkIntervalMs;
    this.#context.setTimer(TIMER, dueMs - this.#context.now(), () => {
      this.#startedMs = this.#context.now();
      this.#paths = pathsOf(this.#surroundings.tree());
      this.#step();
    });
  }

  /** Looks at some nodes, and deletes the first one that may go. */
  #step(): void {
    for (let count = 0; count < thresholdsOf(this.#context.config).containerBatch; count++) {
      const { done, value: path } = this.#paths.next();
      if (done === true) {
        this.#wait();
        return;
      }
      if (!this.#isOver(path)) continue;
      this.#delete(path);
      this.#continue(60_000 / this.#context.config.containers.maxPerMinute);
      return;
    }
    this.#continue(0);
  }

  #continue(afterMs: number): void {
    if (!this.#isStopped) this.#context.setTimer(TIMER, afterMs, () => this.#step());
  }

  #isOver(path: string): boolean {
    const node = this.#surroundings.future(path);
    if (node === undefined || node.childCount > 0) return false;
    const { ephemeralOwner, cversion } = node.stat;
    const idleMs = this.#context.wallMs() - Number(mtimeOf(node.stat));
    const { maxNeverUsedMs } = this.#context.config.containers;
    switch (ownerKind(ephemeralOwner)) {
      case 'container':
        // One that never had a child is new, and its first child may be on its way.
        return cversion > 0 || (maxNeverUsedMs !== 0 && idleMs > maxNeverUsedMs);
      case 'ttl':
        return idleMs > ttlOf(ephemeralOwner);
      default:
        return false;
    }
  }

  #delete(path: string): void {
    this.#surroundings.submit({
      origin: { kind: 'internal' },
      sessionId: 0n,
      cxid: 0,
      type: OpCode.deleteContainer,
      body: encode(PathRequest, { path }),
      authinfo: [],
      isStillDue: () => this.#isOver(path),
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#context.cancelTimer(TIMER);
  }
}

/** The sets may change while they are read: an iterator of a set allows that. */
function* pathsOf(tree: DataTree): Generator<string, void> {
  yield* tree.containers;
  yield* tree.ttls;
}
