/**
 * Runs in a Docker engine. One run is a network, and for each server two containers: the agent, which owns
 * the network namespace, and the server itself.
 *
 * Three things keep the engine clean: `release` at the end of a run, a watchdog process that does the same
 * when the harness dies, and a cleanup at every start, which removes what dead runs left behind.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { observerOf } from '../../interfaces/observer.ts';
import type { Support } from '../../interfaces/primitives.ts';
import { allNodesOf } from '../../interfaces/processes.ts';
import { rolesOf } from '../../interfaces/roles.ts';
import type { System } from '../../interfaces/system.ts';
import { allEnded } from '../../support/all-ended.ts';
import { ownerOf } from '../../support/process-owner.ts';
import { reachHostPorts } from '../isolation/enter-isolation.ts';
import { NodeStarts } from '../shared/node-starts.ts';
import { type Examination, HEARING_PORT } from './agent-protocol.ts';
import { Capture } from './capture.ts';
import { ComposeProject } from './compose/compose-project.ts';
import type { ComposeSystem } from './compose/compose-system.ts';
import { ContainerAgent } from './container-agent.ts';
import { openNames } from './container-names.ts';
import { ContainerNetwork } from './container-network.ts';
import {
  type ContainerHost,
  containerSupport,
  type Launched,
  type LaunchRequest,
} from './container-world.ts';
import { type Engine, removeRun, sweep } from './docker.ts';
import { examineCut, examinePublishedPort, hasRoute } from './examine-network.ts';
import { OWNER_LABEL, RUN_LABEL } from './labels.ts';
import {
  copyPaths,
  findMountAccess,
  type MountAccess,
  mountCandidates,
  reclaim,
  type Trial,
} from './mounts.ts';
import { RunFirewall } from './run-firewall.ts';
import { RunWatchdog } from './run-watchdog.ts';
import {
  ServerContainer,
  type ServerContainerOptions,
  type ServerImage,
} from './server-container.ts';

export interface DockerHostOptions {
  readonly system: System;
  readonly engine: Engine;
  /** The image of agents. */
  readonly toolsImage: string;
  /** The program that runs as this node. */
  readonly serverOf: (node: number) => ServerImage;
  /** The bundle of watchdog-main.ts. */
  readonly watchdogFile: string;
  /** A reason not to move clocks, in addition to missing features of the host. */
  readonly clockMissing?: string;
  readonly compose?: ComposeSystem | undefined;
  /** By name: the ports of each server that are published beside the clients' port. */
  readonly morePorts?: Readonly<Record<string, number>>;
}

export class DockerHost implements ContainerHost {
  readonly support: Support;
  /** The reason why the messages between peers cannot be recorded here; undefined if they can. */
  readonly captureMissing: string | undefined;
  readonly environment: ContainerHost['environment'];
  readonly sharedFolder: string | undefined;
  readonly #options: DockerHostOptions;
  readonly #findings: Findings;

  private constructor(options: DockerHostOptions, examination: Findings) {
    this.#options = options;
    this.#findings = examination;
    this.support = containerSupport({
      ...examination,
      clock: options.clockMissing,
      disk:
        options.compose && 'the volumes of a Compose file are not on a disk that Umpire controls',
    });
    this.captureMissing = examination.capture;
    this.sharedFolder = examination.access.sharedFolder;
    const { compose } = options;
    this.environment = compose && {
      'compose services': Object.keys(compose.file.services).sort().join(', '),
      'copied from the host': compose.copied.join(', ') || 'nothing',
      'compose warnings': compose.warnings.join(' ') || 'none',
    };
  }

  /** Cleans up after dead runs, and tests which faults work here. Throws if no run could work. */
  static async open(options: DockerHostOptions): Promise<DockerHost> {
    const { docker, host } = options.engine;
    // testcontainers and the docker command look for an engine by themselves. Make both use this one.
    process.env.DOCKER_HOST = host;
    // Ports are published on loopback. Inside a container, testcontainers would pull an image to look for a gateway.
    process.env.TESTCONTAINERS_HOST_OVERRIDE ??= '127.0.0.1';
    const [candidates] = await allEnded([mountCandidates(docker), sweep(docker)]);
    const run = new Run(options);
    const findings = await run.examine(candidates).catch((error: unknown) => run.abandon(error));
    await run.release();
    return new DockerHost(options, findings);
  }

