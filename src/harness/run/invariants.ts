/** Runs the queries of a workload's invariants: once before the first operation, regularly under load, and until the system has settled. */

import { counted } from '../../base/counted.ts';
import { all, sleep, type Task, until } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { duplicatesIn, violationsIn } from '../../checker/findings.ts';
import { pairLeniently } from '../../checker/pairing.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Appearance, Invariant, Observation, QueryResult } from '../interfaces/invariant.ts';
import type { QueryAnswer, RunningService } from '../interfaces/used-services.ts';
import { headlineOf } from '../judge/finding-text.ts';
import { checkInvariant, columnTextOf, describeRows } from '../judge/invariants.ts';
import { mayStoreData } from '../support/service-files.ts';
import { Patience } from './catch-up.ts';
import type { Run } from './run.ts';
import { cannotBegin } from './start-phase.ts';
import { CERTAIN_MS, pauseAfterMs } from './trial-reads.ts';

const EVERY_MS = 500;
const FIRST_LOOK_MS = 5000;
const SAMPLE_ROWS = 10;
/** The time of their first appearance is kept for so many rows of a query. */
const FOLLOWED_ROWS = 1000;

type Query = NonNullable<RunningService['query']>;

/** The query of one invariant, and what it has returned so far. */
class Watch {
  readonly invariant: Invariant;
  /** The error of the last query, if it failed. */
  error: string | undefined;
  /** The run has recorded a violation, which no later result can undo. */
  isBroken = false;
  readonly #run: Run;
  readonly #query: Query;
  #looks = 0;
  /** The first columns of the rows from before the first operation. */
  #initial: ReadonlySet<string> | undefined;
  /** By the first column of each present row. */
  #appeared = new Map<string, Appearance>();
  #lastSinceIndex = 0;

  constructor(run: Run, invariant: Invariant, query: Query) {
    this.invariant = invariant;
    this.#run = run;
    this.#query = query;
  }

