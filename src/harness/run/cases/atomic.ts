/**
 * Checks `atomic`. A pair has to change the data as its requests do one after the other, and a request with a fault has to do all of its
 * changes or none. Each comparison runs on fresh data, so a difference counts only if it comes back while the references stay the same.
 */
import { sleep, type Task } from '../../../base/task.ts';
import type { AtomicFinding } from '../../interfaces/cases.ts';
import type { ListChanges, RowChange } from '../../interfaces/running-service.ts';
import { hasFault, otherOf, type PlanCase, type Role } from '../../plan/plan-case.ts';
import { mayStoreData } from '../../support/service-files.ts';
import { pauseAfterMs } from '../trial-reads.ts';
import {
  type Change,
  changesOf,
  excessOf,
  type Line,
  merged,
  Noise,
  rowOf,
  textsOf,
} from './outcomes.ts';
import type { Tools } from './stage.ts';
import { nameOfMove, namesOfRoles } from './story.ts';
import { type Trial, type TrialHooks, tryCase } from './trial.ts';

/** All compared cases use ids with this remainder, so that they send equal amounts. No quantity is likely to equal such an id. */
const REMAINDER = 101_101;
const CONFIRMATIONS = 2;
const ROLES: readonly Role[] = ['main', 'other'];

interface Outcome {
  readonly trial: Trial;
  rows: readonly RowChange[];
  /** The rows that the case has created or changed before its main move. */
  readonly prepared: ReadonlySet<string>;
}

/** An allowed outcome, with the runs that have shown it. */
interface Reference {
  readonly title: string;
  readonly planned: PlanCase | undefined;
  readonly samples: Outcome[];
}

interface Mismatch {
  readonly reference: Reference;
  readonly got: readonly Line[];
  readonly wanted: readonly Line[];
  readonly wrongRoles: readonly Role[];
}

/** Checks the other rules after a trial. */
type Check = (trial: Trial) => Task;

const NOTHING: Reference = { title: 'without the request', planned: undefined, samples: [] };

export const isComparable = (planned: PlanCase): boolean =>
  planned.main.do === 'send' &&
  ((hasFault(planned) && otherOf(planned) === undefined) ||
    (planned.kind === 'pair' && planned.other.variant !== 'follower'));

/** The ids of its requests get names that do not depend on their order. */
function changesIn({ trial: { stage, main }, rows }: Outcome): Change[] {
  const names = new Map<string, string>();
  for (const [index, { request }] of stage.actors.entries())
    names.set(`${request.id}`, `<value of ${request.operation.f} no. ${index + 1}>`);
  if (main !== undefined) names.set(`${main.request.id}`, '<main value>');
  for (const [{ id }, role] of [...stage.roles].toReversed()) names.set(`${id}`, `<${role} value>`);
  return changesOf(rows, names);
}

export class Atomicity {
  compared = 0;
  /** The requests whose changes differ from run to run, so that they could not be compared. */
  readonly unsteady = new Set<string>();
  readonly #tools: Tools;
  readonly #lists: readonly ListChanges[];
  readonly #references = new Map<string, Reference>();
  /** The names of the findings that are reported or accepted. */
  readonly #known: Set<string>;
  /** The tables that each kind of request has written. */
  readonly #written = new Map<string, Set<string>>();

  constructor(tools: Tools, lists: readonly ListChanges[], accepted: readonly string[]) {
    this.#tools = tools;
    this.#lists = lists;
    this.#known = new Set(accepted);
  }

  /** Call it for each trial. */
  noteWrites({ planned, played }: Trial): void {
    const tables = this.#written.get(nameOfMove(planned.main)) ?? new Set<string>();
    this.#written.set(nameOfMove(planned.main), tables);
    for (const { meaning } of played[0]?.work ?? [])
      if (meaning.effect === 'write') for (const table of meaning.data ?? []) tables.add(table);
  }

