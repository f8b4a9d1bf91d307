/** A simulated machine with an address, a wall clock and a disk, and one Node process on it. Several computers can share a machine. */
import { posix } from 'node:path';
import type { Prng } from '../../../base/prng.ts';
import { CHANGES_WITHIN_MS } from '../../interfaces/primitives.ts';
import { type CrashRules, USUAL_CHANCES } from '../disk/crash-model.ts';
import { FileSystem } from '../disk/file-system.ts';
import type { Held, Machine } from '../simulation/network.ts';
import { HOME, nameOf } from './file-paths.ts';
import { Guest, type GuestOptions, type Surroundings } from './guest.ts';
import { raise } from './process-object.ts';
import { setTimeZone } from './time-zone.ts';

export interface ComputerOptions
  extends Pick<GuestOptions, 'name' | 'hostname' | 'print' | 'onExit' | 'isScript'> {
  readonly disk?: CrashRules | undefined;
  /** The computer whose machine, clock and disk it shares. */
  readonly beside?: Computer | undefined;
}

/** `argv` begins with the absolute path of the file. */
export type Launch = Pick<GuestOptions, 'argv' | 'environment' | 'cwd' | 'uid' | 'isPlainNode'>;

export class Computer {
  readonly options: ComputerOptions;
  readonly machine: Machine;
  readonly files: FileSystem;
  /** All computers of its machine, itself included. */
  readonly sharers: Computer[];
  /** Undefined while no process runs. */
  guest: Guest | undefined;
  readonly #site: Surroundings;
  readonly #losses: Prng;
  readonly #clock: { offsetMs: number; ratePerMille: number; sinceUs: number };
  #starts = 0;
  /** Set while the process has been asked to end. */
  #onStopped: (() => void) | undefined;
  #mayCrash = false;

  constructor(site: Surroundings, options: ComputerOptions) {
    const { hostname, disk = 'ordered', beside } = options;
    this.#site = site;
    this.options = options;
    this.sharers = beside?.sharers ?? [];
    this.sharers.push(this);
    site.cleanups.add(() => this.guest?.end());
    if (beside !== undefined) {
      this.machine = beside.machine;
      this.files = beside.files;
      this.#losses = beside.#losses;
      this.#clock = beside.#clock;
      return;
    }
    this.#clock = { offsetMs: 0, ratePerMille: 1000, sinceUs: 0 };
    this.#losses = site.streams.stream(`program-disk/${hostname}`);
    // In the loopback range, so that an address that leaves the simulation names no other host.
    const number = site.hosts.size + 1;
    const address = `127.100.${number >> 8}.${number & 0xff}`;
    this.machine = {
      name: hostname,
      address,
      isPowered: true,
      hasLoopback: true,
      listeners: new Map(),
    };
    site.hosts.set(hostname, address);
    site.network.addMachine(this.machine);
    this.files = new FileSystem(disk, () => Math.floor(this.#wallMs()));
    for (const folder of ['data', 'tmp']) this.#makeFolder(`${HOME}/${folder}`);
    this.files.flushAll();
  }

  /** Writes durable files into the working directory. */
  install(texts: Readonly<Record<string, string>> = {}): void {
    const { files } = this;
    for (const [name, text] of Object.entries(texts)) {
      const path = posix.join(HOME, nameOf(name));
      this.#makeFolder(posix.dirname(path));
      const place = files.locate(path);
      if (files.find(place) !== undefined) files.unlink(place);
      const file = files.createFile(place);
      files.write(file, 0, Buffer.from(text));
      files.flush(file);
      files.flush(place.directory);
    }
  }

  start(launch: Launch, main: (file: string) => void): Guest {
    const started = this.#boot(launch, false);
    started.post(() => {
      setTimeZone(`${launch.environment.TZ ?? ''}`);
      main(launch.argv[0] as string);
    });
    return started;
  }

  /** Starts a process for code of the test, which sees the real environment variables. With `cwd`, its relative paths are real. */
  startResident(cwd?: string): Guest {
    return this.#boot({ argv: [], environment: process.env, cwd }, true);
  }

  /** The kernel keeps what was written, and closes the connections. */
  kill(done: () => void, afterChanges?: number): void {
    const { guest } = this;
    this.#strike(
      () => this.#site.network.closeAll(this.machine, this.#heldBy(guest)),
      done,
      afterChanges,
    );
  }

  /** Unflushed changes may be lost, and the connections become silent. */
  losePower(done: () => void, afterChanges?: number): void {
    this.#strike(
      () => {
        for (const sharer of this.sharers) {
          sharer.guest?.end();
          sharer.guest = undefined;
        }
        this.files.losePower(this.#losses, USUAL_CHANCES);
        this.#site.network.powerOff(this.machine);
      },
      done,
      afterChanges,
    );
  }

  /** SIGTERM, and a kill after `graceMs`. A crash in that time is reported, unless `mayCrash`. */
  stop(graceMs: number, done: () => void, mayCrash = false): void {
    this.#mayCrash = mayCrash;
    const { queue } = this.#site;
    const { guest } = this;
    const limit = queue.after(graceMs * 1000, () => {
      this.#onStopped = undefined;
      if (this.guest === guest) this.kill(done);
      else done();
    });
    this.#onStopped = () => {
      limit.cancel();
      queue.after(0, done);
    };
    guest?.post(() => raise('SIGTERM'));
  }

