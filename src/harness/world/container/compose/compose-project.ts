/** The Compose project of one run. Compose creates its containers, and starts them in the order of `depends_on`. */

import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { required } from '../../../../base/assert.ts';
import { ContainerAgent } from '../container-agent.ts';
import type { Trust } from '../container-names.ts';
import type { StartedServices } from '../container-world.ts';
import type { Adoption } from '../server-container.ts';
import { buildOrder } from './built-images.ts';
import { type ComposeService, composeText, isJob, refusalOf, runCompose } from './compose-file.ts';
import { ComposeGroup } from './compose-group.ts';
import type { ComposeNode, ComposeSystem } from './compose-system.ts';
import { DatabaseGroup } from './database-group.ts';
import { assertionsFolder, foreignMount, keepsData, kindOf, mountOf } from './host-paths.ts';
import type { OtherService } from './other-service.ts';
import {
  agentOf,
  assertionMembers,
  buildsOf,
  dockerfileOf,
  type Project,
  projectFile,
} from './project-file.ts';

const LABEL = 'com.docker.compose';
/** Docker waits so long before the first restart, and twice as long before each further one. */
const FIRST_RESTART_MS = 100;
const MAX_RESTART_MS = 3200;

export class ComposeProject {
  readonly network: string;
  readonly #docker: Docker;
  readonly #system: ComposeSystem;
  readonly #project: Project;
  readonly #file: string;
  readonly #closed = new AbortController();
  /** The nodes that wait for the first start. */
  readonly #waiting: ((started: Promise<unknown>) => void)[] = [];
  /** By service. */
  #containers: (readonly [string, Docker.ContainerInspectInfo])[] = [];
  /** By service: the further members of a node. */
  readonly #added = new Map<string, ComposeService>();
  readonly #others: OtherService[] = [];

  constructor(docker: Docker, system: ComposeSystem, project: Omit<Project, 'copies'>) {
    this.network = `${project.name}_${system.network}`;
    this.#docker = docker;
    this.#system = system;
    this.#project = { ...project, copies: join(project.directory, 'copies') };
    this.#file = join(project.directory, 'compose.json');
  }

