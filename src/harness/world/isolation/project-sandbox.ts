/**
 * The sandbox of one command. Its migrations and all its runs share it, as they would share the project's folder. With Linux namespaces
 * the project is an overlay at its own path. Otherwise it is a copy at another path.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { basename, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type {
  AllowedAddresses,
  PreparationSandbox,
  ProgramStart,
  ProjectChanges,
} from '../../interfaces/sandbox.ts';
import { temporaryFolder } from '../../support/bundles.ts';
import { makeTemporaryFolder, SCRATCH } from '../../support/temporary-folder.ts';
import { isInNamespaces, runAgain, whyNoNamespaces } from '../namespace/enter.ts';
import { runTool } from '../namespace/link-tools.ts';
import { asOrdinaryUser } from '../real/node-user.ts';
import { isIsolated, outside } from './enter-isolation.ts';
import { type Exit, GuardedNetwork } from './guarded-network.ts';
import { hideSockets, mountNames, mountOverlay, withOwnMounts } from './private-mounts.ts';
import { changedSince, copyProject, isWithin, projectRootOf } from './project-copy.ts';
import { forward } from './tunnel.ts';

/**
 * Keeps the namespaces until its pipe from the harness ends. Then it kills the processes that are left in them, such as daemons. It first
 * gives the watchdogs time to stop their servers, because they also remove the shared memory. A program with mounts of its own has left
 * the mount namespace, and is recognized by the argument, which is a part of the paths of those mounts.
 */
const HOLD = `command -v nsenter
mark=$1
read -r _
list() {
  left=
  for path in /proc/[0-9]*; do
    if [ "$path" != /proc/$$ ] && [ "$path/ns/mnt" -ef /proc/$$/ns/mnt ]; then left="$left \${path#/proc/}"; fi
  done
  for path in $(grep -lsF "$mark" /proc/[0-9]*/mountinfo); do
    path=\${path%/*}
    left="$left \${path#/proc/}"
  done
  [ -n "$left" ]
}
for _ in 1 2 3 4; do list && sleep 1; done
list && kill -9 $left`;

const MOUNTS = 'mounts-';

interface Namespaces {
  readonly pid: number;
  /** Runs a program in them. */
  readonly launcher: readonly string[];
  readonly network: GuardedNetwork;
  readonly exit: Exit;
}

async function holdNamespaces(
  kinds: readonly string[],
  folder: string,
): Promise<Pick<Namespaces, 'pid' | 'launcher'>> {
  const needsUser = process.getuid?.() !== 0;
  const options = [...(needsUser ? ['--map-root-user'] : []), ...kinds, '--propagation=slave'];
  const holder = spawn(
    'unshare',
    [...options, 'sh', '-c', HOLD, 'sh', `${basename(folder)}/${MOUNTS}`],
    {
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    },
  );
  const [nsenter] = await Promise.race([
    once(createInterface(holder.stdout), 'line'),
    once(holder, 'exit').then(() => Promise.reject(new Error('unshare has failed'))),
  ]);
  for (const handle of [holder, holder.stdin as Socket, holder.stdout as Socket]) handle.unref();
  const pid = holder.pid as number;
  const user = needsUser ? ['--user', '--preserve-credentials'] : [];
  return { pid, launcher: [nsenter, `--target=${pid}`, ...user, ...kinds] };
}

/** A command with several test files has a sandbox for each, but an isolated harness has only one network. */
let harnessNetwork: GuardedNetwork | undefined;

async function openNamespaces(folder: string, allowed: AllowedAddresses): Promise<Namespaces> {
  const { tunnel, sockets } = await outside();
  const exit = { tunnel, allowed: allowed.tcp };
  // The disks of nodes are mounted later, by the harness.
  if (isIsolated()) await runTool(['mount', '-n', '--make-rshared', '/']);
  const { pid, launcher } = await holdNamespaces(
    isIsolated() ? ['--mount'] : ['--mount', '--net'],
    folder,
  );
  const ofNetwork = isIsolated() ? [] : launcher;
  // A mount of an isolated harness also appears in the sandbox.
  await mountNames(ofNetwork, folder, allowed);
  await hideSockets(launcher, sockets, allowed);
  const network = harnessNetwork ?? (await new GuardedNetwork(ofNetwork, exit).start());
  if (isIsolated()) harnessNetwork = network;
  for (const address of allowed.tcp) await network.open(address);
  return { pid, launcher, exit, network };
}

export class ProjectSandbox implements PreparationSandbox {
  readonly whyOpen = whyNoNamespaces()?.why;
  readonly sharesNetwork = this.whyOpen !== undefined || isIsolated();
  readonly root: string;
  readonly allowed: AllowedAddresses;
  readonly #scratch: string;
  readonly #folder: string;
  #namespaces: Namespaces | undefined;
  /** The upper layer of the overlay. Without it, the programs work in `#copy`. */
  #upper: string | undefined;
  readonly #copy: string;
  /** By the clock of the file system. */
  #copiedMs = 0;
  #inwardTunnel: Promise<string> | undefined;
  readonly #published = new Set<number>();

  private constructor(folder: string, allowed: AllowedAddresses) {
    this.root = projectRootOf(folder);
    this.allowed = allowed;
    // With all temporary files in one folder, the overlay can leave them out.
    process.env[SCRATCH] ??= temporaryFolder();
    this.#scratch = realpathSync(process.env[SCRATCH]);
    this.#folder = makeTemporaryFolder('sandbox-');
    this.#copy = join(this.#folder, 'project');
  }

