/**
 * Runs in a Docker engine. One run is a network, and for each server two containers: the agent, which owns
 * the network namespace, and the server itself.
 *
 * Three things keep the engine clean: `release` at the end of a run, a watchdog process that does the same
 * when the harness dies, and a cleanup at every start, which removes what dead runs left behind.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import type { AnsweringSystem, NodeAddress } from '../../system.ts';
import type { Injection } from '../world.ts';
import type { Examination } from './agent-protocol.ts';
import { Capture } from './capture.ts';
import { ContainerAgent } from './container-agent.ts';
import { ContainerNetwork } from './container-network.ts';
import type { ContainerHost, Launched, LaunchRequest } from './container-world.ts';
import { type Engine, removeRun, sweep } from './docker.ts';
import { OWNER_LABEL, ownerOf, RUN_LABEL } from './labels.ts';
import { RunWatchdog } from './run-watchdog.ts';
import { ServerContainer, type ServerImage } from './server-container.ts';

export interface DockerHostOptions {
  readonly system: AnsweringSystem;
  readonly engine: Engine;
  /** The image of agents. */
  readonly toolsImage: string;
  /** The program that runs as server `sid`. */
  readonly serverOf: (sid: number) => ServerImage;
  /** The bundle of watchdog-main.ts. */
  readonly watchdogFile: string;
  /** A reason not to move clocks, in addition to missing features of the host. */
  readonly clockMissing?: string;
}

const REAPER_IMAGE = 'testcontainers/ryuk';

export class DockerHost implements ContainerHost {
  readonly missing: ReadonlyMap<Injection['action'], string>;
  /** The reason why links cannot be delayed here; undefined if they can. */
  readonly netemMissing: string | undefined;
  /** The reason why the messages between peers cannot be recorded here; undefined if they can. */
  readonly captureMissing: string | undefined;
  readonly #options: DockerHostOptions;

  private constructor(options: DockerHostOptions, examination: Findings) {
    this.#options = options;
    this.missing = missingOf(examination, options.clockMissing);
    this.netemMissing = examination.netem;
    this.captureMissing = examination.capture;
  }

  /** Cleans up after dead runs, and tests which faults work in a container of this host. */
  static async open(options: DockerHostOptions): Promise<DockerHost> {
    const { docker, host } = options.engine;
    // testcontainers and the docker command look for an engine by themselves. Make both use this one.
    process.env.DOCKER_HOST = host;
    await decideReaper(docker);
    await sweep(docker);
    const run = new Run(options);
    try {
      const agent = await run.startAgent('examined', 'bridge');
      const examination = await agent.examine();
      const pause = await examinePause(docker.getContainer(agent.id));
      return new DockerHost(options, { ...examination, ...(pause === undefined ? {} : { pause }) });
    } finally {
      await run.release();
    }
  }

