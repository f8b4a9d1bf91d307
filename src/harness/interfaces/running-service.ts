/** A service in one run: what it knows beyond the nodes of its group. */
import type { Cancellable, Task } from '../../base/task.ts';
import type { Write } from './breaks.ts';
import type { OpenGroup } from './group.ts';
import type { QueryResult } from './invariant.ts';
import type { HostAndPort, NodeAddress } from './node-address.ts';
import type { Injection } from './primitives.ts';
import type { AnswerTo, Question } from './questions.ts';
import type { CallMeaning } from './service-calls.ts';

/**
 * A service has ended by itself. While it is `restarting` by a policy of its own, it does not serve. Four states are no ends: an
 * `obstacle` may explain why nodes are stuck, a `hint` may explain a violation, and a `premise` is something on which a pass rests. With
 * `unseen`, the test has waited for data that never existed, so the run cannot pass.
 */
export interface ServiceEnd {
  readonly state:
    | 'failed'
    | 'restarting'
    | 'restarted'
    | 'obstacle'
    | 'hint'
    | 'premise'
    | 'unseen';
  readonly text: string;
  /** A hint explains no finding from before this time. */
  readonly sinceNs?: number;
}

export interface RunningService<Access = unknown, Controls = unknown> {
  /** Plain data for the program of one node. */
  accessOf(node: number): Access;
  /** Absent if it runs inside the harness. */
  readonly servers?: ServerRoles;
  notes?(): readonly ServiceEnd[];
  /** Runs a function that talks to its leader, without a link. */
  operate?<T>(run: (at: HostAndPort) => Promise<T>): Task<T>;
  /** Present if invariants can query it. */
  readonly queries?: Queries | undefined;
  /** Opens what the function of an invariant gets for this service. Call it through `operate`. */
  readonly connect?: ((at: HostAndPort) => Promise<Connection>) | undefined;
  /** Runs a query that is an object. Call it through `operate`. */
  readonly queryObject?: ((at: HostAndPort, query: object) => Promise<QueryResult>) | undefined;
  /** The same for an object with `calls`, which lists the calls that the service has carried out. */
  readonly queryCalls?: RunningService['queryObject'];
  /** Present if it lists its changes without queries. */
  readonly listChanges?: ListChanges;
  /** True if it is about to give the nodes more work. */
  isBusy?(): boolean;
  /** Present if it has faults for a single call. The cases try them at each of its steps. */
  readonly callFaults?: CallFaults;
  /** Present if the text of a call shows more than its name. */
  readonly meaningOf?: ((text: string) => CallMeaning) | undefined;
  /** Its functions for a script of `simulate`. */
  controls?(resume: Resume): Controls;
  /** Called before the nodes are killed at the end of the run. Later ends of the service do not count. */
  leave?(): Promise<void>;
  stop?(): Promise<void>;
}

/** What the faults have to know about the servers of a service. */
export interface ServerRoles {
  /** The first is the server to which the nodes connect. */
  all(): readonly number[];
  /** The servers that hold the data. */
  peers(): readonly number[];
  /** Returns undefined if no server has the role. */
  find(role: 'leader' | 'follower'): Task<number | undefined>;
  /** Returns when the service has got over a fault of its servers. Those that the fault has `restarted` serve again. */
  recover(restarted: readonly number[]): Task;
}

/** Their names are those of the service's faults, without its own name in front. */
export interface CallFaults {
  /** Lists the faults for the step with this name. Another request can run while a lasting one is active. */
  at(step: string): readonly { readonly name: string; readonly isLasting: boolean }[];
  /** Affects the next call of that step. `end` returns when the fault has had its whole effect. */
  inject(fault: string, step: string): { readonly text: string; end(): Task };
}

/** A direct connection to a service, for one call of the function of an invariant. */
export interface Connection {
  /** The function gets it under the name of the service. */
  readonly client: unknown;
  close?(): unknown;
}

/** Queries run on a direct connection, which no fault of a link affects. */
export interface Queries {
  run(text: string): Task<QueryResult>;
  /** This query returns the greatest integer key below 10^9 of any table, or 0. */
  readonly greatestKey?: string | undefined;
  /** Present if the changes of its data can be listed. The returned function lists those since its last call. */
  readonly followChanges?: ((run: Queries['run']) => Task<ListChanges>) | undefined;
}

/** `written` has the tables that the nodes have named in their writes. Other tables are read only if they are small. */
export type ListChanges = (written: ReadonlySet<string>) => Task<readonly RowChange[]>;

export type Cells = Readonly<Record<string, unknown>>;

/** A new row has no `before`, and a deleted row has no `after`. */
export interface RowChange {
  readonly table: string;
  /** Identifies the row within its table. */
  readonly key: string;
  readonly before: Cells | undefined;
  readonly after: Cells | undefined;
}

/** Runs a callback in the event loop of a simulated script, where its promises go on. */
export type Resume = (callback: () => void) => void;

/** The part of a world with which a service controls its servers. */
export interface NodeControls {
  nowNs(): number;
  schedule(delayMs: number, action: () => void): Cancellable;
  inject(injection: Injection): Task;
  probe<Asked extends Question>(question: Asked): Task<AnswerTo<Asked>>;
}

/** A write of one of the system's nodes to a service. */
export interface NodeWrite extends Write {
  readonly node: number;
  readonly service: string;
}

/** What a service gets to start. */
export interface ServiceSite {
  /** Its key in `uses`. */
  readonly name: string;
  /** All nodes of the system. */
  readonly nodes: readonly number[];
  readonly world: NodeControls;
  readonly group: OpenGroup;
  /** The nodes that take requests. The list is empty until they have addresses. */
  serving(): readonly NodeAddress[];
  /** Tells the story of the present case what the service does on its own. */
  note(text: string): void;
  /** Returns when a server serves. Throws if the service fails first. */
  awaitServer(server: number): Task;
  /** Says why the service has failed by itself. The run then proves nothing. */
  fail(why: string): void;
  /** Throws if the service has failed. */
  requireAlive(): void;
  /** The listener sees each write whose reply reaches its node. */
  onWrite(listener: (write: NodeWrite) => void): void;
}
