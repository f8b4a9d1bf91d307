/** The verdicts of checkers and runs, and their order of severity. Only `pass` is green. */

/**
 * From the worst to the best. A verdict is worse if it may hide more. If the harness failed, none of its
 * records can be trusted. If a check is undecided, there may be a violation. If a check was not exercised, it
 * at least saw nothing wrong.
 */
export const verdicts = ['violation', 'harness-error', 'unknown', 'not-exercised', 'pass'] as const;

/** Verdict of a run. */
export type Verdict = (typeof verdicts)[number];
/** Verdict of a checker. A checker judges the harness's records, not the harness itself. */
export type CheckVerdict = Exclude<Verdict, 'harness-error'>;

export function isWorse(verdict: Verdict, than: Verdict): boolean {
  return verdicts.indexOf(verdict) < verdicts.indexOf(than);
}

/** The worst verdict; `pass` if there are none. */
export function mergeVerdicts<Some extends Verdict>(some: Iterable<Some>): Some | 'pass' {
  let worst: Some | 'pass' = 'pass';
  for (const verdict of some) if (isWorse(verdict, worst)) worst = verdict;
  return worst;
}

/**
 * The parts of a system that checkers look at, from the mechanism to its effects. A mistake in one layer shows in the
 * layers behind it too.
 *
 * - `disk`: the files of one server
 * - `protocol`: the steps that servers take, and the messages between them
 * - `replicas`: what servers have in common
 * - `contract`: the answers that one client gets
 * - `application`: what clients make of the answers, such as a lock
 * - `trial`: what a fault would have done that was only tried on a copy
 * - `progress`: the answers that do not come
 */
export const layers = [
  'disk',
  'protocol',
  'replicas',
  'contract',
  'application',
  'trial',
  'progress',
] as const;
export type Layer = (typeof layers)[number];

/**
 * One thing that a checker found. Code decides by its `kind`, its `nodes`, its times and its `entries`, and never by its texts. A system
 * may add fields of its own, by declaration merging.
 */
export interface Anomaly {
  /** Stable kebab-case id, e.g. `acknowledged-write-lost`. */
  readonly kind: string;
  /** Replaces the `property` of its checker. */
  readonly property?: string;
  /** One sentence in the system's words, with client, node and times where they exist. */
  readonly message: string;
  /** The pieces that add up to a long message. A headline ends after one of them. */
  readonly clauses?: readonly string[];
  /** If the message counts lost writes: its description of one such write. The headline takes the count from the `loss` of the check. */
  readonly example?: string;
  /** Indices of history entries that show it. */
  readonly entries: readonly number[];
  /** Nanoseconds of the first bad moment, where one exists. */
  readonly time?: number;
  /** Nanoseconds of an earlier step that led to it. It decides which finding is the cause of the others. */
  readonly causeTime?: number;
  /** The system has got over it, as over a crash by a restart. So findings about the data are shown first. */
  readonly isOvercome?: true;
  readonly nodes?: readonly number[];
  /** Details for a reader: lines of plain text, or a drawing. */
  readonly story?: readonly string[];
}

/** The acknowledged writes that a checker found lost. Its anomalies have only examples of them. */
export interface Loss {
  readonly lost: number;
  readonly acknowledged: number;
  /** Indices of the history entries that acknowledged them. There are more than `lost` if it is unknown which ones are lost. */
  readonly entries: readonly number[];
  /** Other replicas may still have some of them. */
  readonly isPartial?: boolean;
}

/** The verdict of one checker, with the anomalies that it found. */
export interface CheckResult {
  readonly checker: string;
  /** The promise that holds if the checker passes. */
  readonly promise?: string;
  /** The broken property in a few words, such as `Split brain`. A violation's sentence begins with it, and failures are grouped by it. */
  readonly property?: string;
  /** The property that its system gives the checker. `property` and the kind of an anomaly come before it. */
  readonly tests?: string;
  /** Default: `application`. */
  readonly layer?: Layer;
  readonly verdict: CheckVerdict;
  /** With the verdict `unknown`: the cause is a mistake in the test, so the run is a harness error. */
  readonly isMistake?: true;
  /** Number of items that the checker looked at. With 0 it never passes. */
  readonly looked: number;
  /** What `looked` counts, plural: `operations`, `log entries`. */
  readonly items: string;
  /** One sentence. */
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  readonly loss?: Loss;
  /** The number of anomalies by kind, if there are several kinds or if `anomalies` does not have them all. It has only the first ones of each kind. */
  readonly kinds?: Readonly<Record<string, number>>;
  /** Counted findings that are allowed (stale plain reads …). */
  readonly findings?: Readonly<Record<string, number>>;
  /** How many cases the checker did not hold against the system, by reason. */
  readonly excused?: Readonly<Record<string, number>>;
  /** The names of the evidence that the checker needs; see `Checker.needs`. */
  readonly needs?: readonly string[];
  readonly details?: unknown;
}

/** The number of anomalies of each kind that a checker found, including those that it did not keep. */
export function anomalyCounts({ kinds, anomalies }: CheckResult): Readonly<Record<string, number>> {
  if (kinds !== undefined) return kinds;
  const counts = new Map<string, number>();
  for (const { kind } of anomalies) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return Object.fromEntries(counts);
}

export const countAnomalies = (check: CheckResult): number =>
  Object.values(anomalyCounts(check)).reduce((sum, count) => sum + count, 0);
