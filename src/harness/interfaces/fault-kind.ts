/** Defines a kind of fault as data that the nemesis carries out, verifies and heals. */
import type { Prng } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { ClusterSpec, FaultTarget, PlanFault, PlanPhase } from '../plan/plan.ts';
import type { FaultEnd } from '../plan/plan-fault.ts';
import type { Expectation, HeldInjection } from './primitives.ts';
import type { Abilities, Injection, World } from './world.ts';

export type { Expectation, HeldInjection };

/** A kind of fault. The nemesis injects its effect, verifies it, and heals it. `phase-table.ts` says when it is generated. */
export interface FaultKind {
  /** `--nemesis` and scripts choose it by this name. */
  readonly name: string;
  /** One sentence for `list`. */
  readonly title: string;
  /** `--nemesis` selects all kinds of a family by this name. */
  readonly family: Family;
  /** Two generated faults of one lane never overlap. The default depends on the family: see `laneOf`. */
  readonly lane?: 'network' | 'process' | 'client' | 'disk' | 'connection';
  /** The name of the service that it acts on, or whose links. */
  readonly service?: string;
  /** The name of the background process on whose nodes it acts. */
  readonly process?: string;
  /** Default: `always` for a system's own fault. `phase-table.ts` lists the built-in ones. */
  readonly occasion?: Occasion;
  /** Present if a default run has a series of it, whose time comes on top of the time limit. Kinds with the same series share a phase. */
  readonly series?: Series;
  readonly tags?: readonly FaultTag[];
  /** The primitives that it injects, and its other conditions. It is left out or refused where one is not met. */
  readonly needs: readonly (Injection['action'] | Condition)[];
  /** The rules for the parameters that a script gives. A system's own fault without them takes any parameter. */
  readonly params?: Readonly<Record<string, ParamRule>>;
  /** The longest useful duration. */
  readonly maxHoldMs: number;
  /** Generates the target and the parameters that a plan stores. */
  draw(
    prng: Prng,
    context: DrawContext,
  ): { readonly target: FaultTarget; readonly params: FaultParams };
  /**
   * Returns the further parameters with which it takes one chosen node away and leaves the others connected, or undefined if it
   * cannot do that in a cluster of this size.
   */
  isolating?(nodes: number): FaultParams | undefined;
  /** True if it must not overlap with a generated fault of another lane. `end` is given if that fault is active already. */
  disturbs?(other: FaultKind, end?: FaultEnd): boolean;
  /** Gets the nodes that the target has chosen, and returns those on which the fault acts. */
  aim?(chosen: Aim, world: World, params: FaultParams): Task<Aim>;
  /** Returns the injections, and what probes must see while they hold. */
  effect(context: FaultContext): FaultEffect;
}

/**
 * The runs in which a fault is generated although nobody has named it.
 *
 * - `always`: for every system.
 * - `test-files`: only for the system of a test file.
 * - `phases`: the same, but only in the later phases of the default run. A short run has none.
 * - `on-request`: in none.
 * - `by-name`: in none, and the name of its service or process does not select it either.
 */
export type Occasion = 'always' | 'test-files' | 'phases' | 'on-request' | 'by-name';

/** The same faults, one after the other. */
export interface Series {
  readonly turns: number;
  readonly holdMs: readonly [least: number, most: number];
  readonly load: PlanPhase['load'];
  /** Its faults can leave a node stuck, which ends the run. So only the long outage comes after it. */
  readonly isLasting?: true;
}

export type Family =
  | 'none'
  | 'partition'
  | 'latency'
  | 'process'
  | 'clock'
  | 'disk'
  | 'client'
  | 'own'
  | 'links'
  | 'connection'
  | 'shutdown'
  | 'members';

/**
 * How the system notices a fault. A fault has at most one of these tags, and the phases choose its lengths and moments by it.
 *
 * - `breaks`: it acts on single messages.
 * - `silences`: it gives no sign, so only a timeout notices it.
 * - `delays`: it lasts until a caller gives up.
 * - `refuses`: a server responds with errors.
 * - `stops`: a process exits.
 */
const MANNERS = ['breaks', 'silences', 'delays', 'refuses', 'stops'] as const;
export type Manner = (typeof MANNERS)[number];

/** Reports show a fault under such a tag instead of its family, because it tests something else than the rest of the family. */
const SUBFAMILIES = ['crash', 'pause', 'damage'] as const;

/** Plans and checkers ask for the tags of a fault, and not for its name. */
export type FaultTag =
  | Manner
  | (typeof SUBFAMILIES)[number]
  /** It takes the leadership from its victim. The leaders of a system with such a fault do not depend on their peers. */
  | 'deposes'
  /** It cuts all links between its nodes and the others, in both directions. */
  | 'two-sided'
  /** It chooses its victims itself, so a script cannot give it a target. */
  | 'own-target'
  /** Its steps may take any time, so the clock of the plan stops while it is injected and while it is healed. */
  | 'slow-steps'
  /** It waits until the system serves. */
  | 'alone'
  /** A default run leaves it out while its service has no files, because it would erase what the service keeps in memory. */
  | 'needs-files';

export type Condition =
  | { readonly of: 'nodes'; readonly least: number }
  /** It leaves no group of nodes whole, so it counts and cuts only the nodes that take faults. */
  | { readonly of: 'exposed-nodes'; readonly least: number }
  | { readonly of: 'odd-nodes' }
  /** It targets a leader or a follower. */
  | { readonly of: 'roles' }
  /** Only a timeout of the caller ends it, so the workload has to state one. */
  | { readonly of: 'call-limit' }
  /** The cluster gets this parameter, with the value 1. */
  | { readonly of: 'setting'; readonly name: string }
  /** Its steps are async functions, which dial the nodes. */
  | { readonly of: 'addresses' }
  /** Its steps use the operator of a simulation. */
  | { readonly of: 'operator' }
  | { readonly of: 'world'; whyNot(world: Abilities): string | undefined }
  /** `whyNot` returns a reason if its links have carried nothing so far, or its service is unfit for it. A plan with phases then leaves the fault out. */
  | { readonly of: 'traffic'; whyNot(world: World): Task<string | undefined> };

