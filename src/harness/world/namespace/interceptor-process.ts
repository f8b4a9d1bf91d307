/** The process of interceptor-main.ts in the namespace of one node. It starts with its first task. */
import { type ChildProcess, spawn } from 'node:child_process';
import { sourceProgram } from '../../support/source-program.ts';
import type { InterceptorTask } from '../real/interceptor.ts';
import { toolPids } from './link-tools.ts';

export const interceptorProgram = (): readonly string[] =>
  sourceProgram('harness/world/namespace/interceptor-main');

export class InterceptorProcess {
  readonly #command: () => readonly string[];
  #child: ChildProcess | undefined;
  /** The tasks run one after the other, so each answer belongs to the last one. */
  #last: Promise<unknown> = Promise.resolve();
  #take: (answer: unknown) => void = () => {};
  #failure: string | undefined;

  constructor(launcher: readonly string[], program: readonly string[] | undefined) {
    this.#command = () => [...launcher, process.execPath, ...(program ?? interceptorProgram())];
  }

  carryOut(task: InterceptorTask): Promise<number> {
    const ask = (): Promise<number> =>
      new Promise((answered, failed) => {
        this.#take = (answer) =>
          typeof answer === 'number' ? answered(answer) : failed(new Error(String(answer)));
        if (this.#failure !== undefined) return this.#take(this.#failure);
        this.#child ??= this.#start();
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
      this.#failure ??= `the proxy process of a node has exited: ${why}`;
      this.#take(this.#failure);
    };
    toolPids.add(child.pid);
    return child
      .on('message', (answer) => this.#take(answer))
      .on('error', ended)
      .on('exit', (code, signal) => ended(code ?? signal));
  }
}
