/** A machine of the simulated network on which real programs run. They run only in steps, which take no simulated time. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join, normalize } from 'node:path';
import type { Prng } from '../../../base/prng.ts';
import type { ReadChunk } from '../../interfaces/group.ts';
import { CHANGES_WITHIN_MS } from '../../interfaces/primitives.ts';
import { LineSplitter } from '../../support/line-splitter.ts';
import { LOG_LINE_MAX } from '../../support/log-lines.ts';
import type { CrashRules } from '../disk/crash-model.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import type { Machine } from '../simulation/network.ts';
import type { Stage } from '../simulation/stage.ts';
import type { CallLogs } from './call-logs.ts';
import { DERIVED_FOLDER, type Launch, startOrder } from './launch.ts';
import { writeMachineFiles } from './machine-files.ts';
import { MachineSockets } from './machine-sockets.ts';
import type { Order, StepRecord } from './records.ts';
import { ServerDisk } from './server-disk.ts';
import { describeFailure, Stepper } from './stepper.ts';

/** The part of a simulation of programs that a stepped machine uses. */
export interface SteppedSite extends Stage {
  /** Addresses by host name. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly cleanups: Set<() => void>;
  readonly hasTerminal: boolean;
  readonly afterStep: (() => void) | undefined;
  /** Returns where the machine has to log its system calls, if it has to. */
  addSteppedMachine(): CallLogs | undefined;
  fail(what: string, next: string): void;
  witness(who: string, kind: string, text?: string): void;
}

/** The program has exited with `code`, or a signal has ended it. */
export interface Ending {
  readonly code: number;
  readonly signal: string | undefined;
}

export interface SteppedMachineOptions {
  readonly site: SteppedSite;
  /** For messages, such as `node 1`. It also labels the random stream. */
  readonly name: string;
  readonly machine: Machine;
  /** See `visiblePaths`. */
  readonly visible: readonly string[];
  /** What a user can do if the program cannot be simulated. */
  readonly advice: string;
  /** Default: `ordered`. */
  readonly disk?: CrashRules | undefined;
  readonly reader?: (() => ReadChunk) | undefined;
  /** Returns a file of DERIVED_FOLDER, by its path in there and that of the program that wants it. A text ends the run. */
  derive?(path: string, program: string): Uint8Array | string | undefined;
  print(line: string): void;
  /** Called unless the harness has killed the program. `wasAsked`: it has got the signal to stop. */
  onExit(ending: Ending, wasAsked: boolean): void;
  /** Called at the end of the run, while the disk still exists. */
  onClose?(): void;
}

/** One exchange covers at most this much simulated time, so that it ends long before the watchdog's limit. */
const MOST_AHEAD_US = 1e6;
/** The id of the connection that is the standard input and output of a program. */
const PIPE_ID = 1;

export class SteppedMachine {
  /** Its disk, as the harness sees it. */
  readonly folder: string;
  readonly disk: ServerDisk;
  readonly sockets: MachineSockets;
  isRunning = false;
  readonly #options: SteppedMachineOptions;
  readonly #stepper: Stepper;
  readonly #prng: Prng;
  readonly #callLogs: CallLogs | undefined;
  readonly #orders: Order[] = [];
  readonly #decoder = new TextDecoder();
  readonly #clockReaders: ((offsetUs: number) => void)[] = [];
  readonly #lines = new LineSplitter(LOG_LINE_MAX);
  #isPaused = false;
  #isClosed = false;
  #isStepDue = false;
  #isKilled = false;
  #timer: Scheduled | undefined;
  #onPipe: ((record: StepRecord) => void) | undefined;
  #onHalted: (() => void) | undefined;
  /** Set while the program has been asked to end. */
  #onStopped: (() => void) | undefined;