  /** `folder` is that of the test file. The sandbox lasts as long as this process. */
  static async open(folder: string, allowed: AllowedAddresses): Promise<ProjectSandbox> {
    const sandbox = new ProjectSandbox(folder, allowed);
    await sandbox.#build();
    return sandbox;
  }

  async #build(): Promise<void> {
    const { root, whyOpen } = this;
    const [folder, scratch] = [this.#folder, this.#scratch];
    if (whyOpen === undefined) {
      this.#namespaces = await openNamespaces(folder, this.allowed);
      this.#upper = await mountOverlay(this.#namespaces.launcher, {
        root,
        folder,
        passed: [scratch],
      });
      if (this.#upper !== undefined) return;
    }
    await copyProject({ root, copy: this.#copy, scratch, hidesEnvFiles: whyOpen !== undefined });
    writeFileSync(join(folder, 'copied'), '');
    this.#copiedMs = statSync(join(folder, 'copied')).ctimeMs;
  }

  get innerRoot(): string {
    return this.#upper === undefined ? this.#copy : this.root;
  }

  pathTo(path: string): string {
    const moved = this.moved(path);
    return this.#namespaces === undefined ? moved : `/proc/${this.#namespaces.pid}/root${moved}`;
  }

  async changes(): Promise<ProjectChanges> {
    const folder = this.#upper ?? this.#copy;
    return { folder, paths: await changedSince(folder, this.#copiedMs) };
  }

  /**
   * Runs the command line again with the private project, for a simulation whose nodes need the files that a migration has generated. The
   * command writes its results to the original `outputs`. Returns if that is impossible.
   */
  async runCommandInside(outputs: readonly string[]): Promise<void> {
    const { root } = this;
    const changes = this.#upper;
    if (changes === undefined) return;
    for (const output of outputs) mkdirSync(output, { recursive: true });
    const passed = [this.#scratch, ...outputs.map((output) => realpathSync(output))];
    if (passed.includes(root)) return;
    const folder = makeTemporaryFolder('sandbox-');
    const { pid, launcher } = await holdNamespaces(['--mount'], folder);
    if ((await mountOverlay(launcher, { root, folder, passed, changes })) === undefined) return;
    await runAgain([
      ...launcher,
      `--wd=/proc/${pid}/root${process.cwd()}`,
      '--',
      ...asOrdinaryUser(),
    ]);
  }

  /** Replaces the project's path in a text with `innerRoot`. */
  moved(text: string): string {
    if (this.#upper !== undefined) return text;
    const scratch = RegExp.escape(`${process.env[SCRATCH]}`);
    const paths = new RegExp(
      `(?<![\\w.-])(?!${scratch})${RegExp.escape(this.root)}(?![\\w.-])`,
      'g',
    );
    return text.replace(paths, () => this.#copy);
  }

  enclose(start: ProgramStart, dataDir?: string): ProgramStart {
    const path = existsSync(start.cwd) ? realpathSync(start.cwd) : resolve(start.cwd);
    const command = start.command.map((word) => this.moved(word));
    const env = Object.fromEntries(
      Object.entries(start.env).map(([name, value]) => [name, value && this.moved(value)]),
    );
    if (this.#namespaces === undefined) return { command, cwd: this.moved(path), env };
    const { launcher } = this.#namespaces;
    const keepsMounts = dataDir !== undefined && this.#lacksMount(resolve(dataDir));
    const wd = keepsMounts && isWithin(`${dataDir}`, path) ? path : this.pathTo(path);
    const options = launcher.filter((word) => !(keepsMounts && word === '--mount'));
    // In the namespace world, a node still has to enter its own network.
    const asUser = isInNamespaces() && isIsolated() ? [] : asOrdinaryUser();
    const mounting = start.mounts === undefined ? [] : withOwnMounts(start.mounts);
    const entering = [...options, `--wd=${wd}`, '--', ...mounting, ...asUser];
    return { command: [...entering, ...command], cwd: '/', env };
  }

  /** Beside containers, the harness mounts disks in the host's namespace, which may not pass them on. */
  #lacksMount(path: string): boolean {
    return !this.sharesNetwork && statSync(path).dev !== statSync(this.pathTo(path)).dev;
  }

  async open(address: HostAndPort): Promise<void> {
    if (!this.sharesNetwork) await this.#namespaces?.network.open(address);
  }

  async publish(port: number): Promise<void> {
    if (this.#published.has(port)) return;
    this.#published.add(port);
    if (this.sharesNetwork) return;
    const { network } = this.#namespaces as Namespaces;
    const path = join(this.#folder, 'tunnel');
    this.#inwardTunnel ??= network.order({ kind: 'tunnel', path }).then(() => path);
    const address = { host: '127.0.0.1', port };
    await forward(address, await this.#inwardTunnel, address);
  }

  lead(at: HostAndPort, target: HostAndPort): Promise<() => Promise<unknown>> {
    return (this.#namespaces as Namespaces).network.lead(at, target);
  }

  makeMountFolder(): string {
    return makeTemporaryFolder(MOUNTS, this.#folder);
  }

  guardNode(launcher: readonly string[], gateway: string): Promise<GuardedNetwork> {
    return new GuardedNetwork(launcher, (this.#namespaces as Namespaces).exit).start(gateway);
  }

  async takeBlocked(ownPorts: ReadonlySet<number>): Promise<readonly string[]> {
    const own = ownPorts.union(this.#published);
    return (await this.#namespaces?.network.takeBlocked(own)) ?? [];
  }
}
