/**
 * One server in a container, over all its lives. Its network namespace is its agent's; its directory is one
 * of this host's, mounted: configuration goes in there, data, events and the offset of its clock.
 */

import { chmodSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type Docker from 'dockerode';
import { ASSERTION_FILE } from '../../../assertions/sink.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { MakeNodeProgram } from '../../interfaces/nodes.ts';
import type { Roles } from '../../interfaces/roles.ts';
import type { Mode, ServerExit } from '../../interfaces/world.ts';
import { ASSERTIONS } from '../real/assertion-files.ts';
import type { ClockSetting, FakeClock } from '../real/clock-fault.ts';
import { isInGroup, killAfterChanges } from '../real/kill-in-write.ts';
import { nodeClock } from '../real/node-clock.ts';
import type { KernelClocks } from '../real/probes.ts';
import { type ProcessState, type RealServer, TERMINATED_EXIT_CODE } from '../real/real-server.ts';
import { ServerLog } from '../real/server-log.ts';
import { writeTexts } from '../real/server-process.ts';
import type { NodeStarts } from '../shared/node-starts.ts';
import { MOUNT } from './agent-protocol.ts';
import type { ContainerAgent } from './container-agent.ts';
import type { Trust } from './container-names.ts';
import { awaitEngine } from './engine-timeouts.ts';
import { bindOf, type MountAccess, shareFile } from './mounts.ts';
import { attach, type Streams, startPod } from './pod.ts';
import { containerState, requireImage } from './user-image.ts';

/** The program that runs in the container. */
export interface ServerImage {
  readonly image: string;
  readonly program: MakeNodeProgram;
  /** Further mounts, read-only: host path to container path. */
  readonly mounts: ReadonlyMap<string, string>;
  /** It runs on Node.js and writes protocol events, so its wall clock can be moved and read. */
  readonly isTraced: boolean;
  /** An image of the user keeps its own user and working directory. */
  readonly isOfUser?: boolean;
}

/** A container that Compose has created. */
export interface Adoption {
  readonly id: string;
  /** Its first start. */
  start(): Promise<unknown>;
  readonly hasTerminal: boolean;
  /** Undefined if its policy does not start it again. The harness carries that out, so that no restart ends a kill. */
  restartDelayMs(exitCode: number, earlierRestarts: number): number | undefined;
}

export interface ServerContainerOptions {
  readonly adoption?: Adoption | undefined;
  readonly docker: Docker;
  readonly node: number;
  /** Its own; made here. */
  readonly directory: string;
  readonly agent: ContainerAgent;
  /** In the network namespace. */
  readonly clientPort: number;
  /** By name: where its agent has published ports. */
  readonly ports: Readonly<Record<string, number>>;
  readonly server: ServerImage;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly starts: NodeStarts;
  readonly roles: Roles;
  readonly access: MountAccess;
  readonly trust?: Trust | undefined;
  readonly hasFakeClock: boolean;
  readonly onExit: (exit: Omit<ServerExit, 'time'>) => void;
}

type Done = (error?: string) => void;

/** From here on an exit code is 128 and a signal. */
const SIGNAL_BASE = 128;

interface Life {
  readonly streams: Streams;
  isKilled: boolean;
  /** Set after SIGTERM; called when the exit was judged. */
  terminated?: () => void;
}

export class ServerContainer implements RealServer {
  readonly node: number;
  readonly clientHost: string;
  readonly clientPort: number;
  readonly ports: Readonly<Record<string, number>>;
  readonly dataDir: string;
  readonly tracePath: string;
  readonly log: ServerLog;
  readonly #options: ServerContainerOptions;
  readonly #clock: FakeClock | undefined;
  #id: string | undefined;
  /** The program for which the container was created, as JSON. */
  #createdFor = '';
  #life: Life | undefined;
  /** Resolves when its last end has been judged, and it runs again if its policy says so. */
  #settled: Promise<unknown> = Promise.resolve();
  #isHeldDown = false;
  /** By its policy, since the harness has last started it. */
  #restarts = 0;

  constructor(options: ServerContainerOptions) {
    const { directory, node, starts } = options;
    this.#options = options;
    this.node = node;
    // Docker publishes the clients' port on loopback. Clients of a user's image dial the container itself.
    const isDirect = options.server.isOfUser === true;
    this.clientHost = isDirect ? options.agent.address : '127.0.0.1';
    this.clientPort = isDirect ? options.clientPort : options.agent.port;
    this.ports = options.ports;
    this.dataDir = join(directory, 'data');
    this.tracePath = join(directory, 'trace.ndjson');
    this.log = new ServerLog(join(directory, 'server.log'));
    mkdirSync(this.dataDir, { recursive: true });
    this.#writeFiles(starts.first);
    this.#share('data', 0o777);
    this.#clock = options.hasFakeClock ? nodeClock(directory, MOUNT) : undefined;
  }

  #writeFiles(program: NodeProgram): void {
    writeTexts(this.#options.directory, program);
    for (const name of Object.keys(program.files ?? {})) this.#share(name, 0o644);
  }

  /** Opens a path and its folders to the user of the image, who may have any id. The folder of the world stays private. */
  #share(name: string, mode: number): void {
    const { directory, server } = this.#options;
    if (server.isOfUser !== true) return;
    const path = join(directory, name);
    chmodSync(path, mode);
    // Later the node may have taken the folders over.
    if (this.#id !== undefined) return;
    for (let folder = dirname(path); folder.startsWith(directory); folder = dirname(folder))
      chmodSync(folder, 0o777);
  }

  start(done: Done, variant?: string): void {
    this.#isHeldDown = false;
    this.#restarts = 0;
    void this.#settled.then(() => {
      if (this.#life !== undefined) done(`server ${this.node} runs already`);
      else settle(this.#start(variant), done);
    });
  }

  kill(done: Done, afterChanges = 0): void {
    this.#isHeldDown = true;
    const aimed =
      afterChanges > 0 ? this.#settled.then(() => this.#killAfter(afterChanges)) : this.#settled;
    void aimed.then(() => this.#kill(done));
  }

  /** Only the containers of a user's image certainly run on the kernel of the harness. */
  async #killAfter(changes: number): Promise<void> {
    const life = this.#life;
    if (life === undefined || this.#options.server.isOfUser !== true) return;
    const pid = (
      await this.#container()
        .inspect()
        .catch(() => undefined)
    )?.State.Pid;
    // The harness may see other process ids than the engine does.
    if (!pid || !isInGroup(pid, this.#id as string)) return;
    life.isKilled = true;
    await killAfterChanges(pid, this, changes);
  }

  #kill(done: Done): void {
    const life = this.#life;
    if (life === undefined || this.#id === undefined) {
      done();
      return;
    }
    life.isKilled = true;
    // If `kill` fails, the container has ended already or is paused. In both cases wait until its streams end.
    const container = this.#options.docker.getContainer(this.#id);
    const killed = container
      .kill({ signal: 'SIGKILL' })
      .catch(() => container.unpause().then(() => container.kill({ signal: 'SIGKILL' })))
      .catch(() => undefined);
    const ended = async (): Promise<void> => {
      // Compose may not have started it yet.
      if ((await killed) === undefined && (await container.inspect()).State.Status === 'created')
        this.close();
      else await awaitEngine(`kill server ${this.node}`, life.streams.ended);
    };
    settle(ended(), done);
  }

  terminate(done: () => void): void {
    const life = this.#life;
    if (life === undefined) {
      done();
      return;
    }
    life.terminated = done;
    // If this fails, the container has ended already, or the world kills it after its time.
    this.#container()
      .kill({ signal: 'SIGTERM' })
      .catch(() => undefined);
  }

  /** Stops following the container, whether it runs or not. */
  close(): void {
    if (this.#life === undefined) return;
    this.#life.isKilled = true;
    this.#life.streams.close();
    this.#life = undefined;
  }

  pause(done: Done): void {
    settle(
      this.#settled.then(() => this.#container().pause()),
      done,
    );
  }

  resume(done: Done): void {
    const container = this.#container();
    // A program that was exiting when the pause came has left nothing to resume.
    const resumed = container.unpause().catch(async (error: unknown) => {
      if ((await container.inspect()).State.Paused) throw error;
    });
    settle(resumed, done);
  }

  setClock(setting: ClockSetting): void {
    this.#clock?.set(setting);
  }

  kernelClocks(): Promise<KernelClocks> {
    return this.#options.agent.clocks();
  }

  /**
   * Judges by how the server's port behaves, not by the state in the engine: a stopped process accepts and is
   * silent. A server that answers no text is judged by the state of its container.
   */
  probeProcess(done: (state: ProcessState) => void): void {
    const { roles } = this.#options;
    if (roles.kind !== 'text') {
      containerState(this.#container()).then(done, () => done('unknown'));
      return;
    }
    const states = { answered: 'running', silent: 'paused', refused: 'dead' } as const;
    this.#ask(roles.mode).then(
      ({ outcome }) => done(states[outcome]),
      () => done('unknown'),
    );
  }

  probeMode(done: (mode: Mode) => void): void {
    const { roles } = this.#options;
    // The world itself calls a function.
    if (roles.kind !== 'text') {
      done('unreachable');
      return;
    }
    this.#ask(roles.mode).then(
      ({ text }) => done(text === '' ? 'unreachable' : roles.modeOf(text)),
      () => done('unreachable'),
    );
  }

  #ask(word: string): ReturnType<ContainerAgent['ask']> {
    const { agent, clientPort } = this.#options;
    return agent.ask(clientPort, word);
  }

  async #start(variant: string | undefined): Promise<void> {
    try {
      if (this.#options.adoption !== undefined)
        return await this.#startAdopted(this.#options.adoption);
      const program = this.#options.starts.next(variant);
      this.#writeFiles(program);
      const wanted = JSON.stringify({ ...program, files: undefined });
      if (this.#id !== undefined && wanted !== this.#createdFor) {
        await this.#container().remove({ force: true, v: true });
        this.#id = undefined;
      }
      this.#createdFor = wanted;
      await (this.#id === undefined ? this.#create(program) : this.#restart(this.#id));
    } catch (error) {
      // The streams of a container that never ran may never end.
      this.close();
      throw error;
    }
  }

  async #create(program: NodeProgram): Promise<void> {
    const { docker, access, server, name, labels, directory, agent, trust } = this.#options;
    const own = {
      ...(this.#clock?.environment(program.environment) ?? program.environment),
      [ASSERTION_FILE]: `${MOUNT}/${ASSERTIONS}`,
    };
    const { image = server.image, user = '', dataPath } = program;
    const shipped = server.isOfUser === true ? await requireImage(docker, image) : undefined;
    const given = [...(shipped?.Config?.Env ?? []), ...linesOf(own)];
    const environment = { ...own, ...trust?.variablesBeside(given) };
    await startPod(image, {
      docker,
      name,
      labels,
      networkMode: `container:${agent.id}`,
      create: {
        Cmd: [...program.command],
        WorkingDir: shipped?.Config?.WorkingDir || MOUNT,
        Env: linesOf(environment),
        User: shipped === undefined ? access.user : String(user),
      },
      host: {
        Binds: [
          bindOf(directory, MOUNT, 'rw', access),
          ...(dataPath === undefined ? [] : [bindOf(this.dataDir, dataPath, 'rw', access)]),
          ...Array.from(trust?.mounts ?? [], ([to, from]) => bindOf(from, to, 'ro', access)),
          ...[...server.mounts].map(([from, to]) =>
            bindOf(shareFile(from, directory, access), to, 'ro', access),
          ),
        ],
      },
      onCreated: async (id) => {
        this.#id = id;
        await this.#attach(id);
      },
    });
  }

  async #startAdopted({ id, start }: Adoption): Promise<void> {
    if (this.#id !== undefined) return await this.#restart(id);
    this.#id = id;
    await this.#attach(id);
    await start();
  }

  async #restart(id: string): Promise<void> {
    await this.#attach(id);
    await this.#options.docker.getContainer(id).start();
  }

  async #attach(id: string): Promise<void> {
    const onErrorLine = (line: string): void => this.log.add(line);
    const { docker, adoption } = this.#options;
    const streams = await attach(docker, id, { onErrorLine, onLine: onErrorLine }, adoption);
    const life: Life = { streams, isKilled: false };
    this.#life = life;
    void streams.ended.then(() => {
      this.#settled = this.#ended(id, life).then(() => life.terminated?.());
    });
  }

  async #ended(id: string, life: Life): Promise<void> {
    if (this.#life === life) this.#life = undefined;
    if (life.isKilled) return;
    const container = this.#options.docker.getContainer(id);
    const code = await container.inspect().then(
      ({ State }) => State.ExitCode,
      () => -1,
    );
    if (life.terminated !== undefined && (code === 0 || code === TERMINATED_EXIT_CODE)) return;
    const delayMs = this.#options.adoption?.restartDelayMs(code, this.#restarts++);
    if (life.terminated === undefined && delayMs !== undefined) {
      this.log.add(
        `WARN umpire: the container exited with code ${code}, and its restart policy restarts it`,
      );
      await setTimeout(delayMs);
      // A node that cannot start is reported when it does not serve.
      if (!this.#isHeldDown)
        await this.#start(undefined).catch((error: unknown) => this.log.add(messageOf(error)));
      return;
    }
    const signal = code > SIGNAL_BASE ? String(code - SIGNAL_BASE) : undefined;
    this.#options.onExit(this.log.describeExit(this.node, code, signal));
  }

  #container(): Docker.Container {
    return this.#options.docker.getContainer(this.#id ?? '');
  }
}

const linesOf = (variables: Readonly<Record<string, string | undefined>>): string[] =>
  Object.entries(variables)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`);

function settle(work: Promise<unknown>, done: Done): void {
  work.then(
    () => done(),
    (error: unknown) => done(messageOf(error)),
  );
}