  constructor(options: SteppedMachineOptions) {
    const { site, name, machine, visible, reader } = options;
    this.#options = options;
    this.#prng = site.streams.stream(`server/${name}`);
    const hostname = machine.name.replace(/[^\w.-]/g, '-');
    this.#stepper = new Stepper({
      address: machine.address,
      hostname,
      visible,
      hasTerminal: site.hasTerminal,
    });
    site.cleanups.add(this.close);
    site.onSkippedTime.add(() => this.#stepSoon());
    this.folder = this.#stepper.folder;
    this.disk = new ServerDisk(this.folder, options.disk ?? 'ordered');
    this.sockets = new MachineSockets({
      network: site.network,
      machine,
      prng: this.#prng,
      reader,
      onOrders: () => this.#stepSoon(),
      refuse: (what) => this.#refuse(what),
    });
    writeMachineFiles(this.folder, new Map([...site.hosts, [hostname, machine.address]]));
    this.#callLogs = site.addSteppedMachine();
    if (this.#callLogs !== undefined) this.#orders.push({ kind: 'log-calls' });
  }

  /** Ends all its processes, and removes its disk. */
  readonly close = (): void => {
    this.#options.site.cleanups.delete(this.close);
    this.#isClosed = true;
    try {
      this.#options.onClose?.();
      this.#callLogs?.keep(this.#options.name, this.folder);
      this.disk.close();
    } finally {
      this.#stepper.close();
    }
  };

  /** `onPipe` gets the records of the program's standard input and output. Without it, that output is printed. */
  start(launch: Launch, onPipe?: (record: StepRecord) => void): void {
    this.isRunning = true;
    this.#isKilled = false;
    this.#onPipe = onPipe;
    const order = startOrder(launch, this.#prng.int(0, 2 ** 31));
    this.#order(onPipe === undefined ? order : { ...order, id: PIPE_ID });
  }

  orderPipe(order: Order): void {
    this.#order({ ...order, id: PIPE_ID });
  }

  /** The kernel keeps what was written, and closes the connections. */
  kill(done: () => void): void {
    this.#awaitEnd(done);
    if (!this.isRunning) return;
    this.#isPaused = false;
    this.#isKilled = true;
    this.#order({ kind: 'signal', value: constants.signals.SIGKILL });
  }

  /** Sends the signal, and kills the program after `graceMs`. */
  stop(signal: NodeJS.Signals, graceMs: number, done: () => void): void {
    const limit = this.#options.site.queue.after(graceMs * 1000, () => this.kill(() => {}));
    this.#awaitEnd(done, () => limit.cancel());
    if (this.isRunning) this.#order({ kind: 'signal', value: constants.signals[signal] });
  }

  /** Sends a signal to each process of the machine. */
  signalAll(signal: NodeJS.Signals): void {
    this.#order({ kind: 'signal-all', value: constants.signals[signal] });
  }

  /** Kills the program. Its unflushed writes may be lost, and the monotonic clock begins again at the next start. */
  losePower(done: () => void): void {
    this.kill(() => {
      this.disk.losePower(this.#prng);
      this.#order({ kind: 'power-off' });
      done();
    });
  }

  /** Calls back when the program has made so many changes of its files, or after a while. No thread runs after the last change. */
  awaitChanges(count: number, done: () => void): void {
    const end = (): void => {
      limit.cancel();
      this.#onHalted = undefined;
      done();
    };
    const limit = this.#options.site.queue.after(CHANGES_WITHIN_MS * 1000, end);
    this.#onHalted = end;
    this.#order({ kind: 'count-changes', value: count });
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#stepSoon();
  }

  /** While the harness prepares the data, no thread is interrupted. */
  setPreparing(isPreparing: boolean): void {
    this.#order({ kind: 'prepare', value: Number(isPreparing) });
  }

  setClock(offsetMs: number, ratePerMille = 1000): void {
    const { epochMs, queue } = this.#options.site;
    const skew = [offsetMs * 1000, epochMs * 1000 + queue.nowUs, (ratePerMille - 1000) / 1000];
    this.#order({ kind: 'set-clock', bytes: new Uint8Array(Float64Array.from(skew).buffer) });
  }

  /** Calls back with the error of the wall clock that the programs read. A paused machine responds when it continues. */
  readClock(done: (offsetUs: number) => void): void {
    this.#clockReaders.push(done);
    this.#order({ kind: 'clock' });
  }

  #awaitEnd(done: () => void, atOnce?: () => void): void {
    const before = this.#onStopped;
    const onStopped = (): void => {
      before?.();
      atOnce?.();
      this.#options.site.queue.after(0, done);
    };
    if (this.isRunning) this.#onStopped = onStopped;
    else onStopped();
  }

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
    if (this.#isPaused || this.#isClosed) return;
    const { queue, epochMs } = this.#options.site;
    const epochUs = epochMs * 1000;
    const ofSockets = this.sockets.takeOrders();
    const orders = [...this.#orders.splice(0), ...ofSockets.orders];
    if (ofSockets.mayRunAhead && this.#onPipe === undefined) {
      const untilUs = Math.min(queue.nextUs(), queue.nowUs + MOST_AHEAD_US);
      orders.push({ kind: 'until', value: epochUs + untilUs });
    }
    const records = this.#stepper.exchange(epochUs + queue.nowUs, orders);
    this.#options.site.afterStep?.();
    const ahead = records.at(-2);
    if (ahead?.kind === 'ahead') {
      // The program took its input at once, and all other records belong to the time that it has reached.
      const later = records.filter(({ kind }) => kind !== 'taken' && kind !== 'ahead');
      this.#takeAll(records.filter(({ kind }) => kind === 'taken'));
      queue.at(ahead.value - epochUs, () => this.#takeAll(later));
    } else {
      this.#takeAll(records);
    }
  }

  #takeAll(records: readonly StepRecord[]): void {
    for (const record of records) this.#take(record);
    for (const { kind, id } of records) if (kind === 'data') this.sockets.pump(id);
  }

  #take(record: StepRecord): void {
    const { kind, id, value, bytes } = record;
    const { site, name } = this.#options;
    if (kind === 'log') this.#print(this.#decoder.decode(bytes, { stream: true }));
    else if (kind === 'ended') this.#ended(value);
    else if (kind === 'need') this.#provide(bytes);
    else if (kind === 'disk') {
      this.disk.take(record);
      this.#order({ kind: 'provided' });
    } else if (kind === 'halted') this.#onHalted?.();
    else if (kind === 'clock') this.#clockReaders.shift()?.(value);
    else if (kind === 'unknown-name') site.network.outside.noteUnknown(`${bytes}`.toLowerCase());
    else if (kind === 'failed' || kind === 'unknown-call') this.#refuse(describeFailure(record));
    else if (kind === 'idle') {
      if (!this.#isStepDue && Number.isSafeInteger(value))
        this.#stepAt(value - site.epochMs * 1000);
    } else {
      site.hash.value([site.queue.nowUs, kind, id, value, bytes]);
      site.witness(name, 'answer');
      if (id === PIPE_ID) this.#onPipe?.(record);
      else this.sockets.take(record);
    }
  }

  #refuse(what: string): void {
    const { site, name, advice } = this.#options;
    this.#isClosed = true;
    site.fail(`${name} ${what}, so it cannot be simulated`, advice);
  }

  #provide(paths: Buffer): void {
    const [path = '', program = ''] = `${paths}`.split('\0');
    const bytes = this.#options.derive?.(path, program);
    if (typeof bytes === 'string') this.#refuse(bytes);
    else if (bytes !== undefined) {
      const file = join(this.folder, DERIVED_FOLDER, normalize(path));
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, bytes);
    }
    this.#order({ kind: 'provided' });
  }

  /** `status` is the exit code, or the negative number of a signal. */
  #ended(status: number): void {
    for (const line of this.#lines.end()) this.#options.print(line);
    const onStopped = this.#onStopped;
    this.isRunning = false;
    this.#onStopped = undefined;
    if (!this.#isKilled) {
      const signal = Object.entries(constants.signals).find(
        ([, number]) => number === -status,
      )?.[0];
      const code = status < 0 ? 128 - status : status;
      this.#options.onExit({ code, signal }, onStopped !== undefined);
    }
    this.#onHalted?.();
    onStopped?.();
  }

  #print(text: string): void {
    const { site, name, print } = this.#options;
    site.witness(name, 'output', text);
    for (const line of this.#lines.push(text)) print(line);
  }
}
