/**
 * Follows the children of a node, and their data, over all sessions of a client. It reports what it knows after every change. While
 * ZooKeeper is away it reports nothing, so the last report stays valid.
 */

import type { Program } from '../core/program.ts';
import { observe } from '../core/recipes/observe.ts';
import { below } from '../core/recipes/parents.ts';
import { hasCode, retried } from '../core/recipes/retry.ts';
import { toText, zk } from '../core/zk.ts';
import type { ProgramRunner } from '../recipes.ts';

/** Names with their data. `isComplete` is false while the data of a new node is not known; it is left out then. */
type Report = (nodes: ReadonlyMap<string, string | null>, isComplete: boolean) => void;

export interface NodeListOptions {
  /** Also follow the data of the nodes. Otherwise it is null. */
  readonly hasData: boolean;
  readonly signal: AbortSignal;
}

export class NodeList {
  readonly #client: ProgramRunner;
  readonly #path: string;
  readonly #options: NodeListOptions;
  readonly #report: Report;
  #names: readonly string[] = [];
  readonly #data = new Map<string, string | null>();
  /** Each ends the watch of one node. */
  readonly #watches = new Map<string, AbortController>();
  /** Aborts with the error of a node's watch. */
  readonly #broken = new AbortController();
  #isReporting = false;

  constructor(client: ProgramRunner, path: string, options: NodeListOptions, report: Report) {
    this.#client = client;
    this.#path = path;
    this.#options = options;
    this.#report = report;
  }

  /** Resolves after `signal` has aborted. Rejects if the list cannot be followed any further. Creates a missing node. */
  async follow(): Promise<void> {
    const { signal } = this.#options;
    const ending = AbortSignal.any([signal, this.#broken.signal]);
    const read = () => zk.getChildren(this.#path, true);
    // Recipes report from within the client's own loop, which must not be entered again.
    const changed = ({ children }: { readonly children: readonly string[] }): void =>
      queueMicrotask(() => this.#listed(children));
    while (!signal.aborted) {
      try {
        const list = () => observe(zk, read, { changed });
        await this.#client.run(below(zk, this.#path, list), { signal: ending });
      } catch (error) {
        this.#endWatches(() => true);
        if (signal.aborted) return;
        const { renewSession } = this.#client;
        if (!hasCode(error, 'SessionExpired') || renewSession === undefined) throw error;
        await renewSession.call(this.#client, { signal }).catch((reason: unknown) => {
          if (!signal.aborted) throw reason;
        });
      }
    }
  }

  #listed(names: readonly string[]): void {
    if (this.#options.signal.aborted) return;
    this.#names = names;
    const listed = new Set(names);
    this.#endWatches((name) => !listed.has(name));
    for (const name of this.#data.keys()) if (!listed.has(name)) this.#data.delete(name);
    for (const name of names) {
      if (!this.#options.hasData) this.#data.set(name, null);
      else if (!this.#watches.has(name)) this.#watch(name);
    }
    this.#reportSoon();
  }

  #watch(name: string): void {
    const watch = new AbortController();
    this.#watches.set(name, watch);
    const changed = (data: string | null): void => {
      if (watch.signal.aborted) return;
      this.#data.set(name, data);
      this.#reportSoon();
    };
    this.#client
      .run(
        followData(`${this.#path}/${name}`, (data) => queueMicrotask(() => changed(data))),
        watch,
      )
      .catch((error: unknown) => {
        // A node that this client may not read is listed without data.
        if (hasCode(error, 'NoAuth')) changed(null);
        else if (!hasCode(error, 'SessionExpired') && !watch.signal.aborted) {
          this.#broken.abort(error);
        }
      });
  }

  #endWatches(isOver: (name: string) => boolean): void {
    for (const [name, watch] of this.#watches) {
      if (!isOver(name)) continue;
      watch.abort();
      this.#watches.delete(name);
    }
  }

  /** One report for all answers that arrive together. */
  #reportSoon(): void {
    if (this.#isReporting) return;
    this.#isReporting = true;
    queueMicrotask(() => {
      this.#isReporting = false;
      this.#reportNow();
    });
  }

  #reportNow(): void {
    const known = this.#names.filter((name) => this.#data.has(name));
    // All nodes were replaced at once. Until the data of a new one is known, the last report is better than none.
    if (known.length === 0 && this.#names.length > 0) return;
    const nodes = new Map(known.map((name) => [name, this.#data.get(name) ?? null] as const));
    this.#report(nodes, known.length === this.#names.length);
  }
}

function* followData(path: string, changed: (data: string | null) => void): Program<never> {
  const read = () => zk.getData(path, true);
  for (;;) {
    try {
      yield* observe(zk, read, { changed: ({ data }) => changed(toText(data)) });
    } catch (error) {
      if (!hasCode(error, 'NoNode')) throw error;
      // The provider may come back under the same name before the list shows that it was gone.
      const { stat, watch } = yield* retried(zk, () => zk.exists(path, true));
      if (stat === null) yield* zk.awaitWatch(watch);
    }
  }
}
