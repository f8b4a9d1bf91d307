/** Defines a kind of fault as data that the nemesis carries out, verifies and heals. */
import type { Prng } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { ClusterSpec, FaultTarget, PlanFault } from '../plan/plan.ts';
import type { Expectation, HeldInjection } from './primitives.ts';
import type { Abilities, Injection, World } from './world.ts';

export type { Expectation, HeldInjection };

/** A kind of fault. The nemesis injects its effect, verifies it, and heals it. All that it inherits is optional. */
export interface FaultKind extends FaultNeeds, FaultDrawing, FaultReach, FaultScripting {
  /** `--nemesis` and scripts choose it by this name. */
  readonly name: string;
  /** `--nemesis` selects all kinds of a family by this name. */
  readonly family:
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
  /** One sentence for `list`. */
  readonly title: string;
  /** The primitives that it injects. It is refused in a world that lacks one. */
  readonly needs: readonly Injection['action'][];
  /** It is left out in smaller clusters. */
  readonly minNodes: number;
  /** Longest useful duration, in milliseconds. */
  readonly maxHoldMs: number;
  /** Draws the parameters that a plan stores. */
  draw(
    prng: Prng,
    context: DrawContext,
  ): { readonly target: FaultTarget; readonly params: FaultParams };
  /** Returns the injections, and what probes must see while they hold. */
  effect(context: FaultContext): FaultEffect;
}

/** What the fault needs from the world and the cluster, beside its primitives. */
export interface FaultNeeds {
  /** The member of a world that its steps use. Async functions can run only in a world with `addresses`. */
  readonly uses?: 'addresses' | 'operator';
  /** For a kind with steps: why they cannot run in this world. Otherwise use `needs` and `uses`. */
  whyNot?(world: Abilities): string | undefined;
  /** Returns a reason if its links have carried nothing so far. A plan with phases then leaves it out. */
  whyNoTraffic?(world: World): Task<string | undefined>;
  /** The parameters that the cluster needs for it. */
  readonly settings?: Readonly<Record<string, number>>;
  /** It is left out in clusters of an even size. */
  readonly needsOddNodes?: true;
  /** Its author has aimed it at a leader or a follower. */
  readonly needsRoles?: true;
}

/** How the fault is drawn into plans. */
export interface FaultDrawing {
  /** Reports show the kind under this family, because it tests something else than the rest of `family`. */
  readonly subfamily?: 'crash' | 'pause' | 'damage';
  /** Two drawn faults of one lane never overlap. Default: by the family, for `own` that of processes. */
  readonly lane?: 'network' | 'process' | 'client' | 'disk' | 'connection';
  /** Where it is drawn, it waits until the system serves, and overlaps with no other fault. */
  readonly isAlone?: boolean;
  /** It is drawn only if it is asked for. Without this mark it is one of the default faults. */
  readonly isSpecial?: true;
  /** It is a default fault of test files only. A fault or a service of the file may take its name. */
  readonly isOfTestFiles?: true;
  /** The quick look of a short run leaves it out, unless it is asked for. */
  readonly needsPhase?: true;
  /** Only a timeout of the caller ends it. So it is drawn only if the workload states one, or if it is named. */
  readonly needsCallLimit?: true;
  /**
   * A phase chooses its lengths and moments by this. `breaks` acts on single messages. `silences` gives no sign, so only a timeout
   * notices it. `delays` lasts until a caller gives up. `refuses` makes a server answer with errors. `stops` ends a process.
   */
  readonly manner?: 'breaks' | 'silences' | 'delays' | 'refuses' | 'stops';
  /** The ensemble in which the fault does most, if not three servers. */
  readonly bestNodes?: number;
  /** The plan's time stands still while it is injected, and while it is healed. */
  readonly stopsClock?: true;
}

/** Whom the fault strikes. Plans and checkers ask this, and not its name. */
export interface FaultReach {
  /** The name of the service that it acts on, or whose links. */
  readonly service?: string;
  /** It chooses its victims itself, so a script cannot give it a target. */
  readonly hasOwnTarget?: true;
  /** It leaves no group of nodes whole. So it cuts only links between nodes that take faults. */
  readonly splitsAll?: true;
  /** It cuts all links between its nodes and the others, both ways. */
  readonly isTwoSided?: true;
  /** It can take one chosen node away from the others, and leave them connected. It gets these `params` for that. */
  readonly isolates?: { readonly needsOddNodes?: true; readonly params?: FaultParams };
  /** It takes the leadership from its victim. Leaders of a system with such a kind do not depend on their peers. */
  readonly deposes?: true;
}

/** The parameters that a script may give. */
export interface FaultScripting {
  /** Parameters that are never drawn and that a script may give, with their defaults. */
  readonly optional?: FaultParams;
  /** The values that a script may give to parameters. */
  readonly allowed?: Readonly<
    Record<string, { readonly least: number; readonly most: number } | readonly string[]>
  >;
}

export type FaultParams = PlanFault['params'];

/** Links and disks without a fault are faster than any delay that a fault causes. */
export const MIN_DELAY_MS = 80;

/** The facts that are known when a fault is drawn for a plan. */
export interface DrawContext {
  readonly nodes: number;
  readonly sessionTimeoutMs: number;
}

export interface FaultContext {
  /** Ids of clients for the faults of clients, else sids. */
  readonly victims: readonly number[];
  /** All sids, ascending. */
  readonly nodes: readonly number[];
  /** The nodes that take faults. Default: all. */
  readonly exposed?: readonly number[];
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
  /** `heal` starts a service. If `verify` stays true afterwards, the service is only late, and the verdict is `unknown`. */
  readonly restartsService?: true;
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
