/** The steps of a fixed script of faults. */

/** A node by its id, several nodes, or a rule that is resolved when the fault begins. */
export type ScriptTarget = number | readonly number[] | 'leader' | 'follower' | 'any' | 'all';

/**
 * One fault of a script. It begins when the step before it is healed. A timed step, which has `atMs`, `when` or `withOperation`,
 * does not depend on the steps before it. The outer steps of a script are all timed, or none is.
 */
export interface ScriptStep<Fault extends string = string> {
  /** The name of a built-in fault, or of one in `faults` of the system. */
  readonly fault: Fault;
  /**
   * Default: drawn, as without a script. With `when`, `reporter` is the node that took the protocol step, and `partner` is the
   * node that its events named last.
   */
  readonly target?: ScriptTarget | 'reporter' | 'partner';
  /** They replace drawn parameters, such as `delayMs` of `slow-links`. */
  readonly params?: Readonly<Record<string, number | string | boolean>>;
  /** The pause before it begins. Default: 1000, and 0 within `during`. */
  readonly afterMs?: number;
  /** It begins so long after the start of the workload. Like a drawn fault, it waits while another one of its lane holds. */
  readonly atMs?: number;
  /**
   * From `atMs` on, it waits until a node, or this `node`, takes the protocol step `act` for the `nth` time (default: 1). After
   * `withinMs` it begins without that step.
   */
  readonly when?: {
    readonly act: string;
    readonly node?: number;
    readonly nth?: number;
    readonly withinMs?: number;
    /** It begins so long after that step. Default: 0. */
    readonly afterMs?: number;
  };
  /** The id of an operation of the plan. `atMs` then counts from the moment at which a client begins it. */
  readonly withOperation?: string;
  /**
   * The time from its verification to its heal, and for a timed step from its begin. Default: until the steps of `during` end, or
   * else 2000.
   */
  readonly forMs?: number;
  /** Steps that begin one after the other while this fault holds. The last may outlast it. */
  readonly during?: readonly ScriptStep<Fault>[];
  /** With false it begins even if the system does not serve again yet. A timed step waits only with true. Steps of `during` never wait. */
  readonly awaitsService?: boolean;
}
