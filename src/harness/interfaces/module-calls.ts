/** What passes between the harness and a node that is a module. Each message is one line. */

/** The environment variable with the argument of the module's `start`, as JSON. */
export const MODULE_START = 'UMPIRE_NODE';

/** Without `f` it only asks whether the node answers. */
export interface ModuleCall {
  readonly f?: string;
  readonly key?: string | undefined;
  readonly value?: unknown;
}

/** A thrown value of another process. Only one with a class needs to be rebuilt. */
export type Thrown = ThrownError | { readonly value: unknown };

export interface ThrownError {
  /** Its own class first, and then the classes that it extends. */
  readonly classes: readonly string[];
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  /** Its other members, such as `code`. */
  readonly fields: Readonly<Record<string, unknown>>;
  readonly cause?: Thrown;
}

export type ModuleReply =
  | { readonly type: 'returned'; readonly value?: unknown }
  | { readonly type: 'threw'; readonly error: Thrown }
  /** The test is wrong, and not the system. */
  | { readonly type: 'mistake'; readonly text: string }
  /** The call was not sent, because the node is down or has not finished its start. */
  | { readonly type: 'down' }
  /** The node ended during the call. */
  | { readonly type: 'ended' };

/** No fault of a link touches these calls. */
export type CallModule = (call: ModuleCall) => Promise<ModuleReply>;
