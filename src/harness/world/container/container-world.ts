/**
 * The container world: servers are Docker containers on a network of their own, clients live in the
 * harness's process and reach them by ports published on loopback, through a proxy per client and server.
 *
 * Everything that speaks to Docker is behind `ContainerHost` (docker-host.ts), so that this file can be in
 * one bundle with patched clients and workloads.
 */

import type { HostAndPort, NodeAddress } from '../../interfaces/node-address.ts';
import type { Support } from '../../interfaces/primitives.ts';
import { backgroundOf } from '../../interfaces/processes.ts';
import type { NetworkGuard } from '../../interfaces/sandbox.ts';
import { UsedServices } from '../../interfaces/used-services.ts';
import type { ServerExit } from '../../interfaces/world.ts';
import type { ClusterSpec } from '../../plan/plan.ts';
import { whyNoMount } from '../fuse/mount.ts';
import type { HostNames } from '../real/host-names.ts';
import { diskSupport } from '../real/real-disks.ts';
import type { RealServer } from '../real/real-server.ts';
import {
  clientSupport,
  type PeerNetwork,
  RealWorld,
  type RealWorldOptions,
} from '../real/real-world.ts';
import type { RelayedNetwork } from '../real/relayed-network.ts';
import { openNote } from '../shared/network-notes.ts';
import { requireWorld } from '../shared/platform.ts';

export interface LaunchRequest {
  readonly cluster: ClusterSpec;
  /** Directories of the servers are made in it. */
  readonly directory: string;
  /** If it is present, each server dials a relay in its agent in place of its peers. */
  readonly held?: RelayedNetwork | undefined;
  /** The containers of a user reach no other address outside the run. */
  readonly allowed: readonly HostAndPort[];
  /** Called before the programs are asked for. The containers reach the harness at `host`. */
  startServices?(host: string): Promise<StartedServices>;
  /** `startServices` adds to them. */
  readonly hostNames?: HostNames;
  readonly onExit: (exit: Omit<ServerExit, 'time'>) => void;
}

/** A Compose project adds its own services to these. */
export interface StartedServices {
  readonly services: UsedServices;
  /** Their databases leave their data below this folder. */
  readonly keptIn: string | undefined;
  print(service: string, line: string): void;
}

/** The containers of one run. They are created, but do not serve yet. */
export interface Launched {
  readonly servers: readonly RealServer[];
  readonly network: PeerNetwork;
  /** Present if client libraries dial the containers directly. */
  readonly nodes?: readonly NodeAddress[];
  /** Present for a Compose file: the file of each service's assertions, with its node or its name. */
  readonly assertionFiles?: ReadonlyMap<string, number | string> | undefined;
  /** Present for the containers of a user. A string is the reason why their network is open. */
  readonly firewall?: NetworkGuard | string;
  /** Removes all objects of the run from the engine. */
  release(): Promise<void>;
}

/** `gaps`: why each of these does not work in the containers of an engine. */
export function containerSupport(
  gaps: Partial<
    Record<'filter' | 'pause' | 'netem' | 'loss' | 'breaks' | 'disk' | 'clock', string | undefined>
  >,
): Support {
  const needing = (need: string, why: string | undefined) => ({ gap: why && `${need}: ${why}` });
  return {
    cut: needing('packet filter', gaps.filter),
    delay: needing('a delay between containers needs the kernel module sch_netem', gaps.netem),
    'lose-packets': needing(
      'packet loss between containers needs the match statistic of iptables',
      gaps.loss,
    ),
    'cut-clients': {},
    break: needing('a broken connection needs nft', gaps.breaks),
    kill: {},
    pause: needing('docker pause', gaps.pause),
    'set-clock': { gap: gaps.clock },
    ...diskSupport(gaps.disk ?? whyNoMount()),
  };
}

export interface ContainerHost {
  readonly support: Support;
  /** Why the wires between peers cannot be tapped; undefined if they can. */
  readonly captureMissing: string | undefined;
  /** Facts about the Compose project, which also depend on variables and override files. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Present if the engine cannot mount the temporary folder of the system: a folder that it can mount. */
  readonly sharedFolder?: string | undefined;
  /** If it fails, it leaves nothing behind. */
  launch(request: LaunchRequest): Promise<Launched>;
}

export interface ContainerWorldOptions extends RealWorldOptions {
  readonly host: ContainerHost;
}

export class ContainerWorld extends RealWorld {
  readonly name = 'container';
  override readonly services = new UsedServices();
  readonly #containerOptions: ContainerWorldOptions;
  #launched: Launched | undefined;

  constructor(options: ContainerWorldOptions) {
    requireWorld('container');
    super({ ...options, temporaryParent: options.host.sharedFolder });
    this.#containerOptions = options;
  }

  protected listSupport(): Support {
    const { host, system } = this.#containerOptions;
    return { ...host.support, ...clientSupport(system) };
  }

  protected override environment(): Readonly<Record<string, string>> {
    const { host, system } = this.#containerOptions;
    const { nodes } = system;
    if (nodes.kind === 'image') return { image: nodes.image };
    if (nodes.kind === 'compose')
      return {
        'compose file': nodes.file,
        ...host.environment,
        servers: [...nodes.services, ...backgroundOf(system).map(({ name }) => name)]
          .map((name, index) => `${index + 1}: ${name}`)
          .join(', '),
      };
    if (this.tap === undefined) return super.environment();
    const ports = Object.keys(system.ports);
    const { captureMissing } = host;
    const tapped =
      captureMissing === undefined ? ports.join(', ') : `${ports[0]} alone: ${captureMissing}`;
    return { ...super.environment(), 'wires tapped': tapped };
  }

  protected async prepare(): Promise<Launched> {
    const { host, cluster, system, sandbox } = this.#containerOptions;
    const { directory, held } = this;
    const onExit = (exit: Omit<ServerExit, 'time'>): void => this.serverEnded(exit);
    const startServices = async (at: string): Promise<StartedServices> => {
      const { services, servicesFolder: keptIn } = this;
      await this.startServices(services, at);
      return { services, keptIn, print: (name, line) => this.print(name, line) };
    };
    const allowed = (sandbox?.allowed ?? system.nodes.allowedAddresses)?.tcp ?? [];
    this.#launched = await host.launch({
      cluster,
      directory,
      held,
      allowed,
      onExit,
      startServices,
      hostNames: this.hostNames,
    });
    this.nodes = this.#launched.nodes?.slice(0, cluster.nodes) ?? [];
    this.services.serving = this.nodes;
    const { firewall } = this.#launched;
    if (typeof firewall === 'string') this.noteNetwork(openNote(firewall));
    else if (firewall !== undefined) this.guards.push(firewall);
    return this.#launched;
  }

  protected async release(): Promise<void> {
    try {
      // The databases of a Compose file copy their data out of their containers.
      await this.services.stop();
    } finally {
      await this.#launched?.release();
    }
  }
}
