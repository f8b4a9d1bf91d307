/** The points at which a system records evidence beside the history, and brings its own checkers. */

import type { Property } from '../../base/properties.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import type { Task } from '../../base/task.ts';
import type { Checker } from '../../checker/checker.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { DecodeWire } from '../messages/wire-tap/wire-tap.ts';
import type { Plan } from '../plan/plan.ts';
import type { Evidence, SessionRecord } from './evidence.ts';
import type { DurableFiles } from './machines.ts';
import type { ClientObserver, ServerFiles, World } from './world.ts';

/** A source of evidence, with the checks that it brings. A system has at most one observer of each kind but `checks`. */
export type Observer = Source & Checks;

type Source =
  /** It records nothing. Its checks read the history, and the evidence of other observers. */
  | { readonly kind: 'checks' }
  /** Notes in the history which nodes claim to lead at the same time. The nodes must report their roles. */
  | { readonly kind: 'leaders' }
  /** `journal` starts a record of all requests and responses of the clients, for one run. */
  | { readonly kind: 'sessions'; journal(nowNs: () => number): SessionJournal }
  /** Decodes what passes between nodes, and between clients and nodes. */
  | { readonly kind: 'wires'; readonly decode: DecodeWire }
  /** For nodes that report no events: texts in their logs, each with the protocol step that it shows. Faults may start there. */
  | { readonly kind: 'logs'; readonly steps: Readonly<Record<string, string>> }
  /** `reader` is called once for each simulated run. */
  | { readonly kind: 'durable-states'; reader(): ReadDurableState }
  /** Adds evidence from the files that the nodes have at the end. */
  | {
      readonly kind: 'files';
      examine(evidence: Evidence, files: ReadonlyMap<number, ServerFiles>): Evidence;
    }
  /** `drillOf` returns the operator's procedure that ends a simulated plan, if the plan has one. */
  | { readonly kind: 'drill'; drillOf(plan: Plan): Drill | undefined }
  | EventReader;

/** Tells the harness what the events of the nodes mean. */
interface EventReader {
  readonly kind: 'events';
  /** Returns the other node that the event names, such as the leader of its node. A fault may target that node. */
  partnerIn(event: TracedEvent): number | undefined;
  /** Returns the time from which the system promises progress after the last heal, in nanoseconds. */
  stableSince(evidence: Evidence): number;
  /** Returns the likely causes for which these nodes do not serve, as the end of a sentence. */
  explainOutage(events: Evidence['events'], nodes: readonly number[]): string;
  /** Explains an outage if a time limit of the plan is too short for a correct system. */
  tooShortLimit(evidence: Evidence): string | undefined;
}

interface Checks {
  /** Checkers that look inside the system. Their findings come before the workload's, because they explain what clients saw. */
  readonly causes?: readonly Checker<Evidence>[];
  /** Further checkers. Their findings come after the workload's. */
  readonly checkers?: readonly Checker<Evidence>[];
  /** Situations that at least one of many runs should reach. */
  readonly goals?: readonly SystemGoal[];
  /** Counts what a run has shown, by name. The counts of many runs can be added. */
  measure?(evidence: Evidence, checks: readonly CheckResult[]): Measures | undefined;
}

type Measures = Readonly<Record<string, number>>;

/** Called for each event of a node, with the files that a power loss at this moment would leave. The result is kept with the event. */
type ReadDurableState = (event: TracedEvent, files: () => DurableFiles) => unknown;

/** A goal that at least one run of a portfolio should reach. */
export interface SystemGoal {
  readonly name: string;
  /** How often a run reached it; undefined if no run of such a cluster can reach it. */
  countIn(evidence: Evidence): number | undefined;
}

export interface SessionJournal {
  readonly records: readonly SessionRecord[];
  /** The options for one run of a client. */
  observer(client: string): ClientObserver;
}

/** An operator's procedure that breaks the promises to clients by design. So it comes after all evidence was collected. */
export interface Drill {
  readonly name: string;
  /** What a problem breaks. Default: `Recovery from disk broken`. */
  readonly property?: Property;
  /** Returns a problem, which is a violation. */
  run(world: World): Task<string | undefined>;
}

interface Observed {
  readonly observers: readonly Observer[];
}

export function observerOf<Kind extends Observer['kind']>(
  { observers }: Observed,
  kind: Kind,
): Extract<Observer, { kind: Kind }> | undefined {
  return observers.find((one): one is Extract<Observer, { kind: Kind }> => one.kind === kind);
}

/** For a variant of a system that replaces or lacks some observers. */
export const observersExcept = (
  { observers }: Observed,
  ...kinds: Observer['kind'][]
): Observer[] => observers.filter(({ kind }) => !kinds.includes(kind));

export const systemCauses = ({ observers }: Observed): readonly Checker<Evidence>[] =>
  observers.flatMap(({ causes = [] }) => causes);

export const systemCheckers = ({ observers }: Observed): readonly Checker<Evidence>[] =>
  observers.flatMap(({ checkers = [] }) => checkers);

export const systemGoals = ({ observers }: Observed): readonly SystemGoal[] =>
  observers.flatMap(({ goals = [] }) => goals);

/** Returns undefined if no observer has measured anything. */
export function systemMeasures(
  { observers }: Observed,
  evidence: Evidence,
  checks: readonly CheckResult[],
): Measures | undefined {
  const parts = observers
    .map((observer) => observer.measure?.(evidence, checks))
    .filter((part) => part !== undefined);
  return parts.length === 0 ? undefined : Object.assign({}, ...parts);
}
