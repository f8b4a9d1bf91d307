/** Watches a container of a Compose project that is no node. Docker carries out its policy of restarts. */
import type Docker from 'dockerode';
import { counted } from '../../../../base/counted.ts';
import { shortened } from '../../../../base/plain-text.ts';
import type { RunningService, ServiceEnd } from '../../../interfaces/running-service.ts';
import type { UsedServices } from '../../../interfaces/used-services.ts';
import { awaitEngine } from '../engine-timeouts.ts';
import { readLines, type Streams } from '../pod.ts';

const LOOK_MS = 500;
const LAST_LINES = 12;
/** As for Docker, a start has succeeded only when the container has run for so long. */
const RESTART_MS = 10_000;

export interface WatchOptions {
  readonly key: string;
  readonly container: Docker.Container;
  readonly services: UsedServices;
  /** The container has to keep running, so that also an exit with 0 is a failure. */
  readonly isServer: boolean;
  print(line: string): void;
}

export class OtherService implements RunningService {
  protected readonly container: Docker.Container;
  readonly #options: WatchOptions;
  readonly #timer = setInterval(() => void this.look(), LOOK_MS).unref();
  readonly #lastLines: string[] = [];
  #looked: Promise<void> = Promise.resolve();
  #output: Streams | undefined;
  /** The time of the last line on the engine's clock. */
  #printedNs = 0n;
  #restarts = 0;
  #restartedMs = -Infinity;
  /** When the engine was last asked. A slow engine must not make a life look longer than it was. */
  #askedMs = 0;
  #isWatched = true;
  /** The engine shows the exit code only until the next start. */
  #how = '';
  #isOver = false;

  constructor(options: WatchOptions) {
    this.container = options.container;
    this.#options = options;
  }

  accessOf(): undefined {}

  notes(): ServiceEnd[] {
    if (this.#restarts === 0) return [];
    const text = `exited ${counted(this.#restarts, 'time')}${this.#how}, and its restart policy restarts it`;
    return this.#askedMs - this.#restartedMs > RESTART_MS
      ? [{ state: 'restarted', text }]
      : [{ state: 'restarting', text: this.#withOutput(text) }];
  }

  #withOutput(text: string): string {
    return [text, ...this.#lastLines].join('\n    ');
  }

  look(): Promise<void> {
    // An engine that does not answer is reported by the requests for the nodes.
    this.#looked = this.#looked.then(() => this.#look()).catch(() => undefined);
    return this.#looked;
  }

  protected fail(why: string): void {
    if (!this.#isOver) this.#options.services.fail(this.#options.key, why);
  }

  /** An end is no failure while the service is not watched. */
  protected async watch(isWatched: boolean): Promise<void> {
    await this.look();
    this.#isWatched = isWatched;
    await this.#looked;
  }

  async leave(): Promise<void> {
    await this.look();
    this.close();
  }

  close(): void {
    this.#isOver = true;
    clearInterval(this.#timer);
    this.#output?.close();
  }

  async #look(): Promise<void> {
    if (this.#isOver || !this.#isWatched) return;
    this.#askedMs = performance.now();
    const { State, RestartCount, Config } = await this.container.inspect();
    if (State.Status === 'created') return;
    if (State.Restarting || RestartCount > this.#restarts) this.#restartedMs = performance.now();
    this.#restarts = RestartCount;
    if (State.Restarting) this.#how = ` with exit code ${State.ExitCode}`;
    const hasEnded = !State.Running && !State.Restarting;
    // The output that is being read may be that of an earlier life.
    if (hasEnded) await awaitEngine('send a log', Promise.resolve(this.#output?.ended));
    this.#output ??= await this.#follow(Config.Tty);
    if (!hasEnded) return;
    await awaitEngine('send a log', Promise.resolve(this.#output?.ended));
    const how = `exit code ${State.ExitCode}${State.OOMKilled ? ', out of memory' : ''}`;
    if (State.ExitCode !== 0 || this.#options.isServer)
      this.fail(this.#withOutput(`it ended with ${how}`));
    this.close();
  }

  /** Reads the lines that it has not read yet, until the container's present life ends. */
  async #follow(hasTerminal: boolean): Promise<Streams> {
    const since = `${this.#printedNs + 1n}`.padStart(10, '0').replace(/\d{9}$/, '.$&');
    const options = { follow: true, stdout: true, stderr: true, timestamps: true, since } as const;
    const onLine = (stamped: string): void => {
      const [, time, ns = '0', line = stamped] = /^(\S+)\.(\d{9})Z (.*)/s.exec(stamped) ?? [];
      const atNs = BigInt(Date.parse(`${time}Z`) || 0) * 1_000_000n + BigInt(ns);
      if (atNs > this.#printedNs) this.#printedNs = atNs;
      this.#options.services.log(this.#options.key, line);
      this.#options.print(line);
      if (this.#lastLines.push(shortened(line)) > LAST_LINES) this.#lastLines.shift();
    };
    const stream = await this.container.logs(options);
    const output = readLines(this.container, stream, { onLine, onErrorLine: onLine }, hasTerminal);
    void output.ended.then(() => {
      this.#output = undefined;
    });
    return output;
  }
}
