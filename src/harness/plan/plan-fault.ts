/** A fault of a plan: what it acts on, when it starts, and when it ends. */

export const picks = [
  'leader',
  'follower',
  'any',
  'all',
  'client',
  'clients',
  'reporter',
  'partner',
  'primary',
] as const;

/**
 * A target: nodes, or a rule that is resolved when the fault is applied. `client` is any one client, `clients` all of them.
 * `reporter` is the node whose event triggered the fault, or any one node if time did. `partner` is the node that the events of
 * the reporter named last, such as its leader. `primary` is a leader, or the first node where all are equal: a setup usually
 * makes that one lead.
 */
export type FaultTarget =
  { readonly nodes: readonly number[] } | { readonly pick: (typeof picks)[number] };

export interface PlanFault {
  readonly id: string;
  readonly kind: string;
  readonly target: FaultTarget;
  readonly params: Readonly<Record<string, number | string | boolean>>;
  readonly start: FaultStart;
  /** The final phase heals a fault that has not ended by then. */
  readonly end: FaultEnd;
  /** The time of the plan stands still while it is being applied, and while it is being healed. */
  readonly stopsClock?: boolean;
}

export type FaultStart = AnyStart &
  (
    | { readonly on: 'time' }
    /** `atMs` counts from the moment at which a client begins the operation with this id, if the plan has it. */
    | { readonly on: 'operation'; readonly operation: string }
    | EventStart
    | WriteStart
    /** The faults of a script begin and end strictly in the order of their times, and may overlap within a lane. */
    | { readonly on: 'script' }
  );

interface AnyStart {
  /** Milliseconds after the start of the workload phase. The waits for the system do not count. */
  readonly atMs: number;
  /** It begins only when all earlier faults are healed and the system serves again, which may take so long. */
  readonly servingWithinMs?: number;
  /** The id of a fault whose time it gets, if that one is left out because its links have carried nothing. */
  readonly insteadOf?: string;
}

/** The nth `act` of any node, or of one. Events count from `atMs` on, while no other fault keeps this one waiting. */
export interface Trigger {
  readonly act: string;
  readonly node?: number;
  readonly nth: number;
  /** The fault begins at the latest so long after `atMs`. */
  readonly withinMs?: number;
  /** The fault begins so long after the event. Default: 0. */
  readonly afterMs?: number;
}

export interface EventStart {
  readonly on: 'event';
  readonly when: Trigger;
  /** As for the start on an operation. */
  readonly operation?: string;
  /** Names the event, in a branch. The fault waits for no other, and the workload goes on until it is healed. */
  readonly branch?: string;
}

/** A service has carried out a node's write. The fault is left out if none comes in time. */
export interface WriteStart {
  readonly on: 'write';
  /** All such starts of a plan share this time. */
  readonly withinMs: number;
  /** The kind of write, after the name of the service. Default: a rare kind. */
  readonly write?: string;
}

export type FaultEnd =
  | (Hold & { readonly on: 'time' })
  /**
   * If the other nodes get no write through after `afterMs`, the victim may hold a lease. The fault is then held until they do. All
   * faults of a run together wait for at most `withinMs`.
   */
  | (Hold & { readonly on: 'takeover'; readonly withinMs: number })
  /** It is held until another node leads, for at most `withinMs`, or for `leaderlessMs` if no node led. `afterMs` counts from then on. */
  | {
      readonly on: 'failover';
      readonly afterMs: number;
      readonly withinMs: number;
      readonly leaderlessMs: number;
    }
  /** The script heals it, so long after its `atMs`. */
  | { readonly on: 'script'; readonly afterMs: number }
  | { readonly on: 'final' };

interface Hold {
  /** Counted from the injection. */
  readonly afterMs: number;
  /** The heal waits a moment for an open call, which then meets the bytes that were held back. */
  readonly endsInCall?: boolean;
}

/** The `act` of a trigger that waits until a client's write has succeeded on a node. */
export const ACKNOWLEDGED = 'acknowledged';

/** The planned length of a fault, without its waits for the system. */
export const lengthOf = ({ end }: PlanFault): number => (end.on === 'final' ? 0 : end.afterMs);

/** The id of the operation from whose beginning the time of a fault counts. */
export const operationOf = ({ start }: PlanFault): string | undefined =>
  'operation' in start ? start.operation : undefined;

export const branchOf = ({ start }: PlanFault): string | undefined =>
  start.on === 'event' ? start.branch : undefined;

export const startingAt = (fault: PlanFault, atMs: number): PlanFault => ({
  ...fault,
  start: { ...fault.start, atMs },
});

export const lasting = (fault: PlanFault, afterMs: number): PlanFault =>
  fault.end.on === 'final' ? fault : { ...fault, end: { ...fault.end, afterMs } };
