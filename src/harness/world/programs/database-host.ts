/** Runs the server of a database on a stepped machine, from the files of its installation. */
import type { Orphan, ServerKind, SteppedServer } from '../../interfaces/group.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { processEnding } from '../../output/last-words.ts';
import { keepServiceData } from '../../support/service-files.ts';
import type { Machine } from '../simulation/network.ts';
import { installationOf, writeFiles } from '../stepped/installation.ts';
import { visiblePaths } from '../stepped/launch.ts';
import { writeTexts } from '../stepped/machine-files.ts';
import { SteppedMachine } from '../stepped/stepped-machine.ts';
import { SteppedHost } from './program-host.ts';
import type { Site } from './site.ts';

export interface DatabaseOptions {
  readonly name: string;
  readonly machine: Machine;
  readonly kind: ServerKind;
  readonly server: SteppedServer;
  readonly program: NodeProgram;
  print(line: string): void;
  /** Called if it exits without a fault. */
  onExit(how: string): void;
  /** At the end of the run, the server leaves its data below this folder. */
  readonly keptIn: (() => string) | undefined;
}

export class DatabaseHost extends SteppedHost {
  protected override readonly stopSignal: NodeJS.Signals;
  readonly #stepped: SteppedMachine;
  readonly #port: number;

  constructor(site: Site, options: DatabaseOptions) {
    const { name, machine, kind, server, program, print, onExit, keptIn } = options;
    const { version, files } = installationOf(server, kind.program);
    const stepped: SteppedMachine = new SteppedMachine({
      site,
      name: `the service ${name}`,
      machine,
      visible: visiblePaths(program),
      advice: `It is ${version}. Use --world process.`,
      reader: kind.reader,
      print,
      onExit({ code, signal }, wasAsked): void {
        if (!wasAsked) onExit(processEnding(code, signal));
      },
      onClose(): void {
        if (keptIn === undefined) return;
        keepServiceData(`${stepped.folder}/data`, `${keptIn()}/${name}`, kind.openScript?.());
      },
    });
    super(site, machine, stepped);
    this.stopSignal = server.stopSignal;
    this.#stepped = stepped;
    this.#port = kind.port;
    writeFiles(stepped.folder, files);
    writeTexts(stepped.folder, program.files ?? {});
    machine.latencyUs = site.databaseLatencyUs;
    site.servers.add(version);
    const dataVersion = server.dataVersion?.();
    if (dataVersion !== undefined) site.servers.add(dataVersion);
  }

  override start(program: NodeProgram): void {
    this.#stepped.sockets.holdPort(this.#port);
    this.#stepped.start(program);
  }

  /** Its connections are reset, as they are by the links of a real server. */
  override losePower(done: () => void): void {
    this.#stepped.losePower(done);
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
}
