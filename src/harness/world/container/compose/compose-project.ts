/** The Compose project of one run. Compose creates its containers, and starts them in the order of `depends_on`. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { ContainerAgent } from '../container-agent.ts';
import type { Adoption } from '../server-container.ts';
import { runCompose } from './compose-file.ts';
import {
  agentOf,
  type ComposeNode,
  type ComposeSystem,
  type Project,
  projectFile,
} from './project-file.ts';

export class ComposeProject {
  readonly network: string;
  readonly #system: ComposeSystem;
  readonly #project: Project;
  readonly #file: string;
  readonly #closed = new AbortController();
  /** The nodes that wait for the first start. */
  readonly #waiting: ((started: Promise<unknown>) => void)[] = [];

  constructor(system: ComposeSystem, project: Omit<Project, 'copies'>, directory: string) {
    this.network = `${project.name}_${system.network}`;
    this.#system = system;
    this.#project = { ...project, copies: join(directory, 'copies') };
    this.#file = join(directory, 'compose.json');
  }

  async createAgents(): Promise<void> {
    for (const path of this.#system.copied) {
      const copy = join(this.#project.copies, path);
      if (!existsSync(path) || existsSync(copy)) continue;
      mkdirSync(dirname(copy), { recursive: true });
      await promisify(execFile)('cp', ['-RpH', path, copy]);
    }
    // Compose 1 would wait for the conditions of `depends_on` also if it starts nothing.
    this.#write((key, value) => (key === 'depends_on' ? undefined : value));
    // Compose would ask a registry for an image that another service builds.
    if (Object.values(this.#system.file.services).some(({ build }) => build))
      await this.#run('build');
    await this.#run(
      'up',
      '--no-start',
      ...this.#system.nodes.map(({ service }) => agentOf(service)),
    );
  }

  /** The agents have to run. Otherwise Compose 1 puts the nodes on the default bridge. */
  async createServices(): Promise<void> {
    await this.#run('up', '--no-start', '--no-recreate');
    this.#write();
  }

  #write(replacer?: (key: string, value: unknown) => unknown): void {
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, JSON.stringify(projectFile(this.#system, this.#project), replacer));
  }

  startAgents(docker: Docker): Promise<ContainerAgent>[] {
    return this.#system.nodes.map(({ service, ports }) => {
      const name = `${this.#project.name}-${agentOf(service)}`;
      return ContainerAgent.follow(
        { docker, name, network: this.network, morePorts: ports },
        async (onCreated) => {
          await onCreated(name);
          await docker.getContainer(name).start();
          return name;
        },
      );
    });
  }

  /** The project starts when the harness follows the output of all nodes. */
  adoptionOf(node: number): Adoption {
    const { nodes } = this.#system;
    const { service, restart } = nodes[node - 1] as ComposeNode;
    return {
      id: `${this.#project.name}-${service}`,
      restartsAfter: (code) =>
        restart !== 'no' && (code !== 0 || !restart.startsWith('on-failure')),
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
  }

  #run(...args: readonly string[]): Promise<string> {
    return runCompose(['-p', this.#project.name, '-f', this.#file, ...args], this.#closed.signal);
  }
}
