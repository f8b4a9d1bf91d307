/** Runs the queries of a workload's invariants: once before the first operation, regularly under load, and until the system has settled. */

import { counted } from '../../base/counted.ts';
import { all, race, Signal, sleep, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { duplicatesIn, type Finding, violationsIn } from '../../checker/findings.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { countOf, type Observation } from '../interfaces/invariant.ts';
import { headlineOf } from '../judge/finding-text.ts';
import { describeRows } from '../judge/invariant-rows.ts';
import { Patience } from './catch-up.ts';
import type { ExistingData } from './fresh-ids.ts';
import { sourceOf } from './invariant-source.ts';
import { EVERY_MS, InvariantWatch } from './invariant-watch.ts';
import type { Run } from './run.ts';
import { cannotBegin } from './start-phase.ts';
import { CERTAIN_MS, pauseAfterMs } from './trial-reads.ts';

/** A query that must always be empty waits so long for a write, because the data is most likely wrong just after one. */
const WRITE_WITHIN_MS = 100;
/** It follows the first, the second or the third write in turn, so that it also sees the later steps of a request. */
const WRITES_IN_TURN = 3;

type Look = (watch: InvariantWatch) => Task<Observation | undefined>;

interface Seen {
  readonly watch: InvariantWatch;
  /** Undefined if the query has failed. */
  readonly observation: Observation | undefined;
  readonly violation: CheckResult | undefined;
}

/** Only the end of a run can show whether the rows that no operation has sent are the application's own. */
function* lookAtSentValues(watch: InvariantWatch): Task<Observation | undefined> {
  const observation = yield* watch.look();
  if (observation === undefined) return undefined;
  const { unsent: _, ...ofOperations } = observation;
  return ofOperations;
}

export class Invariants {
  readonly #run: Run;
  readonly #watches: readonly InvariantWatch[];
  /** The result at which each invariant has settled. */
  readonly #settled = new Map<InvariantWatch, Observation>();
  /** The end of the operations. */
  #quietNs: number | undefined;
  #isUnmet = false;
  /** The first violation that was certain before the end of the run. */
  finding: Finding | undefined;
  /** It fires at the next write of a node to a database. */
  #written = new Signal();

  /** Call it when the services run. */
  constructor(run: Run) {
    this.#run = run;
    this.#watches = run.workload.checkers.flatMap(({ invariant }) =>
      invariant === undefined ? [] : [new InvariantWatch(run, invariant, sourceOf(run, invariant))],
    );
  }

  get isViolated(): boolean {
    return this.#isUnmet || this.#watches.some(({ isBroken }) => isBroken);
  }

  /**
   * A query that fails before the first operation is a mistake in the test. So is one that is violated then, unless several nodes have
   * written while they started, which may have raced.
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
  }

  /** Runs the queries regularly, until the first call of `settle`. */
  watch(): void {
    this.#followWrites();
    for (const watch of this.#watches) if (!watch.isBroken) this.#run.spawn(this.#watch(watch));
  }

  #followWrites(): void {
    if (this.#watches.every(({ invariant }) => invariant.kind !== 'always-empty')) return;
    const { world } = this.#run;
    const queried = new Set(this.#watches.flatMap(({ source }) => source.services));
    world.services?.watchWrites(({ service }) => {
      if (!queried.has(service)) return false;
      const written = this.#written;
      this.#written = new Signal();
      // The query must not run inside the delivery of the reply.
      world.schedule(0, () => written.fire());
      return false;
    });
  }

  /** Call it after `start`. */
  *existingData(): Task<ExistingData> {
    let greatestKey = 0;
    for (const name of new Set(this.#watches.flatMap(({ source }) => source.keysIn))) {
      const queries = this.#run.world.services?.get(name).queries;
      if (queries?.greatestKey === undefined) continue;
      try {
        const { rows } = yield* queries.run(queries.greatestKey);
        greatestKey = Math.max(greatestKey, Number(rows[0]?.[0]));
      } catch (error) {
        throw cannotBegin(this.#run, `the existing keys cannot be read: ${messageOf(error)}`);
      }
    }
    const values = new Set(this.#watches.flatMap((watch) => [...watch.initialValues]));
    return { values, greatestKey };
  }

  /** Call it after the last operation, and again after idle time. It waits while the results get better, and records the last ones. */
  *settle(): Task {
    this.#quietNs ??= this.#run.world.nowNs();
    const last = yield* this.#awaitSettled((watch) => this.#lookUnlessExpired(watch));
    for (const { watch, observation } of last) this.#recordLast(watch, observation);
  }

  /** The same between two cases. It records only a violation. */
  *settleBetweenCases(): Task {
    for (const { watch, observation } of yield* this.#awaitSettled(lookAtSentValues))
      if (observation !== undefined && !watch.isBroken) this.#recordViolation(watch, observation);
  }

  /** Looks once, and records nothing. Returns a number that falls while the system settles, down to 0. */
  *countWrong(): Task<number> {
    let count = 0;
    for (const { watch, observation, violation } of yield* this.#lookAtAll(lookAtSentValues)) {
      if (observation === undefined) count++;
      else if (violation === undefined) continue;
      else count += countOf(watch.invariant) ? (violation.loss?.lost ?? 1) : observation.count;
    }
    return count;
  }

  /** Checks the queries that must be empty at each moment. */
  *lookAtOnce(): Task {
    for (const watch of this.#watches)
      if (!watch.isBroken && watch.invariant.kind === 'always-empty')
        yield* this.#lookForLasting(watch);
  }

  /** From now on, a value that a query has returned may expire. */
  allowExpiry(): void {
    for (const watch of this.#watches) watch.allowExpiry();
  }

  *#lookAtAll(look: Look): Task<readonly Seen[]> {
    const watches = this.#watches.filter(({ isBroken }) => !isBroken);
    const observations = yield* all(watches.map(look));
    return watches.map((watch, index) => {
      const observation = observations[index];
      const result = observation && !watch.isBroken ? watch.check(observation) : undefined;
      return {
        watch,
        observation,
        violation: result?.verdict === 'violation' ? result : undefined,
      };
    });
  }

  /** Returns the last results. */
  *#awaitSettled(look: Look): Task<readonly Seen[]> {
    const run = this.#run;
    const limitsMs = this.#watches.map(({ invariant }) => invariant.withinMs);
    const patience = new Patience(run, Math.max(0, ...limitsMs));
    let leastRows = Infinity;
    for (;;) {
      // One invariant may wait for the work that breaks another, so each round runs all queries.
      const round = yield* this.#lookAtAll(look);
      const violations: CheckResult[] = [];
      let rows = 0;
      for (const { watch, observation, violation } of round) {
        if (observation === undefined || violation === undefined) continue;
        if (watch.invariant.kind === 'always-empty') this.#recordViolation(watch, observation);
        else violations.push(violation);
        if (watch.invariant.kind === 'eventually-empty') rows += observation.count;
      }
      const isComplete = round.every(({ observation }) => observation !== undefined);
      const isBetter = isComplete && rows < leastRows;
      if (isBetter) leastRows = rows;
      if (patience.isOver(isComplete ? violations : undefined, isBetter)) return round;
      yield* sleep(run.world, pauseAfterMs(patience.waitedMs));
    }
  }

  /** If all values were there and now none is, they have expired, as in a table that keeps only recent rows. The earlier result then stands. */
  *#lookUnlessExpired(watch: InvariantWatch): Task<Observation | undefined> {
    const observation = yield* watch.look();
    const settled = this.#settled.get(watch);
    return observation?.values?.length === 0 && settled !== undefined ? settled : observation;
  }

  #recordLast(watch: InvariantWatch, seen: Observation | undefined): void {
    const run = this.#run;
    if (watch.isBroken) return;
    if (seen === undefined) {
      run.problem(`the query of the invariant "${watch.invariant.name}" fails: ${watch.error}`);
      return;
    }
    const observation = this.#withOwnRows(watch, seen);
    this.#settled.set(watch, observation);
    this.#isUnmet ||= watch.check(observation).verdict !== 'pass';
    run.note('invariant', observation);
  }

  /** Rows that still come in the second half of the time without requests are the application's own, such as those of a timer. */
  #withOwnRows({ ownRows }: InvariantWatch, observation: Observation): Observation {
    const { unsent } = observation;
    const nowNs = this.#run.world.nowNs();
    const quietNs = this.#quietNs ?? nowNs;
    // The first look after the requests also sees the rows of the last requests.
    const isLate = ownRows.fromNs >= quietNs && 2 * ownRows.toNs > quietNs + nowNs;
    if (unsent === undefined || !isLate) return observation;
    return { ...observation, unsent: { ...unsent, isOwn: true } };
  }

  /** Call it regularly between the two calls of `settle`. */
  *lookWhileIdle(): Task {
    for (const watch of this.#watches) if (!watch.isBroken) yield* this.#lookForLasting(watch);
  }

  *#watch(watch: InvariantWatch): Task {
    const { world } = this.#run;
    const { kind } = watch.invariant;
    for (let turn = 0; !watch.isBroken; turn++) {
      yield* sleep(world, countOf(watch.invariant) ? CERTAIN_MS / 2 : EVERY_MS);
      if (kind === 'always-empty')
        yield* race(this.#awaitWrites(1 + (turn % WRITES_IN_TURN)), sleep(world, WRITE_WITHIN_MS));
      if (this.#quietNs !== undefined) return;
      yield* this.#lookForLasting(watch);
    }
  }

  *#awaitWrites(count: number): Task {
    for (let seen = 0; seen < count; seen++) yield* this.#written.wait();
  }

  /** Records a violation that no later work can undo. A duplicate has to outlast one pause, because a system may show a row twice while it moves it. */
  *#lookForLasting(watch: InvariantWatch): Task {
    const { kind } = watch.invariant;
    const observation = yield* watch.look();
    if (observation === undefined || kind === 'eventually-empty') return;
    const { count, repeated } = observation;
    const hasDuplicate = repeated !== undefined;
    if (kind === 'always-empty' ? count > 0 : hasDuplicate && watch.hadDuplicate)
      this.#recordViolation(watch, { ...observation, isEarly: true });
    watch.hadDuplicate = hasDuplicate;
  }

  #recordViolation(watch: InvariantWatch, observation: Observation): void {
    const run = this.#run;
    const result = watch.check(observation);
    const [finding] = [...duplicatesIn([result]), ...violationsIn([result])];
    if (finding === undefined) return;
    watch.isBroken = true;
    this.finding ??= finding;
    run.note('invariant', observation);
    run.nemesis.decide(headlineOf(finding, run.word).sentence);
  }
}
