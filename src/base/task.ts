/**
 * Tasks are generators that wait for callbacks. They read like async functions, but need no event loop: a task resumes inside
 * the callback that it waits for. So a simulation stays synchronous, and the same code runs on real timers and sockets.
 *
 * An error propagates as an exception. Cancelling a task runs its `finally` blocks, which may wait too. If it waits in `all` or `race`,
 * the blocks of those tasks end first.
 */

export interface Cancellable {
  cancel(): void;
}

/** A wait for other tasks. They may need time to end after they are cancelled. */
interface Subtasks {
  cancelAll(onEnd: (failure: Failure | undefined) => void): void;
}

interface Failure {
  readonly error: unknown;
}

/** Begins a wait. The result, if there is one, is cancelled when the task no longer waits for it. */
type Begin<T> = (resume: (value: T) => void, fail: (error: unknown) => void) => unknown;

export type Task<T = void> = Generator<Begin<unknown>, T, unknown>;

export type Outcome<T> =
  | { readonly state: 'returned'; readonly value: T }
  | { readonly state: 'failed'; readonly error: unknown }
  | { readonly state: 'cancelled' };

/** Runs a task up to its first wait. `onEnd` is called once, possibly before `start` returns. */
export function start<T>(task: Task<T>, onEnd: (outcome: Outcome<T>) => void): Cancellable {
  const driver = new Driver(task, onEnd);
  driver.advance('next', undefined);
  return driver;
}

/** Starts a task from code that uses callbacks. An error of the task is thrown into the callback that resumed it. */
export function perform<T>(task: Task<T>, done: (value: T) => void): Cancellable {
  return start(task, (outcome) => {
    if (outcome.state === 'failed') throw outcome.error;
    if (outcome.state === 'returned') done(outcome.value);
  });
}

/** Waits for a callback. Only its first call counts. */
export function* until<T = void>(begin: Begin<T>): Task<T> {
  return (yield begin) as T;
}

/** Waits for a promise. Only real time or a simulated program can settle one. */
export function* settled<T>(promise: PromiseLike<T>): Task<T> {
  const outcome = yield* until<Outcome<T>>((resume) =>
    promise.then(
      (value) => resume({ state: 'returned', value }),
      (error: unknown) => resume({ state: 'failed', error }),
    ),
  );
  return valueOf(outcome);
}

export interface Timers {
  schedule(delayMs: number, action: () => void): unknown;
}

export function sleep(timers: Timers, delayMs: number): Task {
  return until((resume) => timers.schedule(delayMs, resume));
}

/** A task that does not wait. */
export function now<T>(value: T): Task<T> {
  return until((resume) => resume(value));
}

/** Waits until the task is cancelled. */
export function forever(): Task<never> {
  return until(() => {});
}

/** Starts the tasks in their order, and returns all their results. The first error cancels the others. */
export function* all<T>(tasks: readonly Task<T>[]): Task<T[]> {
  const outcomes = yield* together(tasks, ({ state }) => state === 'failed');
  return outcomes.map(valueOf);
}

/** Starts the tasks in their order, and returns the first result. The others are cancelled, or never begin. */
export function* race<const Tasks extends readonly Task<unknown>[]>(
  ...tasks: Tasks
): Task<Tasks[number] extends Task<infer T> ? T : never> {
  const outcomes = yield* together(tasks, () => true);
  return valueOf(outcomes.find(({ state }) => state === 'returned') as Outcome<never>);
}

/** Something that happens once. Any number of tasks can wait for it. */
export class Signal {
  #hasFired = false;
  readonly #waiting: (() => void)[] = [];

  get hasFired(): boolean {
    return this.#hasFired;
  }

