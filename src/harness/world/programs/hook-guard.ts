/**
 * Turns off the async hooks of a run before the watchdog terminates an endless loop. After a termination inside a hook, Node
 * ignores every later change of hooks, and `AsyncLocalStorage` stops working in the whole process.
 */
import { createHook } from 'node:async_hooks';
import { performance } from 'node:perf_hooks';

export class HookGuard {
  /** Real time. The next asynchronous resource after it turns the hooks off. */
  deadlineMs = Number.POSITIVE_INFINITY;
  readonly #owners = new Set<{ disable(): unknown }>();
  readonly #onLate: () => void;
  readonly #hook = createHook({
    init: () => {
      if (performance.now() < this.deadlineMs) return;
      this.disableAll();
      this.#onLate();
    },
  });

  constructor(onLate: () => void) {
    this.#onLate = onLate;
  }

  /** `owner` is a hook, or a storage that has one. */
  add(owner: { disable(): unknown }): void {
    this.#owners.add(owner).add(this.#hook.enable());
  }

  disableAll(): void {
    for (const owner of this.#owners) owner.disable();
  }
}
