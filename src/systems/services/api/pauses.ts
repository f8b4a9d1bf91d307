/** The waits of an API. They use the global timers, which a simulation replaces, and none outlasts its run. */

export class Pauses {
  isStopped = false;
  readonly #timers = new Set<NodeJS.Timeout>();

  /** Resolves after so many milliseconds, or with the first of the `events`. After `stop` the time no longer passes. */
  async wait(lengthMs: number, ...events: readonly Promise<unknown>[]): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    if (this.isStopped) return await promise;
    const timer = setTimeout(resolve, lengthMs);
    this.#timers.add(timer);
    await Promise.race([promise, ...events]);
    clearTimeout(timer);
    this.#timers.delete(timer);
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }
}
