/**
 * Tries each step of each request. It learns the steps by running the requests alone, and then runs the cases of those steps, the likeliest
 * first. Cases without a fault come before the others, because a fault excuses the server errors of the next minute.
 */
import { required } from '../../../base/assert.ts';
import { prngStream } from '../../../base/prng.ts';
import { sleep, type Task } from '../../../base/task.ts';
import type { CaseCoverage } from '../../interfaces/cases.ts';
import { processOf } from '../../interfaces/processes.ts';
import { isReading } from '../../interfaces/workload.ts';
import { hasFault, type PlanCase, type PlanCases, skipsTime } from '../../plan/plan-case.ts';
import { awaitOperations, tryChecks } from '../first-calls.ts';
import { offsetAbove } from '../fresh-ids.ts';
import type { Invariants } from '../invariants.ts';
import { EarlyEnd, type Run } from '../run.ts';
import { violationsWith } from '../trial-reads.ts';
import { Atomicity, isComparable } from './atomic.ts';
import { CallWatch } from './call-watch.ts';
import { CaseChecks } from './case-checks.ts';
import { CaseFaults } from './case-faults.ts';
import { alone, Catalogue, firstContact, sendOf } from './catalogue.ts';
import { Coverage } from './coverage.ts';
import { Requests } from './requests.ts';
import { broadestFirst, type Scene, sceneOf, signatureOf, stepOf } from './scenes.ts';
import { type Played, Stage, type Tools, Unplayable } from './stage.ts';
import { effortMsOf, timingOf } from './timing.ts';
import { type Trial, tryCase } from './trial.ts';

/** The shares of the limit at which each part of the search has to give way to the next. */
const SHARES = { own: 0.3, sequences: 0.45, pairs: 0.6, all: 1, time: 0.3 } as const;
const RETRY_MS = 100;
const TURNS_PER_SUBJECT = 5;

export class CaseSearch {
  readonly #plan: PlanCases;
  readonly #tools: Tools;
  readonly #catalogue: Catalogue;
  readonly #coverage = new Coverage();
  readonly #signatures = new Set<string>();
  /** The cases that were listed and have not run. */
  readonly #backlog: PlanCase[] = [];
  #checker: CaseChecks | undefined;
  #atomicity: Atomicity | undefined;
  #startMs = 0;

  /** Call it before the nodes start, because a worker may wait in a call that it sends at once. */
  constructor(run: Run, plan: PlanCases) {
    const { world } = run;
    const services = required(world.services, 'the services of a plan with cases');
    const timing = timingOf(world);
    const calls = new CallWatch(world, services, timing);
    const requests = new Requests(run);
    services.observer = calls;
    this.#plan = plan;
    this.#tools = { run, timing, calls, requests, faults: new CaseFaults(run), rhythms: new Map() };
    this.#catalogue = new Catalogue(this.#tools);
  }

  get hasFailed(): boolean {
    return this.#checker?.hasFailed === true;
  }

  get #checks(): CaseChecks {
    return required(this.#checker, 'the checks of the cases');
  }