export interface ParamRule {
  /** Present for a parameter that is never generated. */
  readonly default?: FaultParams[string];
  /** The limits of a whole number. */
  readonly least?: number;
  readonly most?: number;
  readonly oneOf?: readonly string[];
}

export const hasTag = (kind: FaultKind | undefined, tag: FaultTag): boolean =>
  kind?.tags?.includes(tag) === true;

export const mannerOf = (kind: FaultKind | undefined): Manner | undefined =>
  MANNERS.find((manner) => hasTag(kind, manner));

export const subfamilyOf = (kind: FaultKind | undefined): string | undefined =>
  SUBFAMILIES.find((tag) => hasTag(kind, tag));

export function conditionOf<Of extends Condition['of']>(
  kind: FaultKind | undefined,
  of: Of,
): Extract<Condition, { of: Of }> | undefined {
  return kind?.needs.find(
    (need): need is Extract<Condition, { of: Of }> => typeof need === 'object' && need.of === of,
  );
}

export const hasCondition = (kind: FaultKind | undefined, of: Condition['of']): boolean =>
  conditionOf(kind, of) !== undefined;

export const actionsOf = (kind: FaultKind | undefined): readonly Injection['action'][] =>
  kind?.needs.filter((need) => typeof need === 'string') ?? [];

export const minNodesOf = (kind: FaultKind | undefined): number =>
  (conditionOf(kind, 'nodes') ?? conditionOf(kind, 'exposed-nodes'))?.least ?? 1;

/** True if a script or a phase may give this parameter, which `draw` leaves out. */
export const hasOptionalParam = (kind: FaultKind, name: string): boolean =>
  kind.params?.[name]?.default !== undefined;

export type FaultParams = PlanFault['params'];

/** Links and disks without a fault are faster than any delay that a fault causes. */
export const MIN_DELAY_MS = 80;

/** The facts that are known when a fault is drawn for a plan. */
export interface DrawContext {
  readonly nodes: number;
  readonly sessionTimeoutMs: number;
}

export interface Scene {
  /** The ids of clients for a fault of clients, and otherwise of nodes. */
  readonly victims: readonly number[];
  /** The victims and the nodes from which a fault may separate them, ascending. */
  readonly nodes: readonly number[];
  /** The nodes that take faults. Default: all. */
  readonly exposed?: readonly number[] | undefined;
}

/** The groups that a victim led, and all nodes that led one of them at that time. */
export interface Led {
  readonly groups: readonly string[];
  readonly leaders: readonly number[];
}

export interface Aim extends Scene {
  /** Present if the fault targets a leader, and has found one. */
  readonly led?: Led;
  /** Present if these victims are not what the fault needs. It is injected, but does not count. */
  readonly whyMissed?: string | undefined;
}

export interface FaultContext extends Scene {
  readonly params: FaultParams;
  /** The stream `fault/<id>`. */
  readonly prng: Prng;
}

/** What the steps of a fault can act on. */
export interface FaultSite {
  readonly world: World;
  readonly cluster: ClusterSpec;
  /** Records in the history that the system has answered a step wrongly. Its checkers judge that. */
  complain(text: string): void;
  /** Starts a task beside the steps. If it fails, the run proves nothing. */
  spawn(task: Task): void;
  /** Kills a node. If it is still down after the fault's heal, the nemesis starts it. */
  stopNode(node: number): Task;
  /** Starts a node that this fault has stopped. `variant`: see `NodeStart`. */
  startNode(node: number, variant?: string): Task;
}

/** A fault as tasks, for effects that no primitive of a world has. A step that fails throws. */
export interface FaultSteps {
  /** Runs before `start`, outside its time limit. It gets the victims that should serve first. */
  prepare?(nodes: readonly number[]): Task;
  start(): Task;
  /** Absent if there is nothing to undo. Also called after a start that failed. */
  heal?(): Task;
  /** Is the fault in effect? It is asked until true after `start`, and until false after `heal`. It throws if it cannot tell. */
  verify(): Task<boolean>;
  /** For the report: the fact that `verify` has shown. The steps may change it. */
  evidence: string;
  /** The steps set it if there was nothing to act on, as `evidence` explains. The fault then does not count. */
  isMissed?: boolean;
  /** For each step; default: 30,000. */
  timeoutMs?: number;
}

export interface FaultEffect {
  /** Started after the injections, and healed before they are undone. */
  readonly steps?: (site: FaultSite) => FaultSteps;
  /** The servers that the report names: the victims, unless the kind chooses others. Empty for faults of clients. */
  readonly nodes: readonly number[];
  readonly injections: readonly HeldInjection[];
  readonly expectations: readonly Expectation[];
  /** How long the probes may need to see it. Default: 4,000. */
  readonly verifyMs?: number;
  /** Waits after the heal until a service is back. If that takes too long, the service is only late, and the verdict is `unknown`. */
  readonly recover?: (world: World) => Task;
  /** Asked repeatedly after the verification. The fault counts as held, and can be healed, only when it returns true. */
  isDecided?(history: readonly HistoryEntry[], verifiedNs: number, nowNs: number): boolean;
  /**
   * Replaces the injections periodically. `turn` returns those of the given period; period 0 has
   * `injections`.
   */
  readonly strobe?: {
    readonly everyMs: number;
    readonly turn: (turn: number) => readonly HeldInjection[];
  };
}
