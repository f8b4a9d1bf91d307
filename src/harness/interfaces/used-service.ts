/** A service that the nodes of a system depend on, such as a coordinator. A world starts it before the nodes. */

import type { FaultKind } from './fault-kind.ts';
import type { PreparationSandbox } from './sandbox.ts';
import type { ServiceStarter } from './used-services.ts';
import type { WorldName } from './world.ts';

/** A value of `uses` in `defineSystem`. `Access` is what a node needs to reach it, and `Controls` what a script gets. */
export interface UsedService<Access = unknown, Controls = unknown>
  extends ServiceStarter<Access, Controls> {
  /** Its faults, whose names begin with its name in `uses`. Their steps get the running service from `World.services`. */
  faults(name: string): readonly FaultKind[];
  /** The environment variable from which applications usually read its address, such as `DATABASE_URL`. */
  readonly variable?: string | undefined;
  /** The same for the address of its replicas, if it has some. */
  readonly readVariable?: string | undefined;
  /** Present if the nodes find it by this name of the outside world, so that they need no address. */
  readonly hostName?: string;
  /** True if its protocol is known, so that a run can list the calls of the nodes. */
  readonly showsCalls?: boolean;
  /** Why it cannot run in this world, or undefined if it can. */
  whyNotIn?(world: WorldName): string | undefined;
  /**
   * Does the work that all runs of a command share, before the first of them. A worker loads the file again, and passes the result of
   * the main thread as `known`.
   */
  prepare?(place: PreparationPlace, known?: string): Promise<string>;
  /** Calls the function of the test file that `prepare` needs, in a process of its own. See `ownCodeCommand`. */
  runOwnCode?(argument: string): Promise<void>;
}

export interface PreparationPlace {
  /** The folder of the test file. */
  readonly folder: string;
  /** Identifies the service. */
  readonly name: string;
  /** True if the runs begin at the simulation's time instead of the real time. */
  readonly isSimulated: boolean;
  /** Opens the sandbox of the command, at the first call. */
  sandbox(): Promise<PreparationSandbox>;
  /** A command that loads the test file, and passes `argument` to `runOwnCode` of this service. */
  ownCodeCommand(argument: string): readonly string[];
  /** Returns the environment of a node that has this access to the service. Its other services are at `NO_SERVICE`. */
  variablesWith(access: object): Readonly<Record<string, string>>;
}

/** Nothing can listen at port 0. */
export const NO_SERVICE = {
  url: 'tcp://127.0.0.1:0',
  readUrl: 'tcp://127.0.0.1:0',
  host: '127.0.0.1',
  port: 0,
  password: '',
};
