/** Runs the program of a node or a service on a simulated computer: a Node.js program as a guest, and any other program stepped. */
import { mkdirSync, readdirSync } from 'node:fs';
import type { ReadChunk } from '../../interfaces/group.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { endsInCrash, processEnding } from '../../output/last-words.ts';
import { TERMINATED_EXIT_CODE } from '../real/real-server.ts';
import type { Machine } from '../simulation/network.ts';
import { writeTexts } from '../stepped/machine-files.ts';
import type { Ending, SteppedMachine } from '../stepped/stepped-machine.ts';
import { isGuestCommand, launchOf } from './command.ts';
import type { Computer } from './computer.ts';
import { HOME } from './file-paths.ts';
import type { ProgramExit } from './guest.ts';
import { runMain } from './loader.ts';
import { type PdbRequest, PdbStop } from './python/python.ts';
import type { Site } from './site.ts';
import { machineFor, steppedLaunchOf } from './stepped-program.ts';
import { ask } from './test-process.ts';

/** How far the clocks of a program are from the true time. */
export interface ClockErrors {
  readonly wallOffsetMs: number;
  readonly monotonicDriftMs: number;
}

/** What the faults do to a program. `Computer` documents the methods that it has too. */
export interface ProgramHost
  extends Pick<Computer, 'install' | 'kill' | 'losePower' | 'stop' | 'setClock'> {
  isRunning(): boolean;
  /** `files` are all that it has been given. They are installed already. */
  start(program: NodeProgram): void;
  setPaused(isPaused: boolean): void;
  /** Only for stepped programs. */
  stopInPdb?(request: PdbRequest): PdbStop;
  /** True if its folder `data` is not empty. */
  hasFiles(): boolean;
  /** Makes all files durable. */
  flushAll(): void;
  /** Asks the running program for its clocks. The result is undefined if it does not respond in time. */
  readClocks(withinMs: number, done: (errors: ClockErrors | undefined) => void): void;
}

/**
 * The program of the first start decides. A stepped machine can run Node.js too, but much more slowly. Only such a machine passes its
 * connections through a `reader`.
 */
export function hostFor(
  site: Site,
  computer: Computer,
  first: NodeProgram,
  reader?: () => ReadChunk,
): ProgramHost {
  const [file] = reader === undefined && isGuestCommand(first) ? launchOf(first).argv : [];
  const isGuest = file !== undefined && !site.isMoved(computer.options.name, file);
  return isGuest ? guestHost(site, computer) : steppedHost(site, computer, first, reader);
}

export function guestHost(site: Site, computer: Computer): ProgramHost {
  const { queue } = site;
  site.onSkippedTime.add((ms) => computer.guest?.skipTime(ms));
  return {
    install: (texts) => computer.install(texts),
    kill: (done, afterChanges) => computer.kill(done, afterChanges),
    losePower: (done, afterChanges) => computer.losePower(done, afterChanges),
    stop: (graceMs, done, mayCrash) => computer.stop(graceMs, done, mayCrash),
    setClock: (offsetMs, ratePerMille) => computer.setClock(offsetMs, ratePerMille),
    isRunning: () => computer.guest?.isDead === false,
    start: (program) => void computer.start(launchOf(program), runMain),
    setPaused: (isPaused) => computer.guest?.setPaused(isPaused),
    hasFiles(): boolean {
      const data = computer.files.find(computer.files.locate(`${HOME}/data`));
      return data?.kind === 'directory' && data.entries.size > 0;
    },
    flushAll: () => computer.files.flushAll(),
    readClocks(withinMs, done): void {
      const { guest } = computer;
      if (guest === undefined) return void queue.after(0, () => done(undefined));
      // A callback in the program's own event loop reads the globals that the program reads.
      const read = (): ClockErrors => ({
        wallOffsetMs: Date.now() - site.epochMs - Math.floor(queue.nowUs / 1000),
        monotonicDriftMs: performance.now() - (queue.nowUs - guest.startUs) / 1000,
      });
      ask(guest, withinMs, read, (answer) => done('value' in answer ? answer.value : undefined));
    },
  };
}

