/**
 * Worker threads that call functions of one module. The main thread stays free for progress and Ctrl-C, and
 * every core works. Tasks and results must survive a structured clone.
 * `tinypool` starts its workers from a file of its own package, which a bundle does not have.
 */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { passOnInspection } from '../../harness/support/inspector.ts';

/** Functions of one argument by name; the second argument reports progress. Other members are ignored. */
type Functions = object;
type TaskOf<F> = F extends (task: infer T, ...rest: never[]) => unknown ? T : never;
type ResultOf<F> = F extends (...parameters: never[]) => infer R ? R : never;

interface Call {
  readonly name: string;
  readonly task: unknown;
}

type Reply =
  | { readonly type: 'progress'; readonly progress: unknown }
  | { readonly type: 'returned'; readonly result: unknown }
  | { readonly type: 'threw'; readonly error: Error };

interface Waiting {
  readonly call: Call;
  readonly onProgress: ((progress: never) => void) | undefined;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

export interface WorkerPoolOptions {
  /** A module that calls `serveCalls`, as a file that `node` runs as it is. */
  readonly file: string;
  /** Workers at most; they start when they are needed. */
  readonly size: number;
  /** Closes the pool. */
  readonly signal?: AbortSignal;
  /** Each worker finds these in its `workerData`. */
  readonly data?: object;
}

/** The code of the error where `file` was removed. */
export const PROGRAM_GONE = 'program-gone';

/** `F`: the functions that the module serves. */
export class WorkerPool<F extends Functions> {
  readonly size: number;
  readonly #options: WorkerPoolOptions;
  readonly #workers = new Set<Worker>();
  readonly #idle: Worker[] = [];
  readonly #queue: Waiting[] = [];
  readonly #busy = new Map<Worker, Waiting>();
  readonly #abort = (): void => void this.close();
  #isClosed = false;
  #reserved = 0;

  constructor(options: WorkerPoolOptions) {
    this.size = options.size;
    this.#options = options;
    options.signal?.addEventListener('abort', this.#abort, { once: true });
    if (options.signal?.aborted === true) this.#abort();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Rejects with what the function threw, or when the pool is closed before it returned. `signal` ends the call and its worker. */
  async call<K extends keyof F & string>(
    name: K,
    task: TaskOf<F[K]>,
    onProgress?: (progress: never) => void,
    signal?: AbortSignal,
  ): Promise<ResultOf<F[K]>> {
    if (this.#isClosed) throw new Error('the workers were stopped');
    signal?.throwIfAborted();
    let cancel = (): void => {};
    try {
      return (await new Promise<unknown>((resolve, reject) => {
        const waiting = { call: { name, task }, onProgress, resolve, reject };
        cancel = () => this.#cancel(waiting, signal?.reason);
        signal?.addEventListener('abort', cancel);
        this.#queue.push(waiting);
        this.#dispatch();
      })) as ResultOf<F[K]>;
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  /** Leaves so many cores to `work`: fewer calls run at once until it has ended. Calls under way go on. */
  async sparing<T>(cores: number, work: () => Promise<T>): Promise<T> {
    this.#reserved += cores;
    try {
      return await work();
    } finally {
      this.#reserved -= cores;
      this.#dispatch();
    }
  }

  /** Ends every worker at once; calls under way are rejected. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#options.signal?.removeEventListener('abort', this.#abort);
    for (const waiting of [...this.#queue.splice(0), ...this.#busy.values()]) {
      waiting.reject(new Error('the workers were stopped'));
    }
    this.#busy.clear();
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
    this.#workers.clear();
  }

  #cancel(waiting: Waiting, reason: Error): void {
    waiting.reject(reason);
    if (this.#queue.includes(waiting)) this.#queue.splice(this.#queue.indexOf(waiting), 1);
    for (const [worker, own] of this.#busy) {
      if (own !== waiting) continue;
      worker.removeAllListeners('message');
      void worker.terminate();
    }
  }

  #dispatch(): void {
    while (this.#queue.length > 0 && this.#busy.size < this.size - this.#reserved) {
      const worker = this.#idle.pop() ?? this.#hire();
      if (worker === undefined) return;
      const waiting = this.#queue.shift() as Waiting;
      this.#busy.set(worker, waiting);
      worker.postMessage(waiting.call);
    }
  }

  #hire(): Worker | undefined {
    if (this.#workers.size >= this.size) return undefined;
    passOnInspection();
    const worker = new Worker(pathToFileURL(this.#options.file), {
      workerData: { ...this.#options.data, isUmpireWorker: true },
      // Loaders of the main thread (tsx) are of no use to a bundle.
      execArgv: [],
    });
    this.#workers.add(worker);
    worker.on('message', (reply: Reply) => this.#take(worker, reply));
    worker.on('error', (error: Error) => this.#dismiss(worker, error));
    worker.on('exit', (code) =>
      this.#dismiss(worker, new Error(`a worker exited with code ${code}`)),
    );
    return worker;
  }

  #take(worker: Worker, reply: Reply): void {
    const waiting = this.#busy.get(worker);
    if (reply.type === 'progress') {
      waiting?.onProgress?.(reply.progress as never);
      return;
    }
    this.#busy.delete(worker);
    this.#idle.push(worker);
    if (reply.type === 'returned') waiting?.resolve(reply.result);
    else waiting?.reject(reply.error);
    this.#dispatch();
  }

  #dismiss(worker: Worker, thrown: Error): void {
    if (!this.#workers.delete(worker)) return;
    const { file } = this.#options;
    const error = existsSync(file)
      ? thrown
      : new HarnessError(
          PROGRAM_GONE,
          `The program of the workers is gone: ${file}`,
          'start the command again; something removes temporary files while it runs',
        );
    const at = this.#idle.indexOf(worker);
    if (at >= 0) this.#idle.splice(at, 1);
    this.#busy.get(worker)?.reject(error);
    this.#busy.delete(worker);
    if (!this.#isClosed) this.#dispatch();
  }
}

/** Answers the calls of a `WorkerPool`. Outside its workers it does nothing, so that the module can be imported. */
export function serveCalls(functions: Functions): void {
  const role = workerData as { readonly isUmpireWorker?: boolean } | null;
  if (isMainThread || role?.isUmpireWorker !== true) return;
  // A module that serves may load another one, which then stays silent.
  if (parentPort?.listenerCount('message') !== 0) return;
  const post = (reply: Reply): void => parentPort?.postMessage(reply);
  const report = (progress: unknown): void => post({ type: 'progress', progress });
  parentPort?.on('message', ({ name, task }: Call) => {
    try {
      const run = (
        functions as Record<string, (task: unknown, progress: typeof report) => unknown>
      )[name];
      if (run === undefined) throw new Error(`the workers have no function called ${name}`);
      post({ type: 'returned', result: run(task, report) });
    } catch (error) {
      post({ type: 'threw', error: error instanceof Error ? error : new Error(String(error)) });
    }
  });
}
