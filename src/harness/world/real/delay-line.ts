/** Runs actions late, and in the order in which they came, also when the delay changes. */

export class DelayLine {
  readonly #waiting: { readonly dueMs: number; readonly action: () => void }[] = [];

  add(delayMs: number, action: () => void): void {
    if (delayMs === 0 && this.#waiting.length === 0) action();
    else if (this.#waiting.push({ dueMs: performance.now() + delayMs, action }) === 1)
      this.#runDue();
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  clear(): void {
    this.#waiting.length = 0;
  }

  #runDue(): void {
    for (let [first] = this.#waiting; first !== undefined; [first] = this.#waiting) {
      const leftMs = first.dueMs - performance.now();
      if (leftMs > 0) {
        setTimeout(() => this.#runDue(), Math.ceil(leftMs)).unref();
        return;
      }
      first.action();
      this.#waiting.shift();
    }
  }
}