  *#list(planned: PlanCase): Task<RowChange[]> {
    const moves = [planned.main, otherOf(planned) ?? []].flat();
    const written = new Set(
      moves.flatMap((move) => [...(this.#written.get(nameOfMove(move)) ?? [])]),
    );
    const rows: RowChange[] = [];
    for (const list of this.#lists) rows.push(...(yield* list(written)));
    return rows;
  }

  *#observe(planned: PlanCase, look: () => Task): Task<Outcome> {
    let rows: readonly RowChange[] = [];
    let prepared: readonly RowChange[] = [];
    const list = (): Task<RowChange[]> => this.#list(planned);
    const hooks: TrialHooks = {
      look,
      *begin(): Task {
        prepared = yield* list();
      },
      *end(): Task {
        rows = yield* list();
      },
    };
    const subject = this.#tools.requests.newSubject(REMAINDER);
    const trial = yield* tryCase(this.#tools, { ...planned, after: [] }, subject, hooks);
    return { trial, rows, prepared: new Set(prepared.map(rowOf)) };
  }

  /** The likeliest come first, because each takes two runs. */
  #referencesOf(planned: PlanCase): Reference[] {
    const { before, main } = planned;
    const reference = (title: string, own: PlanCase): Reference => {
      const key = JSON.stringify(own);
      const known = this.#references.get(key) ?? { title, planned: own, samples: [] };
      this.#references.set(key, known);
      return known;
    };
    if (planned.kind !== 'pair')
      return [reference('without a fault', { kind: 'alone', before, main, after: [] }), NOTHING];
    const { other } = planned;
    const names = namesOfRoles(planned);
    const inTurn = (order: readonly Role[], isEager = false): Reference =>
      reference(
        `with ${order.length === 1 ? 'only ' : ''}${order.map((role) => names[role]).join(', then ')}`,
        {
          kind: 'serial',
          before,
          main,
          other,
          order,
          isEager,
          after: [],
        },
      );
    const hasBackground = [names.main, other.f].some(
      (f) => this.#tools.rhythms.get(f)?.hasBackground,
    );
    return [
      inTurn(['other', 'main']),
      inTurn(['main', 'other']),
      inTurn(['other']),
      inTurn(['main']),
      ...(hasBackground ? [inTurn(['main', 'other'], true), inTurn(['other', 'main'], true)] : []),
      NOTHING,
    ];
  }

  /** Returns undefined if the outcome is that of the reference. */
  #compare(
    outcome: Outcome,
    reference: Reference,
    all: readonly Reference[],
  ): Mismatch | undefined {
    const { trial } = outcome;
    const noise = new Noise();
    for (const { samples } of all) noise.learn(samples.map(changesIn));
    const [sample] = reference.samples;
    const expected = sample === undefined ? [] : changesIn(sample);
    const complete = all[0]?.samples.flatMap(changesIn) ?? [];
    if (hasFault(trial.planned)) noise.allowRetries(complete);
    // An application may log a failure in a table that no successful request writes.
    const tables = new Set(
      all.flatMap(({ samples }) => samples.flatMap(changesIn)).map(({ table }) => table),
    );
    const own = noise.linesOf(changesIn(outcome).filter(({ table }) => tables.has(table)));
    const theirs = noise.linesOf(expected);
    const wrongRoles = ROLES.filter((role) => {
      const type = trial[role]?.ending?.type ?? 'info';
      const hasSucceeded = sample?.trial[role]?.ending?.type === 'ok';
      return type !== 'info' && (type === 'ok') !== hasSucceeded;
    });
    const mismatch = {
      reference,
      got: excessOf(own, theirs),
      wanted: excessOf(theirs, own),
      wrongRoles,
    };
    return sizeOf(mismatch) === 0 ? undefined : mismatch;
  }

  /** Returns the difference from the nearest reference, or undefined if the outcome is allowed. */
  *#judge(outcome: Outcome, samples: number, check: Check): Task<Mismatch | undefined> {
    const { trial } = outcome;
    const references = this.#referencesOf(trial.planned).filter((one) => !omitsSuccess(one, trial));
    for (const reference of references) {
      while (reference.planned !== undefined && reference.samples.length < samples) {
        const sample = yield* this.#observe(reference.planned, function* () {});
        reference.samples.push(sample);
        yield* check(sample.trial);
      }
      if (this.#compare(outcome, reference, references) === undefined) return undefined;
    }
    const mismatches = references.map((one) => this.#compare(outcome, one, references));
    if (mismatches.includes(undefined)) return undefined;
    return (mismatches as Mismatch[]).reduce((best, one) =>
      sizeOf(one) < sizeOf(best) ? one : best,
    );
  }

  /** A timer may complete or undo the request. Its work on the rows of other cases does not count. */
  *#awaitRecovery(outcome: Outcome): Task {
    const { run, timing, calls } = this.#tools;
    const { planned } = outcome.trial;
    const references = this.#referencesOf(planned);
    const isAllowed = (): boolean =>
      references.some((one) => !this.#compare(outcome, one, references));
    const limitMs =
      run.world.name === 'simulation' || calls.hasTimerWithin(2 * timing.recoveryMs)
        ? timing.recoveryMs
        : timing.patientMs;
    for (let waitedMs = 0; waitedMs < limitMs && !isAllowed();) {
      const pauseMs = Math.min(limitMs, 3 * pauseAfterMs(waitedMs));
      yield* sleep(run.world, pauseMs);
      waitedMs += pauseMs;
      const own = new Set([...outcome.prepared, ...outcome.rows.map(rowOf)]);
      const late = (yield* this.#list(planned)).filter((row) => !row.before || own.has(rowOf(row)));
      outcome.rows = merged([...outcome.rows, ...late]);
    }
  }

  /** Runs the case and `check`. The finding is absent if the outcome is allowed, or if its cause is known already. */
  *try(
    planned: PlanCase,
    look: () => Task,
    check: Check,
  ): Task<{ trial: Trial; finding?: AtomicFinding }> {
    const references = this.#referencesOf(planned);
    for (let round = 0; ; round++) {
      // The changes of the first reference show which tables a fault may leave half done.
      const [first] = references as [Reference];
      while (first.planned !== undefined && first.samples.length < 2) {
        const sample = yield* this.#observe(first.planned, look);
        first.samples.push(sample);
        yield* check(sample.trial);
      }
      const outcome = yield* this.#observe(planned, look);
      const { trial } = outcome;
      if (trial.isReached && hasFault(planned)) yield* this.#awaitRecovery(outcome);
      yield* check(trial);
      // A difference that cannot be repeated is no finding, but the pass has to name it.
      if (!trial.isReached && round > 0) this.unsteady.add(nameOfMove(planned.main));
      if (!trial.isReached) return { trial };
      const mismatch = yield* this.#judge(outcome, 2 + round, check);
      const isSteady = references.every(({ samples }) => isRepeated(samples));
      if (!isSteady) this.unsteady.add(nameOfMove(planned.main));
      else if (round === 0) this.compared++;
      if (mismatch === undefined || !isSteady) return { trial };
      const finding = describe(trial, mismatch);
      if (this.#known.has(finding.name)) return { trial };
      if (round < CONFIRMATIONS) continue;
      this.#known.add(finding.name);
      return { trial, finding };
    }
  }
}

/** A run without a request cannot explain a case in which that request has succeeded. */
const omitsSuccess = ({ planned }: Reference, trial: Trial): boolean =>
  planned?.kind === 'serial' &&
  ROLES.some((role) => trial[role]?.ending?.type === 'ok' && !planned.order.includes(role));

const sizeOf = ({ got, wanted, wrongRoles }: Mismatch): number =>
  got.length + wanted.length + 2.5 * wrongRoles.length;

/** Runs that use up shared data, such as a seeded voucher, show nothing about each other. */
function isRepeated(samples: readonly Outcome[]): boolean {
  const endings = samples.map(
    ({ trial }) => `${trial.isReached} ${trial.main?.ending?.type} ${trial.other?.ending?.type}`,
  );
  return new Set(endings).size <= 1 && samples.every(({ trial }) => trial.isReached);
}

/** One unprotected step races with many requests, and two requests race in both orders. */
function causesOf(planned: PlanCase): string[] {
  const name = nameOfMove(planned.main);
  if (planned.kind !== 'pair') return [`fault of ${name}`];
  return [`${name} before ${planned.step.name}`, `pair of ${[name, planned.other.f].sort()}`];
}

function describe(trial: Trial, { reference, got, wanted, wrongRoles }: Mismatch): AtomicFinding {
  const { planned } = trial;
  const tables = [...new Set([...got, ...wanted].map(({ table }) => table))].sort().join(', ');
  const how = planned.kind === 'pair' ? 'races on' : 'is half done in';
  const endingOf = (role: Role): string => {
    const { ending } = trial[role] as NonNullable<Trial[Role]>;
    const [own, other] =
      ending?.type === 'ok' ? ['succeeds', 'does not'] : ['is refused', 'succeeds'];
    return `${namesOfRoles(planned)[role]} ${own}, but ${other} in the run ${reference.title}`;
  };
  return {
    name: `${nameOfMove(planned.main)} ${how} ${tables || 'its response'}`,
    causes: causesOf(planned),
    differences: [
      ...textsOf(got, wanted, mayStoreData()).map((text) => `only this case ${text}`),
      ...textsOf(wanted, got, mayStoreData()).map(
        (text) => `only the run ${reference.title} ${text}`,
      ),
      ...wrongRoles.map(endingOf),
    ],
  };
}
