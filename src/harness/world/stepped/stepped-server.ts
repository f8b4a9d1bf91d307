/** A real server, such as a database, as a service on a stepped machine. */
import type { Orphan, ServiceChange, SteppedProgram } from '../../interfaces/service-program.ts';
import { processEnding } from '../../output/last-words.ts';
import { keepServiceData } from '../../support/service-files.ts';
import type { Machine } from '../simulation/network.ts';
import { installationOf, writeFiles } from './installation.ts';
import { type Launch, visiblePaths } from './launch.ts';
import { writeTexts } from './machine-files.ts';
import type { ServerDisk } from './server-disk.ts';
import { SteppedMachine, type SteppedSite } from './stepped-machine.ts';

export interface SteppedServerOptions {
  readonly site: SteppedSite;
  readonly name: string;
  readonly machine: Machine;
  readonly program: SteppedProgram;
  print(line: string): void;
  /** At the end of the run, the server leaves its data below this folder. */
  readonly keptIn?: (() => string) | undefined;
}

const LAST_LINES = 10;

export class SteppedServer {
  readonly version: string;
  readonly disk: ServerDisk;
  /** Set if it has ended by itself. */
  failure: string | undefined;
  readonly #options: SteppedServerOptions;
  readonly #stepped: SteppedMachine;
  readonly #launch: Launch;

  constructor(options: SteppedServerOptions) {
    const { site, name, machine, program, keptIn } = options;
    const { version, files } = installationOf(program);
    const launch = program.program({ host: machine.address, port: program.port });
    const lastLines: string[] = [];
    const stepped: SteppedMachine = new SteppedMachine({
      site,
      name: `the service ${name}`,
      machine,
      visible: visiblePaths(launch),
      advice: `It is ${version}. Use --world process.`,
      reader: program.reader,
      print(line): void {
        options.print(line);
        if (lastLines.push(line) > LAST_LINES) lastLines.shift();
      },
      onExit: ({ code, signal }, wasAsked) => {
        const first = `it ended with ${processEnding(code, signal)}`;
        if (!wasAsked) this.failure ??= [first, ...lastLines].join('\n    ');
      },
      onClose(): void {
        if (keptIn === undefined) return;
        keepServiceData(`${stepped.folder}/data`, `${keptIn()}/${name}`, program.openScript?.());
      },
    });
    writeFiles(stepped.folder, files);
    writeTexts(stepped.folder, launch.files ?? {});
    this.version = version;
    this.disk = stepped.disk;
    this.#options = options;
    this.#stepped = stepped;
    this.#launch = launch;
    this.#start();
  }

  change(change: ServiceChange, done: () => void): void {
    const { site, program } = this.#options;
    const stepped = this.#stepped;
    if (change.action === 'power-loss') stepped.losePower(done);
    else if (change.action === 'kill') {
      if (change.graceMs === undefined) stepped.kill(done);
      else stepped.stop(program.stopSignal, change.graceMs, done);
    } else {
      if (change.action !== 'start') stepped.setPaused(change.action === 'pause');
      else if (!stepped.isRunning) this.#start();
      site.queue.after(0, done);
    }
  }

  /** Until then the machine of a stopped server accepts connections and resets them, as the links of a real one do. */
  refuse(): void {
    if (!this.#stepped.isRunning) this.#stepped.sockets.holdPort(undefined);
  }

  setPreparing(isPreparing: boolean): void {
    this.#stepped.setPreparing(isPreparing);
  }

  orphans(): readonly Orphan[] {
    return this.#stepped.sockets.orphans();
  }

  #start(): void {
    this.#stepped.sockets.holdPort(this.#options.program.port);
    this.#stepped.start(this.#launch);
  }
}