  /** Resumes the waiting tasks before it returns. */
  fire(): void {
    this.#hasFired = true;
    for (const resume of this.#waiting.splice(0)) resume();
  }

  *wait(): Task {
    if (!this.#hasFired) yield* until((resume) => this.#waiting.push(resume));
  }
}

function valueOf<T>(outcome: Outcome<T>): T {
  if (outcome.state === 'returned') return outcome.value;
  throw outcome.state === 'failed' ? outcome.error : new Error('The task was cancelled.');
}

/**
 * Waits until all tasks have ended, and throws the first error among them. After an outcome that `isDecisive`, the remaining
 * tasks are cancelled.
 */
function together<T>(
  tasks: readonly Task<T>[],
  isDecisive: (outcome: Outcome<T>) => boolean,
): Task<Outcome<T>[]> {
  return until((resume, fail): Subtasks => {
    const outcomes: Outcome<T>[] = [];
    const running: Cancellable[] = [];
    let failure: Failure | undefined;
    let onAllEnded = (failed: Failure | undefined): void =>
      failed === undefined ? resume(outcomes) : fail(failed.error);
    let isDecided = false;
    let left = tasks.length;
    const cancel = (): void => {
      isDecided = true;
      for (const task of running) task.cancel();
    };
    const onEnd = (index: number, outcome: Outcome<T>): void => {
      outcomes[index] = outcome;
      if (outcome.state === 'failed') failure ??= outcome;
      if (!isDecided && isDecisive(outcome)) cancel();
      if (--left === 0) onAllEnded(failure);
    };
    if (left === 0) resume(outcomes);
    for (const [index, task] of tasks.entries()) {
      const driver = new Driver(task, (outcome) => onEnd(index, outcome));
      running.push(driver);
      if (isDecided) driver.cancel();
      else driver.advance('next', undefined);
    }
    return {
      cancelAll(onCancelled): void {
        onAllEnded = onCancelled;
        if (left === 0) onCancelled(undefined);
        else cancel();
      },
    };
  });
}

function cancelWait(wait: unknown, onEnd: (failure: Failure | undefined) => void): void {
  const given = wait as Partial<Cancellable & Subtasks> | undefined;
  if (given?.cancelAll !== undefined) return given.cancelAll(onEnd);
  given?.cancel?.();
  onEnd(undefined);
}

class Driver<T> implements Cancellable {
  readonly #task: Task<T>;
  readonly #onEnd: (outcome: Outcome<T>) => void;
  #state: 'suspended' | 'running' | 'beginning' | 'ended' = 'suspended';
  #cancellation: 'none' | 'requested' | 'begun' = 'none';
  /** Counts the steps of the task, so that a late callback of an earlier wait can be ignored. */
  #step = 0;
  #wait: unknown;
  /** A subtask has failed while it was cancelled. A cancelled task cannot catch that error, so it ends with it. */
  #failure: Failure | undefined;

  constructor(task: Task<T>, onEnd: (outcome: Outcome<T>) => void) {
    this.#task = task;
    this.#onEnd = onEnd;
  }

  /** A task that is running at this moment is cancelled at its next wait, or as soon as that wait has begun. */
  cancel(): void {
    if (this.#state === 'ended' || this.#cancellation !== 'none') return;
    this.#cancellation = 'requested';
    if (this.#state === 'suspended') this.#unwind();
  }

  advance(method: 'next' | 'throw' | 'return', argument: unknown): void {
    this.#step++;
    this.#wait = undefined;
    this.#state = 'running';
    let result: IteratorResult<Begin<unknown>, T>;
    try {
      result = this.#task[method](argument as never);
    } catch (error) {
      this.#end({ state: 'failed', error });
      return;
    }
    this.#state = 'suspended';
    if (result.done === true) {
      const isCancelled = this.#cancellation === 'begun';
      this.#end(isCancelled ? { state: 'cancelled' } : { state: 'returned', value: result.value });
    } else if (this.#cancellation === 'requested') this.#unwind();
    else this.#begin(result.value);
  }

  #begin(begin: Begin<unknown>): void {
    const step = this.#step;
    const resume = (value: unknown): void => {
      if (step !== this.#step) return;
      if (this.#cancellation === 'requested') this.#unwind();
      else this.advance('next', value);
    };
    // If no task can catch the error any more, it must still not get lost.
    const fail = (error: unknown): void => {
      if (step !== this.#step) throw error;
      this.advance('throw', error);
    };
    let wait: unknown;
    this.#state = 'beginning';
    try {
      wait = begin(resume, fail);
    } catch (error) {
      fail(error);
    }
    if (step !== this.#step) return;
    this.#wait = wait;
    this.#state = 'suspended';
    if (this.#cancellation === 'requested') this.#unwind();
  }

  #unwind(): void {
    this.#cancellation = 'begun';
    this.#step++;
    cancelWait(this.#wait, (failure) => {
      this.#failure = failure;
      this.advance('return', undefined);
    });
  }

  #end(outcome: Outcome<T>): void {
    this.#state = 'ended';
    this.#onEnd(this.#failure === undefined ? outcome : { state: 'failed', ...this.#failure });
  }
}