function exitOf({ code, signal }: Ending): ProgramExit {
  const isCrash = endsInCrash(code, signal);
  return { code, reason: processEnding(code, signal), isCrash, isOfProcess: true };
}

/** Runs a program on a stepped machine. It uses only the network card of its computer. */
function steppedHost(
  site: Site,
  { options, machine }: Computer,
  first: NodeProgram,
  reader: (() => ReadChunk) | undefined,
): SteppedHost {
  const { name, print, onExit, disk } = options;
  const stepped = machineFor(site, first, {
    name,
    machine,
    disk,
    reader,
    print,
    onExit: (ending, wasAsked) => {
      if (host.isUnexpected(ending, wasAsked)) onExit(exitOf(ending));
    },
  });
  mkdirSync(`${stepped.folder}/data`);
  const host: SteppedHost = new SteppedHost(site, machine, stepped);
  return host;
}

export class SteppedHost implements ProgramHost {
  protected readonly stopSignal: NodeJS.Signals = 'SIGTERM';
  readonly #site: Site;
  readonly #machine: Machine;
  readonly #stepped: SteppedMachine;
  #mayCrash = false;

  constructor(site: Site, machine: Machine, stepped: SteppedMachine) {
    this.#site = site;
    this.#machine = machine;
    this.#stepped = stepped;
  }

  /** False for an exit that follows the signal to stop, unless that has to be clean and is not. */
  isUnexpected({ code }: Ending, wasAsked: boolean): boolean {
    return !(wasAsked && (code === 0 || code === TERMINATED_EXIT_CODE || this.#mayCrash));
  }

  install(texts: Readonly<Record<string, string>> = {}): void {
    writeTexts(this.#stepped.folder, texts);
    for (const name of Object.keys(texts)) this.#stepped.disk.flush(name);
  }

  isRunning(): boolean {
    return this.#stepped.isRunning;
  }

  start(program: NodeProgram): void {
    this.#site.network.powerOn(this.#machine);
    this.#stepped.start(steppedLaunchOf(program, this.#site));
  }

  kill(done: () => void, afterChanges?: number): void {
    this.#afterChanges(afterChanges, () => this.#stepped.kill(done));
  }

  losePower(done: () => void, afterChanges?: number): void {
    this.#afterChanges(afterChanges, () => {
      this.#site.network.powerOff(this.#machine);
      this.#stepped.sockets.forgetAll();
      this.#stepped.losePower(done);
    });
  }

  stop(graceMs: number, done: () => void, mayCrash = false): void {
    this.#mayCrash = mayCrash;
    this.#stepped.stop(this.stopSignal, graceMs, done);
  }

  setPaused(isPaused: boolean): void {
    this.#stepped.setPaused(isPaused);
  }

  setClock(offsetMs: number, ratePerMille?: number): void {
    this.#stepped.setClock(offsetMs, ratePerMille);
  }

  stopInPdb(request: PdbRequest): PdbStop {
    return new PdbStop(this.#stepped, request);
  }

  hasFiles(): boolean {
    return readdirSync(`${this.#stepped.folder}/data`).length > 0;
  }

  flushAll(): void {
    this.#stepped.disk.flushAll();
  }

  readClocks(withinMs: number, done: (errors: ClockErrors | undefined) => void): void {
    let isOpen = true;
    const respond = (errors?: ClockErrors): void => {
      if (isOpen) this.#site.queue.after(0, () => done(errors));
      isOpen = false;
    };
    this.#site.queue.after(this.isRunning() ? withinMs * 1000 : 0, respond);
    if (!this.isRunning()) return;
    this.#stepped.readClock((us) => respond({ wallOffsetMs: us / 1000, monotonicDriftMs: 0 }));
  }

  #afterChanges(count: number | undefined, inject: () => void): void {
    const stepped = this.#stepped;
    const hasData = count && stepped.isRunning && readdirSync(`${stepped.folder}/data`).length > 0;
    if (hasData) stepped.awaitChanges(count, inject);
    else inject();
  }
}
