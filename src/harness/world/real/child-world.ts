/** What the worlds have in common whose nodes are child processes of the harness. */
import { join } from 'node:path';
import { HarnessError } from '../../harness-error.ts';
import type { NodeAddress } from '../../system.ts';
import { NodeStarts } from '../node-starts.ts';
import { UsedServices } from '../used-services.ts';
import type { Injection } from '../world.ts';
import { faketimeLibrary } from './clock-fault.ts';
import { missingDiskActions } from './real-disks.ts';
import { RealWorld, type RealWorldOptions } from './real-world.ts';
import { ServerProcess, type ServerProcessOptions } from './server-process.ts';

const NO_FAKETIME = 'libfaketime is not installed';

/** How the world runs one node. */
export interface Placement
  extends Pick<ServerProcessOptions, 'launcher' | 'listProcesses' | 'watchdog'> {
  /** All nodes as this one sees them, in the order of their numbers. */
  readonly seen: readonly NodeAddress[];
}

export abstract class ChildWorld extends RealWorld {
  readonly missing: ReadonlyMap<Injection['action'], string>;
  readonly used = new UsedServices();
  protected readonly options: RealWorldOptions;
  readonly #servers: ServerProcess[] = [];
  readonly #killAll = (): void => {
    for (const server of this.#servers) server.kill(() => {});
  };

  /** `missing`: further faults that the world cannot inject, with the reason. */
  constructor(
    options: RealWorldOptions,
    isTappedWhole: boolean,
    missing: Partial<Record<Injection['action'], string>> = {},
  ) {
    super(options, isTappedWhole);
    this.options = options;
    const { clockMissing, runsOnNode = false } = options.system;
    const canFake = runsOnNode || faketimeLibrary !== undefined;
    const noClock = clockMissing ?? (canFake ? undefined : NO_FAKETIME);
    const reasons = {
      ...Object.fromEntries(missingDiskActions()),
      ...(noClock === undefined ? {} : { 'set-clock': noClock }),
      ...missing,
    };
    this.missing = new Map(Object.entries(reasons) as [Injection['action'], string][]);
    process.on('exit', this.#killAll);
  }

  /** Makes the directories and files of all nodes. They do not run yet. */
  protected makeServers(placements: readonly Placement[]): readonly ServerProcess[] {
    const { cluster, system } = this.options;
    const { program } = system;
    if (program === undefined) {
      throw new HarnessError(
        'no-program',
        `${system.name} does not run as a process`,
        'give the system a `program`, or use another world',
      );
    }
    const [clientPort = ''] = Object.keys(system.ports);
    this.nodes = placements.map(({ seen }, index) => this.used.addTo(seen[index] as NodeAddress));
    for (const [index, { seen, ...surroundings }] of placements.entries()) {
      const self = this.nodes[index] as NodeAddress;
      const starts = new NodeStarts((start) => program(self, seen, cluster, start));
      const server = new ServerProcess({
        ...surroundings,
        sid: self.node,
        directory: join(this.directory, `server-${self.node}`),
        clientHost: self.clientHost,
        clientPort: self.ports[clientPort] as number,
        ports: self.ports,
        system,
        program: starts.first,
        starts,
        onExit: (exit) => this.serverEnded(exit),
      });
      this.#servers.push(server);
    }
    return this.#servers;
  }

  override broken(): string | undefined {
    return this.used.failure() ?? super.broken();
  }

  protected async release(): Promise<void> {
    await this.used.stop();
    process.off('exit', this.#killAll);
  }
}