  /** Returns undefined if the query fails, as it does while a fault affects the database. */
  *look(): Task<Observation | undefined> {
    const { name, kind, sql } = this.invariant;
    const sinceIndex = this.#run.recorder.entries.length;
    const answer = yield* until<QueryAnswer>((done) => this.#query(sql, done));
    this.error = 'error' in answer ? messageOf(answer.error) : undefined;
    if ('error' in answer) return undefined;
    const { columns, rows } = answer.value;
    const sample = { columns, rows: rows.slice(0, SAMPLE_ROWS) };
    return {
      invariant: name,
      sinceIndex,
      count: rows.length,
      looks: ++this.#looks,
      ...(mayStoreData() && { sample }),
      ...(kind === 'exactly-once'
        ? this.#match(answer.value)
        : this.#follow(answer.value, sinceIndex)),
    };
  }

  /** An application may listen before it has created its tables. */
  *firstLook(): Task<Observation | undefined> {
    for (let waitedMs = 0; ; waitedMs += EVERY_MS) {
      const observation = yield* this.look();
      if (observation !== undefined || waitedMs >= FIRST_LOOK_MS) return observation;
      yield* sleep(this.#run.world, EVERY_MS);
    }
  }

  check(observation: Observation): CheckResult {
    const { recorder, world } = this.#run;
    const { operations } = pairLeniently(recorder.entries);
    // All values of one kind of operation may only be late, so the run waits for them before it calls that a mistake.
    const invariant = { ...this.invariant, namesOperations: true };
    return checkInvariant(invariant, operations, { value: observation, time: world.nowNs() });
  }

  /** Only values that operations have sent are recorded, because the other rows may come from a dump. */
  #match({ rows }: QueryResult): Pick<Observation, 'values' | 'initial' | 'foreign'> {
    const returned = rows.map(([first = '']) => first);
    this.#initial ??= new Set(returned);
    const initial = this.#initial;
    const sent = new Set<string | undefined>();
    for (const { type, f, value } of this.#run.recorder.entries)
      if (type === 'invoke' && this.invariant.concerns(f)) sent.add(columnTextOf(value));
    return {
      values: returned.filter((value) => sent.has(value) && !initial.has(value)),
      initial: [...initial].filter((value) => sent.has(value)),
      foreign: returned.filter((value) => !sent.has(value) && !initial.has(value)).length,
    };
  }

  #follow({ rows }: QueryResult, sinceIndex: number): Pick<Observation, 'appeared'> {
    const { recorder, world } = this.#run;
    const sinceLastLook = {
      from: this.#lastSinceIndex,
      to: recorder.entries.length,
      timeNs: world.nowNs(),
    };
    const before = this.#appeared;
    const keys = rows.slice(0, FOLLOWED_ROWS).map(([first = '']) => first);
    this.#appeared = new Map(keys.map((key) => [key, before.get(key) ?? sinceLastLook]));
    this.#lastSinceIndex = sinceIndex;
    const [appeared] = this.#appeared.values();
    return appeared === undefined ? {} : { appeared };
  }
}

export class Invariants {
  readonly #run: Run;
  readonly #watches: readonly Watch[];
  #isSettling = false;

  /** Call it when the services run. */
  constructor(run: Run) {
    this.#run = run;
    this.#watches = run.workload.checkers.flatMap(({ invariant }) =>
      invariant === undefined ? [] : [new Watch(run, invariant, queryFor(run, invariant))],
    );
  }

  /**
   * A query that fails before the first operation is a mistake in the test. So is one that is violated then, unless several nodes have
   * written while they started, which may have raced. Otherwise the watch begins.
   */
  *start(): Task {
    for (const watch of this.#watches) {
      const { name, kind } = watch.invariant;
      const subject = `the query of the invariant "${name}"`;
      const observation = yield* this.#run.waitFor(subject, watch.firstLook());
      if (observation === undefined)
        throw cannotBegin(this.#run, `${subject} fails: ${watch.error}`);
      const { count, sample } = observation;
      if (kind !== 'always-empty' || count === 0) continue;
      if (this.#run.writersAtStart.size > 1) {
        this.#recordViolation(watch, observation);
        continue;
      }
      const example = sample === undefined ? '' : `, such as ${describeRows(sample)[0]}`;
      throw cannotBegin(
        this.#run,
        `${subject} returns ${counted(count, 'row')} before the first operation${example}`,
      );
    }
    for (const watch of this.#watches) if (!watch.isBroken) this.#run.spawn(this.#watch(watch));
  }

  /** Call it after the last operation. It waits while the results get better, and records the last ones. */
  *settle(): Task {
    this.#isSettling = true;
    const watches = this.#watches.filter(({ isBroken }) => !isBroken);
    if (watches.length === 0) return;
    const run = this.#run;
    const patience = new Patience(run, Math.max(...watches.map((one) => one.invariant.withinMs)));
    let leastRows = Infinity;
    for (;;) {
      // One invariant may wait for the work that breaks another, so each round runs all queries.
      const observations = yield* all(watches.map((watch) => watch.look()));
      const violations: CheckResult[] = [];
      let rows = 0;
      for (const [index, watch] of watches.entries()) {
        const observation = observations[index];
        if (observation === undefined || watch.isBroken) continue;
        const result = watch.check(observation);
        if (result.verdict !== 'violation') continue;
        if (watch.invariant.kind === 'always-empty') this.#recordViolation(watch, observation);
        else violations.push(result);
        if (watch.invariant.kind === 'eventually-empty') rows += observation.count;
      }
      const isComplete = !observations.includes(undefined);
      const isBetter = isComplete && rows < leastRows;
      if (isBetter) leastRows = rows;
      if (patience.isOver(isComplete ? violations : undefined, isBetter)) {
        this.#recordLast(watches, observations);
        return;
      }
      yield* sleep(run.world, pauseAfterMs(patience.waitedMs));
    }
  }

  #recordLast(watches: readonly Watch[], observations: readonly (Observation | undefined)[]): void {
    for (const [index, { invariant, isBroken, error }] of watches.entries()) {
      const observation = observations[index];
      if (isBroken) continue;
      if (observation !== undefined) this.#run.note('invariant', observation);
      else this.#run.problem(`the query of the invariant "${invariant.name}" fails: ${error}`);
    }
  }

  /** A duplicate has to outlast one pause, because a system may show a row twice while it moves it. */
  *#watch(watch: Watch): Task {
    const { kind } = watch.invariant;
    let hadDuplicate = false;
    for (;;) {
      yield* sleep(this.#run.world, kind === 'exactly-once' ? CERTAIN_MS / 2 : EVERY_MS);
      if (this.#isSettling) return;
      const observation = yield* watch.look();
      if (observation === undefined || kind === 'eventually-empty') continue;
      const { count, values = [] } = observation;
      const hasDuplicate = new Set(values).size < values.length;
      if (kind === 'always-empty' ? count > 0 : hasDuplicate && hadDuplicate) {
        this.#recordViolation(watch, { ...observation, isEarly: true });
        return;
      }
      hadDuplicate = hasDuplicate;
    }
  }

  #recordViolation(watch: Watch, observation: Observation): void {
    const run = this.#run;
    const result = watch.check(observation);
    const [finding] = [...duplicatesIn([result]), ...violationsIn([result])];
    if (finding === undefined) return;
    watch.isBroken = true;
    run.note('invariant', observation);
    run.nemesis.decide(headlineOf(finding, run.word).sentence);
  }
}

function queryFor(run: Run, { name, database }: Invariant): Query {
  const queries = run.world.services?.queries() ?? new Map<string, Query>();
  const names = [...queries.keys()];
  const query = queries.get(database ?? (names.length === 1 ? (names[0] as string) : ''));
  if (query !== undefined) return query;
  const advice =
    names.length === 0
      ? 'the system has no PostgreSQL server. Add one to `uses`, or to its Compose file'
      : `set its \`database\` to ${names.join(' or ')}`;
  throw cannotBegin(run, `the invariant "${name}" cannot run: ${advice}`);
}
