/** A real server as a machine of the simulated network. It runs only in steps, which take no simulated time. */
import { constants } from 'node:os';
import type { Prng } from '../../../base/prng.ts';
import type { Orphan, ServiceChange, SteppedProgram } from '../../interfaces/service-program.ts';
import { keepServiceData } from '../../support/service-files.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import type { Accept, Machine } from '../simulation/network.ts';
import type { Stage } from '../simulation/stage.ts';
import { installationOf, writeFiles } from './installation.ts';
import { ServerConnection } from './server-connection.ts';
import { ServerDisk } from './server-disk.ts';
import { describeFailure, type Order, Stepper, type StepRecord } from './stepper.ts';

/** The part of a simulation of programs that a server uses. */
interface ServerSite extends Stage {
  readonly cleanups: Set<() => void>;
  fail(what: string, next: string): void;
  witness(who: string, kind: string): void;
}

export interface SteppedServerOptions {
  readonly site: ServerSite;
  readonly name: string;
  readonly machine: Machine;
  readonly program: SteppedProgram;
  print(line: string): void;
  /** At the end of the run, the server leaves its data below this folder. */
  readonly keptIn?: (() => string) | undefined;
}

const FIRST_PORT = 1024;
const LAST_PORT = 65_535;
const LAST_LINES = 10;
/** One exchange covers at most this much simulated time, so that it ends long before the watchdog's limit. */
const MOST_AHEAD_US = 1e6;

export class SteppedServer {
  readonly version: string;
  readonly disk: ServerDisk;
  /** Set if it has ended by itself. */
  failure: string | undefined;
  isRunning = false;
  readonly #options: SteppedServerOptions;
  readonly #stepper: Stepper;
  readonly #prng: Prng;
  /** By the ports of their clients. */
  readonly #connections = new Map<number, ServerConnection>();
  readonly #withOrders = new Set<ServerConnection>();
  readonly #orders: Order[] = [];
  readonly #lastLines: string[] = [];
  readonly #decoder = new TextDecoder();
  #openLine = '';
  #lastPort = LAST_PORT;
  #isPaused = false;
  #isStepDue = false;
  #timer: Scheduled | undefined;
  /** Set while it has been asked to end. */
  #onStopped: (() => void) | undefined;

  constructor(options: SteppedServerOptions) {
    const { site, name, machine, program } = options;
    const { version, files } = installationOf(program);
    const launch = program.program({ host: machine.address, port: program.port });
    const stepper = new Stepper({ host: machine.address, port: program.port }, launch);
    site.cleanups.add(() => {
      const { keptIn } = options;
      if (keptIn)
        keepServiceData(`${stepper.folder}/data`, `${keptIn()}/${name}`, program.openScript?.());
      stepper.close();
    });
    const texts = Object.entries(launch.files ?? {}).map(
      ([path, text]) => [path, Buffer.from(text)] as const,
    );
    writeFiles(stepper.folder, [...files, ...texts]);
    this.version = version;
    this.disk = new ServerDisk(stepper.folder);
    this.#options = options;
    this.#stepper = stepper;
    this.#prng = site.streams.stream(`server/${name}`);
    this.#start();
  }