  async launch(request: LaunchRequest): Promise<Launched> {
    const run = new Run(this.#options);
    try {
      return await run.launch(request, {
        hasClock: !this.missing.has('set-clock'),
        hasCapture: this.captureMissing === undefined,
      });
    } catch (error) {
      await run.release();
      throw error;
    }
  }
}

/** The findings of the agent, and whether the engine can freeze a container. */
type Findings = Examination & { readonly pause?: string };

async function examinePause(container: Docker.Container): Promise<string | undefined> {
  try {
    await container.pause();
    await container.unpause();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function missingOf(
  examination: Findings,
  clockMissing: string | undefined,
): Map<Injection['action'], string> {
  const { filter, pause } = examination;
  const missing = new Map<Injection['action'], string>([
    ['power-loss', 'a container cannot lose what the kernel holds for it'],
  ]);
  if (filter !== undefined) {
    for (const action of ['cut', 'join'] as const) missing.set(action, `packet filter: ${filter}`);
  }
  if (pause !== undefined) {
    for (const action of ['pause', 'resume'] as const)
      missing.set(action, `docker pause: ${pause}`);
  }
  if (clockMissing !== undefined) missing.set('set-clock', clockMissing);
  return missing;
}

/** Use Ryuk, the reaper of testcontainers, only if its image is present. It is not pulled. */
async function decideReaper(docker: Docker): Promise<void> {
  if (process.env.TESTCONTAINERS_RYUK_DISABLED !== undefined) return;
  const images = await docker.listImages({ filters: { reference: [REAPER_IMAGE] } });
  if (images.length === 0) process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
}

class Run {
  readonly #options: DockerHostOptions;
  readonly #id = randomBytes(4).toString('hex');
  readonly #labels: Readonly<Record<string, string>>;
  readonly #watchdog: RunWatchdog;

  constructor(options: DockerHostOptions) {
    this.#options = options;
    const { engine, watchdogFile } = options;
    this.#labels = { [RUN_LABEL]: this.#id, [OWNER_LABEL]: ownerOf(process.pid) };
    this.#watchdog = new RunWatchdog(watchdogFile, engine.host, this.#id);
  }

  startAgent(
    name: string,
    network: string,
    more: { readonly publishedPort?: number } = {},
  ): Promise<ContainerAgent> {
    const { engine, toolsImage } = this.#options;
    return ContainerAgent.start({
      docker: engine.docker,
      image: toolsImage,
      name: `umpire-${this.#id}-${name}`,
      labels: this.#labels,
      network,
      ...more,
    });
  }

  async launch(
    request: LaunchRequest,
    { hasClock, hasCapture }: { readonly hasClock: boolean; readonly hasCapture: boolean },
  ): Promise<Launched> {
    const { cluster } = request;
    const { ports, linkProbe, decodeWire } = this.#options.system;
    const [[, clientPort] = ['', 0], ...peerPorts] = Object.entries(ports);
    const sids = Array.from({ length: cluster.nodes }, (_, index) => index + 1);
    const network = `umpire-${this.#id}`;
    await this.#options.engine.docker.createNetwork({ Name: network, Labels: this.#labels });
    const directoryOf = (sid: number): string => join(request.directory, `server-${sid}`);
    const started = sids.map(async (sid) => {
      mkdirSync(directoryOf(sid), { recursive: true });
      return await this.startAgent(`${sid}-agent`, network, {
        publishedPort: clientPort,
      });
    });
    // Wait for all of them, even if one fails: no container may start after the release.
    const agents = new Map<number, ContainerAgent>();
    for (const [index, result] of (await Promise.allSettled(started)).entries()) {
      if (result.status === 'rejected') throw result.reason;
      agents.set(sids[index] as number, result.value);
    }
    const servers = sids.map((sid) =>
      this.#makeServer(sid, directoryOf(sid), agents, request, hasClock),
    );
    const links = new Map(peerPorts.map(([name, port]) => [port, name] as const));
    const capture =
      hasCapture && decodeWire !== undefined
        ? await Capture.start(agents, links, decodeWire)
        : undefined;
    return {
      servers,
      network: new ContainerNetwork(agents, ports[linkProbe?.port ?? ''] ?? clientPort, capture),
      release: () => this.release(),
    };
  }

  async release(): Promise<void> {
    try {
      await removeRun(this.#options.engine.docker, this.#id);
    } finally {
      this.#watchdog.close();
    }
  }

  #makeServer(
    sid: number,
    directory: string,
    agents: ReadonlyMap<number, ContainerAgent>,
    { cluster, onExit }: LaunchRequest,
    hasClock: boolean,
  ): ServerContainer {
    const { engine, serverOf, system } = this.#options;
    const { ports, questions } = system;
    const peers = [...agents].map(([node, { address: host }]): NodeAddress => {
      const dial = Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`] as const);
      return { node, host, clientHost: '0.0.0.0', ports, dial: Object.fromEntries(dial) };
    });
    const server = serverOf(sid);
    const own = peers.find(({ node }) => node === sid) as NodeAddress;
    return new ServerContainer({
      docker: engine.docker,
      questions,
      sid,
      directory,
      agent: agents.get(sid) as ContainerAgent,
      clientPort: Object.values(ports)[0] ?? 0,
      server,
      name: `umpire-${this.#id}-${sid}`,
      labels: this.#labels,
      program: server.program(own, peers, cluster),
      hasFakeClock: server.isTraced && hasClock,
      onExit,
    });
  }
}