  /** The same engine with other servers. It is not examined again. */
  withServers(
    servers: Pick<DockerHostOptions, 'serverOf' | 'clockMissing' | 'morePorts' | 'compose'> & {
      readonly system?: System;
    },
  ): DockerHost {
    return new DockerHost({ ...this.#options, ...servers }, this.#findings);
  }

  launch(request: LaunchRequest): Promise<Launched> {
    const run = new Run(this.#options);
    return run.launch(request, this.#findings).catch((error: unknown) => run.abandon(error));
  }
}

interface Findings extends Examination {
  readonly access: MountAccess;
  /** Why links cannot be cut. */
  readonly filter: string | undefined;
  /** Why the engine cannot freeze a container. */
  readonly pause: string | undefined;
}

async function examinePause(container: Docker.Container): Promise<string | undefined> {
  try {
    await container.pause();
    await container.unpause();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

class Run {
  readonly #options: DockerHostOptions;
  readonly #id = randomBytes(4).toString('hex');
  readonly #labels: Readonly<Record<string, string>>;
  readonly #watchdog: RunWatchdog;
  readonly #attached: (ContainerAgent | ServerContainer | RunFirewall)[] = [];
  #project: ComposeProject | undefined;
  /** Present if containers may have written files under the ids of other users. */
  #reclaim: (() => Promise<void>) | undefined;

  constructor(options: DockerHostOptions) {
    this.#options = options;
    const { engine, watchdogFile } = options;
    this.#labels = { [RUN_LABEL]: this.#id, [OWNER_LABEL]: ownerOf(process.pid) };
    this.#watchdog = new RunWatchdog(watchdogFile, engine.host, this.#id);
  }

  /** Does once what every run does: a network, a link that is cut, a published port, a mount and a pause. */
  async examine(candidates: readonly MountAccess[]): Promise<Findings> {
    const { engine, toolsImage } = this.#options;
    const [first, second] = (await this.#startAgents([1, 2], HEARING_PORT)) as [
      ContainerAgent,
      ContainerAgent,
    ];
    const [access, filter, examination] = await allEnded([
      findMountAccess(candidates, {
        docker: engine.docker,
        image: toolsImage,
        name: `umpire-${this.#id}-mount`,
        labels: this.#labels,
        networkMode: `container:${first.id}`,
      }),
      examineCut(first, second),
      first.examine(),
      examinePublishedPort(first),
    ]);
    const pause = await examinePause(engine.docker.getContainer(first.id));
    return { ...examination, access, filter, pause };
  }

  /** Makes the network of this run, with an agent for each server. The engine chooses subnet and ports. */
  async #startAgents(numbers: readonly number[], publishedPort: number): Promise<ContainerAgent[]> {
    const { engine, toolsImage, morePorts = {} } = this.#options;
    const network = `umpire-${this.#id}`;
    await engine.docker.createNetwork({ Name: network, Labels: this.#labels });
    const started = numbers.map((node) =>
      ContainerAgent.start({
        docker: engine.docker,
        image: toolsImage,
        name: `${network}-${node}-agent`,
        labels: this.#labels,
        network,
        publishedPort,
        morePorts,
      }),
    );
    return await this.#keep(started);
  }

  async #createProject(
    compose: ComposeSystem,
    directory: string,
    access: MountAccess,
  ): Promise<ContainerAgent[]> {
    const { engine, toolsImage } = this.#options;
    const { Os, Architecture } = await engine.docker.getImage(toolsImage).inspect();
    const project = {
      name: `umpire-${this.#id}`,
      labels: this.#labels,
      toolsImage,
      toolsPlatform: `${Os}/${Architecture}`,
      directory,
    };
    this.#project = new ComposeProject(engine.docker, compose, project);
    this.#watchdog.addFolder(directory);
    await this.#project.createAgents((paths, folder) =>
      copyPaths(paths, folder, access, this.#helper('copy')),
    );
    return await this.#keep(this.#project.startAgents());
  }

  async #keep(starts: readonly Promise<ContainerAgent>[]): Promise<ContainerAgent[]> {
    await allEnded(starts.map(async (start) => this.#attached.push(await start)));
    const agents = await Promise.all(starts);
    for (const { port, ports } of agents) await reachHostPorts([port, ...Object.values(ports)]);
    return agents;
  }

  /** Call it before a container of the user starts. Returns the reason if the network stays open. */
  async #startFirewall(gateway: string, { allowed }: LaunchRequest): Promise<RunFirewall | string> {
    const filters = { label: [`${RUN_LABEL}=${this.#id}`] };
    const subnets = (await this.#options.engine.docker.listNetworks({ filters }))
      .flatMap(({ IPAM }) => IPAM?.Config ?? [])
      .flatMap(({ Subnet }) => Subnet ?? [])
      .filter((subnet) => !subnet.includes(':'));
    try {
      const helper = this.#helper('firewall');
      const firewall = await RunFirewall.start({ helper, subnets, gateway, allowed });
      this.#attached.push(firewall);
      return firewall;
    } catch (error) {
      return messageOf(error);
    }
  }

  async launch(request: LaunchRequest, findings: Findings): Promise<Launched> {
    const { cluster, held } = request;
    const { system, compose, morePorts } = this.#options;
    const { ports, linkProbe } = system;
    const decodeWire = observerOf(system, 'wires')?.decode;
    const [[, clientPort] = ['', 0], ...peerPorts] = Object.entries(ports);
    const numbers = allNodesOf(system, cluster.nodes);
    const isOfUser = system.nodes.kind === 'image' || compose !== undefined;
    if (isOfUser)
      this.#reclaim = () => reclaim(request.directory, findings.access, this.#helper('files'));
    const started = await (compose
      ? this.#createProject(compose, join(request.directory, 'compose'), findings.access)
      : this.#startAgents(numbers, clientPort));
    const agents = new Map(started.map((agent, index) => [index + 1, agent]));
    const { gateway } = started[0] as ContainerAgent;
    // Clients dial the nodes by the addresses that their peers use, because many systems hand these out.
    const isForwarded = isOfUser && !(await hasRoute(started));
    if (isForwarded && (compose ?? morePorts) === undefined) {
      throw new Error(
        'this host has no route to the containers, as with a rootless engine or one in a virtual machine: run the test on Linux with an engine that runs as root, or use a Compose file',
      );
    }
    if (isForwarded && compose !== undefined && system.uses !== undefined)
      throw new Error(
        'the containers cannot reach the services of `uses`, because this host has no route to them: run the test on Linux with an engine that runs as root',
      );
    const used = await request.startServices?.(gateway);
    const nodes = started
      .map(({ address }, index) =>
        addressOf(index + 1, address, compose?.nodes[index]?.ports ?? ports),
      )
      .map((node) => used?.services.addTo(node) ?? node);
    const trust = await openNames(request, nodes, started);
    await this.#project?.createServices(trust);
    if (used !== undefined) await this.#project?.watchOthers(used, started, !isForwarded);
    const servers: ServerContainer[] = [];
    for (const [node, agent] of agents) {
      const peers = (await held?.add(node, nodes, agent.relay, '127.0.0.1')) ?? nodes;
      servers.push(
        this.#makeServer(node, agent, peers, request, { access: findings.access, trust }),
      );
    }
    this.#attached.push(...servers);
    if (isOfUser) {
      return {
        servers,
        nodes: isForwarded
          ? started.map((agent, index) => ({
              ...addressOf(index + 1, '127.0.0.1', agent.ports),
              isForwarded,
            }))
          : nodes,
        firewall: await this.#startFirewall(gateway, request),
        assertionFiles: this.#project?.assertionFiles(),
        network: new ContainerNetwork(agents, HEARING_PORT, undefined),
        release: () => this.release(),
      };
    }
    const links = new Map(peerPorts.map(([name, port]) => [port, name] as const));
    const capture =
      findings.capture === undefined && decodeWire !== undefined && held === undefined
        ? await Capture.start(agents, links, decodeWire)
        : undefined;
    return {
      servers,
      network: new ContainerNetwork(agents, ports[linkProbe?.port ?? ''] ?? clientPort, capture),
      release: () => this.release(),
    };
  }

  /** A container that works on files. */
  #helper(job: string): Trial {
    const { engine, toolsImage: image } = this.#options;
    const name = `umpire-${this.#id}-${job}`;
    return { docker: engine.docker, image, name, labels: this.#labels, networkMode: 'none' };
  }

  #remove(): Promise<void> {
    this.#project?.close();
    return removeRun(this.#options.engine.docker, this.#id);
  }

  async release(): Promise<void> {
    try {
      // The other services of a project may still write.
      if (this.#project !== undefined) await this.#remove();
      const reclaimed = Promise.resolve(this.#reclaim?.());
      await Promise.allSettled([reclaimed]);
      await this.#remove();
      await reclaimed;
    } finally {
      for (const container of this.#attached) container.close();
      this.#watchdog.close();
    }
  }

  /** Releases the run and throws `cause`. If the release fails too, the watchdog tries again. */
  async abandon(cause: unknown): Promise<never> {
    await this.release().catch(() => undefined);
    throw cause;
  }

  #makeServer(
    node: number,
    agent: ContainerAgent,
    peers: readonly NodeAddress[],
    { cluster, directory, onExit }: LaunchRequest,
    mounting: Pick<ServerContainerOptions, 'access' | 'trust'>,
  ): ServerContainer {
    const { engine, serverOf, system, clockMissing } = this.#options;
    const { ports } = system;
    const server = serverOf(node);
    const own = peers.find((peer) => peer.node === node) as NodeAddress;
    return new ServerContainer({
      docker: engine.docker,
      adoption: this.#project?.adoptionOf(node),
      roles: rolesOf(system),
      node,
      directory: join(directory, `server-${node}`),
      ...mounting,
      agent,
      clientPort: Object.values(ports)[0] ?? 0,
      ports: agent.ports,
      server,
      name: `umpire-${this.#id}-${node}`,
      labels: this.#labels,
      starts: new NodeStarts((start) => server.program(own, peers, cluster, start)),
      hasFakeClock: server.isTraced && clockMissing === undefined,
      onExit,
    });
  }
}

function addressOf(node: number, host: string, ports: System['ports']): NodeAddress {
  const dial = Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`] as const);
  return { node, host, clientHost: '0.0.0.0', ports, dial: Object.fromEntries(dial) };
}