  change(change: ServiceChange, done: () => void): void {
    const { action } = change;
    if (action === 'kill' || action === 'power-loss') {
      this.#stop('graceMs' in change ? change.graceMs : undefined, () => {
        if (action === 'power-loss') this.disk.losePower(this.#prng);
        done();
      });
      return;
    }
    if (action !== 'start') this.#isPaused = action === 'pause';
    else if (!this.isRunning) this.#start();
    this.#stepSoon();
    this.#options.site.queue.after(0, done);
  }

  /** Until then the machine of a stopped server accepts connections and resets them, as the links of a real one do. */
  refuse(): void {
    if (!this.isRunning) this.#options.machine.listeners.clear();
  }

  /** While the harness prepares the data, no statement is interrupted. */
  setPreparing(isPreparing: boolean): void {
    this.#order({ kind: 'prepare', value: Number(isPreparing) });
  }

  orphans(): readonly Orphan[] {
    return [...this.#connections.values()].filter(({ isOrphan }) => isOrphan);
  }

  #start(): void {
    const { machine, program } = this.#options;
    this.isRunning = true;
    machine.listeners.set(program.port, this.#accept);
    this.#order({ kind: 'start', value: this.#prng.int(0, 2 ** 31) });
  }

  #stop(graceMs: number | undefined, done: () => void): void {
    const { site, program } = this.#options;
    const kill = (): void => {
      this.#isPaused = false;
      this.#order({ kind: 'signal', value: constants.signals.SIGKILL });
    };
    const limit = site.queue.after((graceMs ?? 0) * 1000, kill);
    const before = this.#onStopped;
    this.#onStopped = () => {
      limit.cancel();
      before?.();
      site.queue.after(0, done);
    };
    if (!this.isRunning) this.#ended(0);
    else if (graceMs !== undefined)
      this.#order({ kind: 'signal', value: constants.signals[program.stopSignal] });
  }

  readonly #accept: Accept = (socket) => {
    if (!this.isRunning) return undefined;
    do this.#lastPort = this.#lastPort === LAST_PORT ? FIRST_PORT : this.#lastPort + 1;
    while (this.#connections.has(this.#lastPort));
    const id = this.#lastPort;
    const connection = new ServerConnection(id, socket, this.#options.program.reader(), (own) => {
      this.#withOrders.add(own);
      this.#stepSoon();
    });
    this.#connections.set(id, connection);
    return connection;
  };

  #order(order: Order): void {
    this.#orders.push(order);
    this.#stepSoon();
  }

  /** All events of one moment go into one step. */
  #stepSoon(): void {
    if (!this.#isStepDue) this.#stepAt(0);
    this.#isStepDue = true;
  }

  #stepAt(timeUs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#options.site.queue.at(timeUs, () => this.#step());
  }

  #step(): void {
    this.#isStepDue = false;
    if (this.#isPaused) return;
    const { queue, epochMs } = this.#options.site;
    const epochUs = epochMs * 1000;
    const connections = [...this.#withOrders];
    this.#withOrders.clear();
    const orders = [...this.#orders.splice(0), ...connections.flatMap((one) => one.takeOrders())];
    if (!connections.some(({ awaitsTaken }) => awaitsTaken)) {
      const untilUs = Math.min(queue.nextUs(), queue.nowUs + MOST_AHEAD_US);
      orders.push({ kind: 'until', value: epochUs + untilUs });
    }
    const records = this.#stepper.exchange(epochUs + queue.nowUs, orders);
    const ahead = records.at(-2);
    if (ahead?.kind === 'ahead') {
      // The server took its input at once, and all other records belong to the time that it has reached.
      const later = records.filter(({ kind }) => kind !== 'taken' && kind !== 'ahead');
      this.#takeAll(records.filter(({ kind }) => kind === 'taken'));
      queue.at(ahead.value - epochUs, () => this.#takeAll(later));
    } else {
      this.#takeAll(records);
    }
    for (const { kind, id = 0 } of orders) if (kind === 'close') this.#connections.delete(id);
  }

  #takeAll(records: readonly StepRecord[]): void {
    for (const record of records) this.#take(record);
    for (const { kind, id } of records) if (kind === 'data') this.#connections.get(id)?.pump();
  }

  #take(record: StepRecord): void {
    const { kind, id, value, bytes } = record;
    const { site, name } = this.#options;
    if (kind === 'log') this.#print(bytes);
    else if (kind === 'ended') this.#ended(value);
    else if (kind === 'failed') {
      this.#isPaused = true;
      site.fail(
        `the service ${name} ${describeFailure(record)}, so it cannot be simulated`,
        `It is ${this.version}. Use --world process.`,
      );
    } else if (kind === 'idle') {
      if (!this.#isStepDue && Number.isSafeInteger(value))
        this.#stepAt(value - site.epochMs * 1000);
    } else {
      site.hash.value([site.queue.nowUs, kind, id, value, bytes]);
      site.witness(`the service ${name}`, 'answer');
      this.#connections.get(id)?.take(record);
      if (kind === 'close') this.#connections.delete(id);
    }
  }

  #ended(code: number): void {
    const onStopped = this.#onStopped;
    this.isRunning = false;
    this.#onStopped = undefined;
    if (onStopped !== undefined) onStopped();
    else this.failure ??= [`it ended with exit code ${code}`, ...this.#lastLines].join('\n    ');
  }

  #print(bytes: Uint8Array): void {
    // A stream such as `split2` may deliver a line later, but it belongs to this step of the simulation.
    const lines = (this.#openLine + this.#decoder.decode(bytes, { stream: true })).split('\n');
    this.#openLine = lines.pop() as string;
    for (const line of lines) {
      this.#options.print(line);
      if (this.#lastLines.push(line) > LAST_LINES) this.#lastLines.shift();
    }
  }
}
