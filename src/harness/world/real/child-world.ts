/** What the worlds have in common whose nodes are child processes of the harness. */

import { join, resolve } from 'node:path';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { moduleOf, programOf } from '../../interfaces/nodes.ts';
import type { Support } from '../../interfaces/primitives.ts';
import type { System } from '../../interfaces/system.ts';
import { UsedServices } from '../../interfaces/used-services.ts';
import { allEnded } from '../../support/all-ended.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { whyNoMount } from '../fuse/mount.ts';
import { ModuleChannel } from '../module/channel.ts';
import { moduleCommand } from '../module/module-command.ts';
import { NodeStarts, withAbsoluteCwd } from '../shared/node-starts.ts';
import { faketimeLibrary, NO_FAKETIME } from './clock-fault.ts';
import { ProcessNames } from './process-names.ts';
import { diskSupport } from './real-disks.ts';
import { clientSupport, RealWorld, type RealWorldOptions } from './real-world.ts';
import { ServerProcess, type ServerProcessOptions } from './server-process.ts';
import { SocketRelay } from './socket-relay.ts';

/** The primitives of child processes, whatever their network is. */
export function childSupport(system: System): Support {
  const { clock } = system.nodes;
  const canFake = clock.kind === 'traced-date' || faketimeLibrary !== undefined;
  const fakingGap = canFake ? undefined : NO_FAKETIME;
  return {
    kill: {},
    pause: {},
    'set-clock': { gap: clock.kind === 'unreadable' ? clock.why : fakingGap },
    ...diskSupport(whyNoMount()),
    ...clientSupport(system),
  };
}

/** How the world runs one node. */
export interface Placement
  extends Pick<ServerProcessOptions, 'launcher' | 'listProcesses' | 'watchdog'> {
  /** All nodes as this one sees them, in the order of their numbers. */
  readonly seen: readonly NodeAddress[];
}

export abstract class ChildWorld extends RealWorld {
  override readonly services = new UsedServices();
  protected readonly options: RealWorldOptions;
  protected readonly names = new ProcessNames();
  readonly #servers: ServerProcess[] = [];
  readonly #relays: SocketRelay[] = [];
  readonly #killAll = (): void => {
    for (const server of this.#servers) server.kill(() => {});
  };

  constructor(options: RealWorldOptions, isTappedWhole: boolean) {
    super(options, isTappedWhole);
    this.options = options;
    process.on('exit', this.#killAll);
  }

  /** If messages are held, the nodes dial relays at `host` in place of their peers. */
  protected withRelays(host: string, placements: readonly Placement[]): Promise<Placement[]> {
    const relayed = async (placement: Placement, index: number): Promise<Placement> => {
      if (this.held === undefined) return placement;
      const relay = new SocketRelay();
      this.#relays.push(relay);
      return { ...placement, seen: await this.held.add(index + 1, placement.seen, relay, host) };
    };
    return Promise.all(placements.map(relayed));
  }

  /** Makes the directories and files of all nodes. They do not run yet. */
  protected async makeServers(placements: readonly Placement[]): Promise<readonly ServerProcess[]> {
    const { cluster, system, folder = '.', nodeCommand = [process.execPath] } = this.options;
    const program = programOf(system);
    const module = moduleOf(system);
    if (program === undefined) {
      throw new HarnessError(
        'no-program',
        `${system.name} does not run as a process`,
        'give the system a `program`, or use another world',
      );
    }
    const [clientPort = ''] = Object.keys(system.ports);
    const channels = placements.map(() => (module === undefined ? undefined : new ModuleChannel()));
    const command = module && { command: moduleCommand(resolve(folder, module), nodeCommand) };
    const all = placements.map(({ seen }, index) => ({
      ...this.services.addTo(seen[index] as NodeAddress),
      ...(module && { call: channels[index]?.call }),
    }));
    this.nodes = all.slice(0, cluster.nodes);
    this.services.serving = this.nodes;
    await this.names.open(this.hostNames, all, this.options.sandbox);
    for (const [index, { seen, ...surroundings }] of placements.entries()) {
      const self = all[index] as NodeAddress;
      const starts = new NodeStarts((start) => {
        const given = withAbsoluteCwd(program(self, seen, cluster, start), folder);
        return command ? { ...given, ...command } : given;
      });
      const server = new ServerProcess({
        ...surroundings,
        node: self.node,
        directory: join(this.directory, `server-${self.node}`),
        clientHost: self.clientHost,
        clientPort: self.ports[clientPort] as number,
        ports: self.ports,
        clock: system.nodes.clock.kind,
        questions: system.roles?.kind === 'text' ? system.roles : undefined,
        program: starts.first,
        starts,
        channel: channels[index],
        sandbox: this.options.sandbox,
        names: this.names,
        onExit: (exit) => this.serverEnded(exit),
      });
      this.#servers.push(server);
    }
    return this.#servers;
  }

  protected async release(): Promise<void> {
    for (const relay of this.#relays) relay.close();
    await allEnded([this.services.stop(), this.names.close()]);
    process.off('exit', this.#killAll);
  }
}
