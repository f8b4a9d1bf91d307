/** A service of a Compose file whose protocol Umpire speaks. The harness knows no such server, so the command line brings these. */
import type { FaultKind } from './fault-kind.ts';
import type { ReadChunk } from './group.ts';
import type { QueryResult } from './invariant.ts';
import type { HostAndPort } from './node-address.ts';
import type { Queries, RunningService } from './running-service.ts';
import type { CallMeaning } from './service-calls.ts';

/** The container of the database in one run. */
export interface DatabaseContainer {
  /** With the variables of its image. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly command: readonly string[];
  readonly workingFolder: string;
  /** Returns undefined if the file does not exist. */
  readFile(path: string): Promise<string | undefined>;
}

export interface DatabaseAccess {
  /** Adds the user and the password to the address. Commands and queries get the result. */
  loginAt(at: HostAndPort): Promise<HostAndPort>;
  /** Present if the server takes SQL. */
  readonly select?: (at: HostAndPort, sql: string) => Promise<QueryResult>;
  /** See `RunningService`. Default: a client for `select`. */
  readonly connect?: RunningService['connect'];
  /** See `RunningService`. */
  readonly queryObject?: RunningService['queryObject'];
  /** See `Queries`. */
  readonly greatestKeyQuery?: string;
  /** See `Queries`. */
  readonly followChanges?: Queries['followChanges'];
  /** Returns the reader of one connection. `fail` gets an error of that reader. */
  reader(fail: (why: string) => void): ReadChunk;
  /** See `RunningService`. */
  readonly meaningOf: (text: string) => CallMeaning;
  /** At the end of a run, it names the data that a query has asked for, but that never existed. */
  whyUnseen?(): string | undefined;
  /** Writes to its files what the server has only in memory. */
  save?(at: HostAndPort): Promise<unknown>;
  /** `paths` of the container are copied into `folder` below `data`, which `openScript` opens. */
  data(): Promise<{
    readonly paths: readonly string[];
    readonly folder: string;
    readonly openScript: string;
  }>;
}

export interface ComposeDatabase {
  readonly port: number;
  /** Its own faults, for a service with this name. */
  faults(name: string): readonly FaultKind[];
  /** It keeps its data in files, so it survives a kill also without a volume. */
  readonly isDurable: boolean;
  accessTo(container: DatabaseContainer): DatabaseAccess;
}
