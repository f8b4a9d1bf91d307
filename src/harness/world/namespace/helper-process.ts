/** A Node.js program of the harness in another network namespace. It starts with its first task, and answers a failed task with a string. */
import { type ChildProcess, spawn } from 'node:child_process';
import { toolPids } from './link-tools.ts';

export class HelperProcess<Task extends object, Answer> {
  readonly #name: string;
  readonly #command: () => readonly string[];
  #child: ChildProcess | undefined;
  /** The tasks run one after the other, so each answer belongs to the last one. */
  #last: Promise<unknown> = Promise.resolve();
  #take: (answer: unknown) => void = () => {};
  #failure: string | undefined;

  constructor(name: string, command: () => readonly string[]) {
    this.#name = name;
    this.#command = command;
  }

  carryOut(task: Task): Promise<Answer> {
    const ask = (): Promise<Answer> =>
      new Promise((answered, failed) => {
        this.#take = (answer) => {
          // An idle helper must not keep the harness from exiting.
          this.#child?.unref();
          this.#child?.channel?.unref();
          if (typeof answer === 'string') failed(new Error(answer));
          else answered(answer as Answer);
        };
        if (this.#failure !== undefined) return this.#take(this.#failure);
        this.#child ??= this.#start();
        this.#child.ref();
        this.#child.send(task);
      });
    const answer = this.#last.then(ask, ask);
    this.#last = answer;
    return answer;
  }

  close(): void {
    this.#failure = 'the run is over';
    this.#child?.kill('SIGKILL');
  }

  #start(): ChildProcess {
    const [program = '', ...args] = this.#command();
    const child = spawn(program, args, {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    const ended = (why: unknown): void => {
      toolPids.delete(child.pid);
      this.#failure ??= `${this.#name} has exited: ${why}`;
      this.#take(this.#failure);
    };
    toolPids.add(child.pid);
    return child
      .on('message', (answer) => this.#take(answer))
      .on('error', ended)
      .on('exit', (code, signal) => ended(code ?? signal));
  }
}