  /** `copy` puts paths of this host into a folder, under their whole paths. */
  async createAgents(copy: (paths: string[], folder: string) => Promise<void>): Promise<void> {
    const [system, project] = [this.#system, this.#project];
    mkdirSync(assertionsFolder(project), { recursive: true });
    chmodSync(assertionsFolder(project), 0o777);
    const existing = system.copied.filter((path) => kindOf(path) !== 'missing');
    if (existing.length > 0) await copy(existing, project.copies);
    // Compose 1 would wait for the conditions of `depends_on` also if it starts nothing.
    this.#write({ depends_on: undefined });
    const builds = buildsOf(system, project);
    for (const [service, { dockerfile, ignored }] of builds) {
      const path = dockerfileOf(service, project);
      if (dockerfile !== undefined) writeFileSync(path, dockerfile);
      if (ignored !== undefined) writeFileSync(`${path}.dockerignore`, ignored);
    }
    // Compose would ask a registry for an image that another service builds.
    for (const services of buildOrder(builds)) await this.#run('build', ...services);
    await this.#run('up', '--no-start', ...system.nodes.map(({ service }) => agentOf(service)));
  }

  /** The agents have to run. Otherwise Compose 1 puts the nodes on the default bridge. */
  async createServices(trust: Trust | undefined): Promise<void> {
    await this.#run('up', '--no-start', '--no-recreate');
    await this.#listContainers();
    if (trust !== undefined) await this.#recreateNodes(trust);
    this.#write();
    const sources = Object.values(projectFile(this.#system, this.#project).services)
      .flatMap(({ volumes = [] }) => volumes)
      .flatMap((volume) => mountOf(volume).source ?? []);
    for (const [service, info] of this.#containers) {
      const foreign = foreignMount(info, this.#project, sources);
      if (foreign !== undefined)
        throw refusalOf(this.#system.path)(
          `${service} could write to ${foreign}, which is not a copy made for this run.`,
          'Mount it with :ro, or use a named volume.',
        );
      if (this.#isNode(service) && policyOf(info).Name !== 'no')
        await this.#docker.getContainer(info.Id).update({ RestartPolicy: { Name: 'no' } });
    }
  }

  async #listContainers(): Promise<void> {
    const filters = { label: [`${LABEL}.project=${this.#project.name}`] };
    const listed = await this.#docker.listContainers({ all: true, filters });
    this.#containers = await Promise.all(
      listed.map(async ({ Id, Labels }) => [
        required(Labels[`${LABEL}.service`], `the service of the container ${Id}`),
        await this.#docker.getContainer(Id).inspect(),
      ]),
    );
  }

  /** Only a container shows the variables of its image, to which those of the trust are added. */
  async #recreateNodes({ mounts, variablesBeside }: Trust): Promise<void> {
    const volumes = Array.from(mounts, ([to, from]) => `${from}:${to}:ro,z`);
    for (const [key, { Id, Config }] of this.#containers) {
      if (!this.#isNode(key)) continue;
      this.#added.set(key, { volumes, environment: variablesBeside(Config.Env ?? []) });
      await this.#docker.getContainer(Id).remove({ v: true });
    }
    this.#write({ depends_on: undefined });
    await this.#run('up', '--no-start', '--no-recreate');
    await this.#listContainers();
  }

  assertionFiles(): ReadonlyMap<string, number | string> {
    const { file, nodes } = this.#system;
    return new Map(
      Object.keys(file.services).map((key) => [
        join(assertionsFolder(this.#project), key),
        nodes.findIndex(({ service }) => service === key) + 1 || key,
      ]),
    );
  }

  #isNode(key: string): boolean {
    return this.#system.nodes.some(({ service }) => service === key);
  }

  /** Adds the services that are no nodes to those of the world. */
  async watchOthers(
    { services, keptIn, print }: StartedServices,
    agents: readonly ContainerAgent[],
    hasRoute: boolean,
  ): Promise<void> {
    const filters = agents.map(({ packetFilter }) => packetFilter);
    const { file, databases } = this.#system;
    for (const [key, info] of this.#containers) {
      const { Id, Config } = info;
      const service = file.services[key];
      if (service === undefined || this.#isNode(key)) continue;
      const number = Config.Labels[`${LABEL}.container-number`] ?? '1';
      const serves = Boolean(service.ports ?? service.expose ?? service.healthcheck);
      const container = this.#docker.getContainer(Id);
      const database = number === '1' ? databases?.get(key) : undefined;
      const name = number === '1' ? key : `${key}#${number}`;
      const options = {
        key: name,
        container,
        services,
        filters,
        isServer: serves && !isJob(file, key),
        print: (line: string) => print(name, line),
      };
      const mayForget = !keepsData(service, database);
      const group = database
        ? new DatabaseGroup({ key, database, info, hasRoute, mayForget, keptIn, agents }, options)
        : new ComposeGroup(options);
      services.adopt(name, group, group);
      this.#others.push(group);
      if (group instanceof DatabaseGroup && services.observer !== undefined)
        await group.calls.start();
    }
  }

  #write(replaced: object = {}): void {
    const file = projectFile(this.#system, this.#project);
    for (const [key, service] of Object.entries(file.services)) {
      const isOfUser = Object.hasOwn(this.#system.file.services, key);
      Object.assign(service, replaced, isOfUser && assertionMembers(key, service, this.#project));
      const added = this.#added.get(key);
      if (added === undefined) continue;
      Object.assign(service, {
        environment: { ...service.environment, ...added.environment },
        volumes: [...(service.volumes ?? []), ...(added.volumes ?? [])],
      });
    }
    writeFileSync(this.#file, composeText(file));
  }

  startAgents(): Promise<ContainerAgent>[] {
    const docker = this.#docker;
    return this.#system.nodes.map(({ service, ports }) => {
      const name = `${this.#project.name}-${agentOf(service)}`;
      return ContainerAgent.follow(
        { docker, name, network: this.network, morePorts: ports },
        async (onCreated) => {
          await this.#joinNetworks(service, name);
          await onCreated(name);
          await docker.getContainer(name).start();
          return name;
        },
      );
    });
  }

  /** Compose 1 connects a container to its further networks only when it starts that container, but the harness starts the agents. */
  async #joinNetworks(service: string, container: string): Promise<void> {
    const { networks = {} } = projectFile(this.#system, this.#project).services[
      agentOf(service)
    ] as ComposeService;
    const { Networks } = (await this.#docker.getContainer(container).inspect()).NetworkSettings;
    for (const [key, given] of Object.entries(networks)) {
      const name = `${this.#project.name}_${key}`;
      if (name in Networks) continue;
      await this.#docker.getNetwork(name).connect({
        Container: container,
        EndpointConfig: {
          Aliases: [...(given?.aliases ?? [])],
          IPAMConfig: { IPv4Address: given?.ipv4_address },
        },
      });
    }
  }

  /** The project starts when the harness follows the output of all nodes. */
  adoptionOf(node: number): Adoption {
    const { nodes } = this.#system;
    const { service } = nodes[node - 1] as ComposeNode;
    const info = new Map(this.#containers).get(service) as Docker.ContainerInspectInfo;
    const { Name, MaximumRetryCount } = policyOf(info);
    return {
      id: info.Id,
      hasTerminal: info.Config.Tty,
      restartDelayMs(code, restarts) {
        if (Name === 'no' || (Name === 'on-failure' && code === 0)) return undefined;
        if (MaximumRetryCount === 0) return 0;
        if (restarts >= MaximumRetryCount) return undefined;
        return Math.min(FIRST_RESTART_MS * 2 ** restarts, MAX_RESTART_MS);
      },
      start: () =>
        new Promise((follow) => {
          if (this.#waiting.push(follow) < nodes.length) return;
          const started = this.#run('up', '--detach', '--no-recreate');
          for (const waiting of this.#waiting) waiting(started);
        }),
    };
  }

  close(): void {
    this.#closed.abort();
    for (const service of this.#others) service.close();
  }

  /** In the user's folder Compose finds `.env`, which has the values of secrets. */
  #run(...args: readonly string[]): Promise<string> {
    const place = ['--project-directory', dirname(this.#system.path), '-f', this.#file];
    return runCompose(['-p', this.#project.name, ...place, ...args], this.#closed.signal);
  }
}

/** Compose has derived it from `restart` and `deploy.restart_policy`. */
function policyOf({ HostConfig }: Docker.ContainerInspectInfo): {
  readonly Name: string;
  readonly MaximumRetryCount: number;
} {
  const { Name, MaximumRetryCount = 0 } = HostConfig.RestartPolicy ?? {};
  return { Name: Name || 'no', MaximumRetryCount };
}