  /** Runs the cases in which no time is skipped. */
  *run(invariants: Invariants): Task {
    const { run, calls, requests } = this.#tools;
    const { world } = run;
    run.note('phase', 'cases');
    run.workloadNs = [world.nowNs(), world.nowNs() + this.#plan.limitMs * 1e6];
    requests.startAbove(run.idOffset);
    this.#checker = new CaseChecks(this.#tools, invariants, this.#plan.limitMs);
    yield* run.waitFor('the idle application to show its timers', calls.observeIdle());
    yield* this.#followChanges();
    this.#startMs = effortMsOf(world);
    for (const planned of this.#plan.first ?? []) {
      if (skipsTime(planned)) this.#checks.expectSkippedTime();
      if (!this.#checks.isOver) yield* this.#try(planned);
    }
    const hasSkippedTime = this.#plan.first?.some(skipsTime) === true;
    if (!this.hasFailed && !hasSkippedTime) yield* run.waitFor('the cases', this.#search());
    yield* this.#leave();
    run.idOffset = offsetAbove(Math.max(run.idOffset, requests.highestId));
  }

  *#followChanges(): Task {
    const { run } = this.#tools;
    const atomic = run.workload.checkers.find((checker) => checker.atomic)?.atomic;
    if (atomic === undefined) return;
    const lists = [];
    for (const { queries, listChanges } of run.world.services?.all.values() ?? []) {
      if (listChanges) lists.push(listChanges);
      else if (queries?.followChanges) lists.push(yield* queries.followChanges(queries.run));
    }
    if (lists.length > 0) this.#atomicity = new Atomicity(this.#tools, lists, atomic.accepted);
  }

  *#leave(): Task {
    const { run, requests } = this.#tools;
    yield* this.#checks.flush();
    yield* requests.closeAll();
    yield* required(run.world.services, 'the services').endObservation();
    this.#checks.hasFailed ||= this.#checks.isOver;
  }

  *#search(): Task {
    const { run, faults } = this.#tools;
    const catalogue = this.#catalogue;
    const ofScenes = (list: (scene: Scene) => PlanCase[], from = 0): PlanCase[] =>
      catalogue.scenes.slice(from).flatMap(list);
    yield* this.#meetRequests();
    this.#addTimers();

    const ownCases = (scene: Scene): PlanCase[] => [
      ...catalogue.stepwise(scene),
      ...catalogue.pairs(scene, true),
    ];
    yield* this.#tryAll(
      [
        ...ofScenes(ownCases),
        ...ofScenes((one) => catalogue.pairs(one, false)),
        ...ofScenes((one) => catalogue.bursts(one)),
      ],
      SHARES.own,
    );
    const postponed = this.#backlog.splice(0);
    const firstScenes = catalogue.scenes.length;
    for (let next = 0; next < catalogue.scenes.length; next++)
      yield* this.#learn(catalogue.sequences(catalogue.scenes[next] as Scene), SHARES.sequences);
    yield* this.#tryAll(
      [
        ...postponed,
        ...ofScenes(ownCases, firstScenes),
        ...ofScenes((one) => catalogue.pairs(one, false)),
        ...ofScenes((one) => catalogue.bursts(one)),
      ],
      SHARES.pairs,
    );

    yield* this.#tryAll(
      ofScenes((one) => catalogue.faults(one)),
      SHARES.all,
    );
    const lastOfEach = new Map(run.allNodes.map((node) => [faults.nameOf('kill', '', node), node]));
    const restarts = [...lastOfEach].filter(
      ([name, node]) => faults.allows(name, node) && this.#runsAllTheTime(node),
    );
    const known = catalogue.scenes.length;
    yield* this.#learn(
      restarts.map(([, node]) => alone([], { do: 'restart', node })),
      SHARES.all,
    );
    yield* this.#tryAll(
      ofScenes((one) => [...catalogue.faults(one), ...catalogue.pairs(one, false)], known),
      SHARES.all,
    );
    yield* this.#tryAll(this.#backlog.splice(0), SHARES.all);
  }

  /** Learns each request in the first state in which it works. */
  *#meetRequests(): Task {
    const { run, requests } = this.#tools;
    const catalogue = this.#catalogue;
    const isRead = (f: string): number => Number(isReading(run.workload, f));
    const kinds = requests.kinds.toSorted((one, other) => isRead(one) - isRead(other));
    const failing = (): string[] => kinds.filter((f) => !run.succeededKinds.has(f));
    const learnAlone = (some: readonly string[]): Task =>
      this.#learn(
        some.map((f) => alone([], sendOf(f))),
        SHARES.all,
      );
    this.#checks.mayWait = false;
    for (const f of kinds) if (!this.#checks.isOver) yield* this.#try(firstContact(f));
    yield* learnAlone(kinds);
    for (let next = 0; next < catalogue.scenes.length && failing().length > 0; next++)
      yield* this.#learn(
        catalogue.sequences(catalogue.scenes[next] as Scene, failing()),
        SHARES.own,
      );
    const late = failing();
    if (!this.#checks.isOver) yield* this.#requireWorkingTest();
    this.#checks.mayWait = true;
    yield* this.#checks.flush();
    // A node may have been warming up.
    yield* learnAlone(late);
  }

  #runsAllTheTime(node: number): boolean {
    const { workload, plan } = this.#tools.run;
    return processOf(workload.system, plan.cluster.nodes, node)?.schedule === undefined;
  }

  /** The writes of an idle application, such as the renewal of a lease. */
  #addTimers(): void {
    const steps = this.#tools.calls.idleCalls.map((seen) =>
      stepOf({ ...seen, step: { ...seen.step, nth: 0 } }),
    );
    if (steps.length === 0) return;
    this.#addScene({ before: [], main: { do: 'idle' }, steps, references: [] });
  }

  #addScene(scene: Scene): void {
    this.#catalogue.scenes.push(scene);
    this.#coverage.addScene(scene);
  }

  /** A typo must cost seconds, and must not look like a violation. A request that needs others first gets them at random. */
  *#requireWorkingTest(): Task {
    const { run, requests } = this.#tools;
    const rule = run.workload.limits?.firstCalls;
    if (rule === undefined) return;
    let mistake: string | undefined;
    let isWaiting = true;
    run.spawn(
      (function* (): Task {
        mistake = yield* awaitOperations(run, { ...rule, calmMs: 0 });
        isWaiting = false;
      })(),
    );
    let stage = new Stage(this.#tools, requests.newSubject());
    for (let turn = 1; isWaiting; turn++) {
      if (turn % TURNS_PER_SUBJECT === 0) stage = new Stage(this.#tools, requests.newSubject());
      for (const f of prngStream(run.plan.seed, `first-calls/${turn}`).shuffle(requests.kinds)) {
        try {
          if (isWaiting)
            yield* stage.send(yield* stage.prepare(sendOf(f), requests.senderAt(turn)));
        } catch (error) {
          if (!(error instanceof Unplayable)) throw error;
        }
      }
      yield* sleep(run.world, RETRY_MS);
    }
    mistake ??= yield* tryChecks(run, rule);
    if (mistake === undefined) return;
    run.note('mistake', mistake);
    throw new EarlyEnd();
  }

  #hasTime(share: number): boolean {
    const spentMs = effortMsOf(this.#tools.run.world) - this.#startMs;
    return !this.#checks.isOver && spentMs < share * this.#plan.limitMs;
  }

  *#tryAll(cases: readonly PlanCase[], share: number): Task {
    for (const planned of broadestFirst(cases)) {
      if (this.#hasTime(share)) yield* this.#try(planned);
      else this.#backlog.push(planned);
    }
  }

  /** Runs requests alone. One that takes a new path through the application becomes a scene. */
  *#learn(cases: readonly PlanCase[], share: number): Task {
    for (const planned of cases) {
      if (!this.#hasTime(share)) {
        this.#backlog.push(planned);
        continue;
      }
      const { played, stage } = yield* this.#try(planned);
      const [first] = played;
      if (first === undefined) continue;
      stage.learnRhythm(first);
      yield* this.#addIfNew(planned, first);
      const limit = played.findIndex((one) => signatureOf(one) !== signatureOf(first));
      // The last repetition that still takes the first path is the one at which a limit can be exceeded.
      if (limit < 1 || planned.main.do !== 'send' || !hasSucceeded(first)) continue;
      const before = [...planned.before, ...planned.after.slice(0, limit - 1)];
      this.#addScene(sceneOf(before, played[limit - 1] as Played, undefined));
    }
  }

  *#addIfNew(planned: PlanCase, first: Played): Task {
    const signature = signatureOf(first);
    if (!hasSucceeded(first) || first.work.length === 0 || this.#signatures.has(signature)) return;
    this.#signatures.add(signature);
    if (this.#checks.isOver) return;
    const scene = sceneOf(planned.before, first, undefined);
    const mayHaveNoise = first.move.do === 'send' && scene.steps.some((one) => one.isInBackground);
    const second = mayHaveNoise
      ? (yield* this.#try({ ...planned, after: [] })).played[0]
      : undefined;
    this.#addScene(second && hasSucceeded(second) ? sceneOf(planned.before, first, second) : scene);
  }

  *#try(planned: PlanCase): Task<Trial> {
    const checks = this.#checks;
    const look = (): Task => checks.look();
    if (hasFault(planned) || planned.main.do === 'restart') yield* checks.flush();
    let trial: Trial;
    if (this.#atomicity !== undefined && isComparable(planned) && !skipsTime(planned)) {
      const compared = yield* this.#atomicity.try(planned, look, (one) => checks.check(one));
      trial = compared.trial;
      if (compared.finding !== undefined) checks.noteAtomic(trial, compared.finding);
    } else {
      // Values may expire while time passes, so the invariants have to see them before.
      const around = skipsTime(planned) ? look : nothing;
      const subject = this.#tools.requests.newSubject();
      trial = yield* tryCase(this.#tools, planned, subject, { begin: around, look, end: around });
      yield* checks.check(trial);
    }
    this.#atomicity?.noteWrites(trial);
    this.#coverage.addTrial(trial);
    return trial;
  }

  /**
   * Runs the cases in which days pass, and records what all cases have covered. They come after the final reads, because data and tokens
   * may expire in them.
   */
  *finish(): Task {
    const { run, faults } = this.#tools;
    const gaps: string[] = [];
    const hasFinding =
      this.hasFailed || this.#checks.isOver || run.hasFailed || run.progress?.isBroken === true;
    if (run.world.name !== 'simulation')
      gaps.push('days that pass for all nodes and services (use --world simulation)');
    else if (
      faults.maySkipTime &&
      !hasFinding &&
      violationsWith(run, []).length === 0 &&
      !this.#checks.hasBrokenInvariant
    )
      yield* run.waitFor('the cases in which time passes', this.#passTime());
    const coverage: CaseCoverage = {
      ...this.#coverage.summary(this.#backlog),
      gaps: [...this.#coverage.gaps, ...gaps, ...this.#gapsOfAtomic()],
      compared: this.#atomicity?.compared ?? 0,
    };
    run.note('coverage', coverage);
  }

  #gapsOfAtomic(): string[] {
    if (this.#atomicity === undefined) return [];
    const isListed = (name: string): unknown => {
      const service = this.#tools.run.world.services?.get(name);
      return service?.listChanges ?? service?.queries?.followChanges;
    };
    const written = this.#catalogue.scenes.flatMap(({ steps }) =>
      steps.filter(({ isCommitted }) => isCommitted).map(({ step }) => step.service),
    );
    const unread = new Set(written.filter((name) => !isListed(name)));
    return [
      ...Array.from(unread, (name) => `\`atomic\` on the data in ${name}, which it cannot list`),
      ...Array.from(
        this.#atomicity.unsteady,
        (f) =>
          `\`atomic\` in some cases of ${f}, whose runs differ from each other (if they use up their data, let a request create it with \`creates\`)`,
      ),
    ];
  }

  *#passTime(): Task {
    const { run, calls, requests } = this.#tools;
    const catalogue = this.#catalogue;
    if (catalogue.scenes.length === 0) return;
    run.note('phase', 'time');
    required(run.world.services, 'the services').observer = calls;
    const { count = 0, clients = 0 } = run.plan.clients[0]?.generated ?? {};
    requests.startAbove(offsetAbove(run.idOffset + count * clients));
    this.#checks.expectSkippedTime();
    this.#startMs = effortMsOf(run.world);
    const known = catalogue.scenes.length;
    yield* this.#learn(catalogue.passages(), SHARES.time / 2);
    yield* this.#learn(
      catalogue.scenes.flatMap((scene) => catalogue.passagesAfter(scene)),
      SHARES.time / 2,
    );
    const ofTimers = catalogue.scenes.slice(known);
    yield* this.#tryAll(
      [
        ...ofTimers.flatMap((scene) => catalogue.pairs(scene, false)),
        ...catalogue.scenes.flatMap((scene) => catalogue.longWaits(scene)),
        ...ofTimers.flatMap((scene) => catalogue.faults(scene)),
      ],
      SHARES.time,
    );
    const left = this.#backlog.splice(0);
    this.#backlog.push(...left.filter((one) => !skipsTime(one)));
    yield* this.#tryAll(left.filter(skipsTime), SHARES.time);
    yield* this.#leave();
  }
}

function* nothing(): Task {}

const hasSucceeded = ({ actor }: Played): boolean =>
  actor === undefined || actor.ending?.type === 'ok';
