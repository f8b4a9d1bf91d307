/** What all runs of one command share: the sandbox of the test file's programs, and the results of its migrations. */
import { dirname, resolve } from 'node:path';
import type { System } from '../../harness/interfaces/system.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { enterIsolation } from '../../harness/world/isolation/enter-isolation.ts';
import { ProjectSandbox } from '../../harness/world/isolation/project-sandbox.ts';
import { type Prepared, prepareServices, servicesToPrepare } from './prepare-services.ts';

/** Has the results of the migrations, for a command that runs again inside its sandbox. */
const PREPARED = 'UMPIRE_PREPARED';

export class Preparation {
  readonly #path: string;
  readonly #workloads: readonly Workload[];
  /** A command also makes other worlds than its own, to find out which faults they have. */
  #ownWorld: WorldName | undefined;
  #opening: Promise<ProjectSandbox> | undefined;
  #preparing: Promise<Prepared> | undefined;

  constructor(path: string, workloads: readonly Workload[]) {
    this.#path = path;
    this.#workloads = workloads;
  }

  /** See `Testbed.enter`. */
  async enter(world: WorldName, outputs: readonly string[]): Promise<void> {
    this.#ownWorld = world;
    await enterIsolation(world);
    if (world !== 'simulation' || process.env[PREPARED] !== undefined) return;
    const all = [...servicesToPrepare(this.#path, this.#workloads)];
    if (all.length === 0 || all.some(({ service }) => service.whyNotIn?.(world))) return;
    const prepared = await this.services(world);
    const sandbox = await this.#opening;
    if (sandbox === undefined) return;
    // Simulated nodes read the project through this process.
    const { paths } = await sandbox.changes();
    if (paths.length === 0) return;
    process.env[PREPARED] = JSON.stringify(prepared);
    await sandbox.runCommandInside(outputs);
    process.stderr.write(
      `Warning: \`migrate\` has written ${paths[0]}, which simulated nodes cannot see, because no overlay can be mounted on the project.\n`,
    );
  }

  services(world: WorldName): Promise<Prepared> {
    const isSimulated = (this.#ownWorld ?? world) === 'simulation';
    const surroundings = { isSimulated, sandbox: () => this.#sandbox() };
    const known: Prepared = JSON.parse(process.env[PREPARED] ?? '{}');
    this.#preparing ??= prepareServices(this.#path, this.#workloads, surroundings, known);
    return this.#preparing;
  }

  /** Undefined if no program of the system has to be isolated on this host. The clients of a running cluster have to reach it. */
  async sandboxFor(
    { uses, client }: System,
    world: WorldName,
  ): Promise<ProjectSandbox | undefined> {
    if (world === 'running' || world !== this.#ownWorld) return undefined;
    if (world === 'container' && uses === undefined && client.kind !== 'command') return undefined;
    return await this.#sandbox();
  }

  #sandbox(): Promise<ProjectSandbox> {
    const all = this.#workloads.flatMap(({ system }) => system.nodes.allowedAddresses ?? []);
    this.#opening ??= ProjectSandbox.open(dirname(resolve(this.#path)), {
      tcp: all.flatMap(({ tcp }) => tcp),
      sockets: all.flatMap(({ sockets }) => sockets),
    });
    return this.#opening;
  }
}
