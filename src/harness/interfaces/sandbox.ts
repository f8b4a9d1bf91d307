/** Keeps the programs of a test file away from the user's files and from the addresses that the test does not name. */
import type { HostAndPort } from './node-address.ts';

export interface ProgramStart {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Only this program sees other files at these paths. They lie in a folder of `makeMountFolder`. */
  readonly mounts?: ReadonlyMap<string, string>;
}

/** The guard of one network namespace. */
export interface NetworkGuard {
  /** Returns the addresses and names that were blocked since the last call. Refusals at `ownPorts` of loopback do not count. */
  takeBlocked(ownPorts: ReadonlySet<number>): Promise<readonly string[]>;
  close(): void;
}

/** The network of some programs. */
export interface InnerNetwork {
  /** Leads the connections to an address of its loopback to one that the harness reaches, until the returned function is called. */
  lead(at: HostAndPort, target: HostAndPort): Promise<() => Promise<unknown>>;
}

export interface Sandbox extends InnerNetwork {
  readonly allowed: AllowedAddresses;
  /** Present if this host cannot isolate the network. */
  readonly whyOpen: string | undefined;
  /** True if the programs are in the network namespace of the harness. Otherwise they need `open` and `publish`. */
  readonly sharesNetwork: boolean;
  /** Returns the start of the same program inside the sandbox. Its process id stays that of the spawned process. The harness may have mounted a disk at `dataDir`. */
  enclose(start: ProgramStart, dataDir?: string): ProgramStart;
  /** Returns the path at which the harness finds the file that the programs have at `path`. */
  pathTo(path: string): string;
  /** Lets the programs connect to this address, as the harness can. */
  open(address: HostAndPort): Promise<void>;
  /** Lets the harness connect to a program that listens on this port of loopback. */
  publish(port: number): Promise<void>;
  /** Guards the network namespace of a node, whose route to the harness leads through `gateway`. */
  guardNode(launcher: readonly string[], gateway: string): Promise<NetworkGuard & InnerNetwork>;
  /** Makes a folder for the `mounts` of programs. */
  makeMountFolder(): string;
  takeBlocked: NetworkGuard['takeBlocked'];
}

/** The files that the programs have created, changed or deleted. */
export interface ProjectChanges {
  /** The folder in which the harness can read them. */
  readonly folder: string;
  /** Relative to that folder, and to the project. */
  readonly paths: readonly string[];
}

/** The sandbox, for work whose result is cached. */
export interface PreparationSandbox extends Sandbox {
  /** The user's own project. */
  readonly root: string;
  /** The path of the project for the programs. */
  readonly innerRoot: string;
  changes(): Promise<ProjectChanges>;
}

/** The value of `allowedAddresses`: TCP addresses, and the paths of Unix sockets. */
export interface AllowedAddresses {
  readonly tcp: readonly HostAndPort[];
  readonly sockets: readonly string[];
}
