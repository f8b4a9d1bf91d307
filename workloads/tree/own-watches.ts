/**
 * A client that is alone in a part of the tree, and watches it in every way. It keeps its watches while connections are lost.
 * After each change it takes the events of all its watches, so that the contract sees them.
 */

import type { WatchHandle, WatchMode } from '../../src/client/core/program.ts';
import { ZkError } from '../../src/client/core/program.ts';
import { retried } from '../../src/client/core/recipes/retry.ts';
import { toText, zk } from '../../src/client/core/zk.ts';
import type { OperationContext, OperationResult } from '../../src/harness/interfaces/workload.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { parentOf } from '../../src/systems/zookeeper/contract/plain-tree.ts';

type Prng = OperationContext['prng'];

/** All clients have their parts below this node. */
export const OWN = '/own';

const kinds = ['data', 'child', 'persistent', 'persistentRecursive'] as const;
type Kind = (typeof kinds)[number];

interface Held {
  readonly kind: Kind;
  readonly path: string;
  readonly watch: WatchHandle;
}

interface Change {
  readonly type: 'nodeCreated' | 'nodeDataChanged' | 'nodeDeleted';
  readonly path: string;
}

const isPersistent = ({ kind }: Held): boolean => kind !== 'data' && kind !== 'child';

/** Takes the events of a watch. Returns false if the watch has ended. */
function* drain(held: Held): Program<boolean> {
  while ((yield* zk.awaitWatch(held.watch, 0)) !== undefined) if (!isPersistent(held)) return false;
  return true;
}

/** Sets the watch again if the answer is lost. */
function* watchOn(kind: Kind, path: string): Program<Held> {
  const ask = (): Program<{ readonly watch: WatchHandle }> => {
    if (kind === 'data') return zk.exists(path, true);
    return kind === 'child' ? zk.getChildren(path, true) : zk.addWatch(path, kind as WatchMode);
  };
  const { watch } = yield* retried(zk, ask);
  return { kind, path, watch };
}

function* dataOf(path: string): Program<string | null | undefined> {
  try {
    return toText((yield* retried(zk, () => zk.getData(path))).data);
  } catch (error) {
    if (error instanceof ZkError && error.code === 'NoNode') return undefined;
    throw error;
  }
}

/** `mark` is the new data. Returns whether the change was made: if the answer is lost, the client finds that out. */
function* make({ type, path }: Change, mark: string): Program<boolean> {
  try {
    if (type === 'nodeCreated') yield* zk.create(path, mark);
    else if (type === 'nodeDataChanged') yield* zk.setData(path, mark);
    else yield* zk.delete(path);
    return true;
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== 'ConnectionLoss') throw error;
    // The lost request may still be under way. The ensemble handles this one behind it.
    yield* retried(zk, () => zk.setData(OWN, null));
    return (yield* dataOf(path)) === (type === 'nodeDeleted' ? undefined : mark);
  }
}

/** The nodes that exist, and changes that are possible. */
class Part {
  readonly #root: string;
  readonly #nodes = new Set<string>();

  constructor(root: string) {
    this.#root = root;
    this.#nodes.add(root);
  }

  drawPath(prng: Prng): string {
    return `${this.#root}${prng.pick(['', '/a', '/a', '/a/x', '/b'])}`;
  }

  has(path: string): boolean {
    return this.#nodes.has(path);
  }

  drawChange(prng: Prng): Change {
    const path = this.drawPath(prng);
    if (!this.has(path)) {
      // The nearest parent that is missing.
      const parent = parentOf(path);
      return { type: 'nodeCreated', path: this.has(parent) ? path : parent };
    }
    const isLeaf = ![...this.#nodes].some((node) => node.startsWith(`${path}/`));
    const isDeleted = isLeaf && path !== this.#root && prng.chance(500);
    return { type: isDeleted ? 'nodeDeleted' : 'nodeDataChanged', path };
  }

  made({ type, path }: Change): void {
    if (type === 'nodeDeleted') this.#nodes.delete(path);
    else this.#nodes.add(path);
  }
}

/** Goes on for `durationMs`. In the end it removes the watches of its root. */
export function* ownWatches(
  { id }: PlanOperation,
  { prng }: OperationContext,
  durationMs: number,
): Program<OperationResult> {
  const untilMs = (yield* zk.now()) + durationMs;
  const root = `${OWN}/${id}`;
  yield* zk.create(root);
  const own = new Part(root);
  let watches: readonly Held[] = [];
  for (let change = 0; change === 0 || (yield* zk.now()) < untilMs; change++) {
    for (let more = prng.int(0, 2); more > 0; more--) {
      const path = own.drawPath(prng);
      const kind = prng.pick(kinds);
      if (kind === 'child' && !own.has(path)) continue;
      watches = [...watches, yield* watchOn(kind, path)];
    }
    // Connections may get lost meanwhile.
    yield* zk.sleep(prng.int(0, Math.floor(durationMs / 4)));
    const next = own.drawChange(prng);
    if (yield* make(next, `${id}-${change}`)) own.made(next);
    const open: Held[] = [];
    for (const held of watches) if (yield* drain(held)) open.push(held);
    watches = open;
  }
  const ended = watches.filter(({ path }) => path === root);
  if (ended.length > 0) yield* retried(zk, () => zk.removeWatches(root));
  for (const { watch } of ended) {
    let fired = yield* zk.awaitWatch(watch, 0);
    while (fired?.type === 'eventsMissed') fired = yield* zk.awaitWatch(watch, 0);
  }
  return { type: 'ok' };
}
