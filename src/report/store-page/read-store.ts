/**
 * Lists the runs of a store: every directory with a result, or with the plan of a run that did not finish.
 * Results of single runs, of portfolios and of `tolerance` differ; only what they share is read here.
 */
import { readdirSync, readFileSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { type Verdict, verdicts } from '../../checker/verdict.ts';
import { RESULT_FORMAT } from '../../harness/interfaces/result.ts';
import { partsOfRun } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { parseStored } from '../../harness/support/stored-format.ts';

export interface StoreEntry {
  /** Below the store, with `/`. */
  readonly path: string;
  /** The portfolio or comparison that this run is a part of. */
  readonly partOf: string | undefined;
  readonly name: string;
  /** Undefined: the run was stopped before its end. */
  readonly verdict: Verdict | undefined;
  readonly sentence: string;
  /** For a single run with a harness error: its first reason. */
  readonly cause?: string;
  /** Entries of the zoo in its sources. Its findings may come from these bugs. */
  readonly plantedBugs: readonly string[];
  /** These four have several values for a portfolio, and none where the result does not say. */
  readonly worlds: readonly string[];
  readonly systems: readonly string[];
  readonly workloads: readonly string[];
  /** For a single run: the kinds of faults that it injected, which may be fewer than it planned. */
  readonly faults: readonly string[];
  readonly nodes: number | undefined;
  readonly seed: string;
  /** ISO. */
  readonly date: string;
  readonly durationMs: number | undefined;
  /** For a job: the number of its runs. */
  readonly runs?: number;
  /** For a shrunk run: the path of the original run, or of the job that shrank one of its runs. */
  readonly original?: string | undefined;
  readonly planHash?: string;
  /** For a result of `umpire shrink`: the hash of the original plan. */
  readonly shrunkFrom?: string;
  /** A single run, which can be compared with another. */
  readonly isRun: boolean;
  readonly hasReport: boolean;
}

/**
 * The largest depth of directories that are searched. The runs of a portfolio are two levels below its
 * directory.
 */
const MAX_DEPTH = 6;

type Result = Readonly<Record<string, unknown>>;

/** Reads a result again only if its file has changed: a store may hold thousands. */
export class Store {
  readonly #root: string;
  readonly #results = new Map<string, { readonly version: string; readonly facts: ResultFacts }>();

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns the runs, the newest first. A store whose directory is missing has none. */
  read(): StoreEntry[] {
    if (statSync(this.#root, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
    const entries: StoreEntry[] = [];
    this.#visit('', undefined, 0, entries);
    entries.sort((a, b) => (a.date === b.date ? order(a, b) : a.date < b.date ? 1 : -1));
    return entries.map((entry) => ({ ...entry, original: originalOf(entry, entries) }));
  }

  #visit(path: string, partOf: string | undefined, depth: number, entries: StoreEntry[]): void {
    const directory = join(this.#root, path);
    const items = readdirSync(directory, { withFileTypes: true });
    const names = new Set(items.map(({ name }) => name));
    const isEntry = path !== '' && (names.has('result.json') || names.has('plan.json'));
    if (isEntry) entries.push(this.#entry(path, partOf, names));
    if (depth === MAX_DEPTH) return;
    for (const item of items) {
      // Links are skipped, because `latest` points to a run that is listed already.
      if (!item.isDirectory() || (isEntry && partsOfRun.has(item.name))) continue;
      const below = path === '' ? item.name : `${path}/${item.name}`;
      this.#visit(below, partOf ?? (isEntry ? path : undefined), depth + 1, entries);
    }
  }

  #entry(path: string, partOf: string | undefined, names: ReadonlySet<string>): StoreEntry {
    const file = join(this.#root, path, names.has('result.json') ? 'result.json' : 'plan.json');
    const facts = this.#facts(file, statSync(file));
    return {
      ...facts,
      ...{ path, partOf, name: facts.name || path },
      isRun: names.has('history.ndjson') && facts.verdict !== undefined,
      hasReport: names.has('report.html'),
    };
  }

  #facts(file: string, { mtime, size }: Stats): ResultFacts {
    const version = `${mtime.getTime()} ${size}`;
    const known = this.#results.get(file);
    if (known?.version === version) return known.facts;
    const facts = file.endsWith('result.json') ? readFacts(file, mtime) : unfinished(mtime);
    this.#results.set(file, { version, facts });
    return facts;
  }
}

function order(a: StoreEntry, b: StoreEntry): number {
  return a.path < b.path ? -1 : 1;
}

/**
 * A run or job that shrinks its own failures stores them in its `shrunk` folder. `umpire shrink` stores its result separately, so
 * its original is the last earlier failure of the same plan. `all` has the newest entry first.
 */
function originalOf(entry: StoreEntry, all: readonly StoreEntry[]): string | undefined {
  const { path, partOf, shrunkFrom, date, isRun } = entry;
  if (!isRun) return undefined;
  if (partOf !== undefined && `${path}/`.startsWith(`${partOf}/shrunk/`)) return partOf;
  if (shrunkFrom === undefined) return undefined;
  const failures = all.filter((other) => other.isRun && other.verdict === 'violation');
  return failures.find((other) => other.planHash === shrunkFrom && other.date < date)?.path;
}

/** The facts that `result.json` has. */
type ResultFacts = Omit<StoreEntry, 'path' | 'partOf' | 'isRun' | 'hasReport'>;

function factsOf(result: Result): ResultFacts {
  const runs = Array.isArray(result.runs) ? (result.runs as readonly Result[]) : [];
  const all = (key: string): string[] => [
    ...new Set([result, ...runs].flatMap((one) => one[key] ?? []).map(String)),
  ];
  const isBrokenRun = result.verdict === 'harness-error' && result.planHash !== undefined;
  const [cause] = isBrokenRun && Array.isArray(result.reasons) ? result.reasons : [];
  const injected = Array.isArray(result.faults)
    ? [...new Set(result.faults.map((fault: Result) => text(fault.kind)))]
    : undefined;
  return {
    name: text(result.name),
    verdict: verdictOf(result.verdict),
    sentence: text(result.sentence),
    ...(typeof cause === 'string' && { cause }),
    plantedBugs: Array.isArray(result.plantedBugs) ? result.plantedBugs.map(String) : [],
    worlds: all('world'),
    systems: all('system'),
    workloads: all('workload'),
    faults: injected ?? all('nemesis').filter((name) => name !== 'none'),
    ...(runs.length > 0 && { runs: runs.length }),
    ...(typeof result.planHash === 'string' && { planHash: result.planHash }),
    ...(typeof result.shrunkFrom === 'string' && { shrunkFrom: result.shrunkFrom }),
    nodes: typeof result.nodes === 'number' ? result.nodes : undefined,
    seed: text(result.seed),
    date: text(result.date),
    durationMs: typeof result.durationMs === 'number' ? result.durationMs : undefined,
  };
}

function unfinished(modified: Date): ResultFacts {
  return {
    ...{
      name: '',
      verdict: undefined,
      sentence: 'The run is still in progress, or it was stopped before it had a result.',
    },
    ...{ plantedBugs: [], worlds: [], systems: [], workloads: [], faults: [] },
    ...{ nodes: undefined, seed: '', date: modified.toISOString(), durationMs: undefined },
  };
}

/** A result that is damaged or too new is listed with that reason, and never with its verdict. */
function readFacts(file: string, modified: Date): ResultFacts {
  try {
    return factsOf(parseStored(readFileSync(file), 'result.json', RESULT_FORMAT));
  } catch (error) {
    const isNewer = error instanceof HarnessError && error.code === 'unknown-version';
    return {
      ...unfinished(modified),
      verdict: isNewer ? 'unknown' : undefined,
      sentence: messageOf(error),
    };
  }
}

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

function verdictOf(value: unknown): Verdict | undefined {
  return verdicts.find((verdict) => verdict === value);
}