  setClock(offsetMs: number, ratePerMille = 1000): void {
    Object.assign(this.#clock, { offsetMs, ratePerMille, sinceUs: this.#site.queue.nowUs });
  }

  #heldBy(guest: Guest | undefined): Held | undefined {
    return this.sharers.length === 1 ? undefined : (guest?.held ?? new WeakSet());
  }

  /** The process ends in the system call that makes the last of these changes. The machine notices when that call is over. */
  #awaitChanges(count: number, guest: Guest, ended: () => void): void {
    const { queue } = this.#site;
    let left = count;
    const strike = (): void => {
      this.files.onChange = undefined;
      limit.cancel();
      guest.end();
      queue.after(0, ended);
    };
    const limit = queue.after(CHANGES_WITHIN_MS * 1000, strike);
    this.files.onChange = () => {
      if (--left === 0) strike();
    };
  }

  #strike(consequence: () => void, done: () => void, afterChanges = 0): void {
    const ended = (): void => {
      this.guest = undefined;
      consequence();
      this.#site.queue.after(0, done);
    };
    if (this.guest === undefined) ended();
    else if (afterChanges > 0 && this.#hasData())
      this.#awaitChanges(afterChanges, this.guest, ended);
    else this.guest.kill(ended);
  }

  #hasData(): boolean {
    const data = this.files.find(this.files.locate(`${HOME}/data`));
    return data?.kind === 'directory' && data.entries.size > 0;
  }

  #boot(launch: Launch, isResident: boolean): Guest {
    const { machine, files } = this;
    const site = this.#site;
    site.network.powerOn(machine);
    this.#onStopped = undefined;
    this.guest = new Guest({
      ...this.options,
      ...launch,
      ...{ site, machine, files, isResident },
      start: ++this.#starts,
      processes: () => this.sharers.flatMap(({ guest }) => guest ?? []),
      wallMs: () => this.#wallMs(),
      onExit: (exit) => {
        if (!isResident) {
          site.network.closeAll(machine, this.#heldBy(this.guest));
          this.guest = undefined;
        }
        const isExcused = this.#onStopped !== undefined && (this.#mayCrash || !exit.isCrash);
        if (!isExcused) this.options.onExit(exit);
        this.#onStopped?.();
      },
    });
    return this.guest;
  }

  #wallMs(): number {
    const { epochMs, queue } = this.#site;
    const { offsetMs, ratePerMille, sinceUs } = this.#clock;
    return (
      epochMs +
      queue.nowUs / 1000 +
      offsetMs +
      ((queue.nowUs - sinceUs) * (ratePerMille - 1000)) / 1e6
    );
  }

  #makeFolder(path: string): void {
    if (path === '/') return;
    this.#makeFolder(posix.dirname(path));
    const place = this.files.locate(path);
    if (this.files.find(place) !== undefined) return;
    this.files.createDirectory(place);
    this.files.flush(place.directory);
  }
}
