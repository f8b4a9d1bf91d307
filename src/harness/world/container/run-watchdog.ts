/** Starts the watchdog of a run (watchdog-main.ts) and holds its pipe. */
import { type ChildProcess, spawn } from 'node:child_process';
import { RUN_LABEL } from './labels.ts';

export class RunWatchdog {
  readonly #child: ChildProcess;

  /** `file`: the bundle of watchdog-main.ts. */
  constructor(file: string, host: string, run: string) {
    this.#child = spawn(process.execPath, [file, host, `${RUN_LABEL}=${run}`], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    this.#child.on('error', () => {});
    this.#child.stdin?.on('error', () => {});
    this.#child.unref();
  }

  /** It is removed too. */
  addFolder(path: string): void {
    this.#child.stdin?.write(`${JSON.stringify(path)}\n`);
  }

  close(): void {
    this.#child.stdin?.end();
  }
}
