/** Checks the system after each case, so that a later case cannot repair the damage. A failure is recorded with the case that shows it. */
import { all, sleep, type Task } from '../../../base/task.ts';
import { type Finding, isAboutWrite, violationsIn } from '../../../checker/findings.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { MIN_CALLS } from '../../facts/node-answers.ts';
import { isRefusal } from '../../history/outcome.ts';
import type { AtomicFinding, FailedCase } from '../../interfaces/cases.ts';
import { headlineOf } from '../../judge/finding-text.ts';
import { otherOf, type PlanCase, type Send } from '../../plan/plan-case.ts';
import { Patience } from '../catch-up.ts';
import type { Invariants } from '../invariants.ts';
import {
  areAnswers,
  pauseAfterMs,
  readEverywhere,
  trialReadsOf,
  violationsWith,
} from '../trial-reads.ts';
import type { Sender } from './requests.ts';
import { type Actor, Stage, type Tools, Unplayable } from './stage.ts';
import { storyOf } from './story.ts';
import { effortMsOf } from './timing.ts';
import type { Trial } from './trial.ts';

/** If the waits for late work have taken this share of the limit, cases without a fault share one wait. */
const WAITING_SHARE = 0.25;
const SHARED_WAIT_CASES = 50;

export class CaseChecks {
  /** A case has shown a violation, or the cases cannot go on. */
  hasFailed = false;
  /** False as long as a missing value may be a mistake in the test. */
  mayWait = true;
  readonly #tools: Tools;
  readonly #invariants: Invariants;
  readonly #limitMs: number;
  /** The cases since the system was last seen to be settled. */
  #unsettled: Trial[] = [];
  readonly #noted = new Set<string | undefined>();
  /** A function of a test may reject a history only because it is short. It counts once it has accepted one. */
  #distrusted: ReadonlySet<string> | undefined;
  #finding: Finding | undefined;
  /** The final reads may need data that no case has made yet. So a case waits for their response only if they have had one. */
  #expectsAnswers = false;
  #hasFailedAssertion = false;
  #waitedMs = 0;
  #isTimeSkipped = false;

  constructor(tools: Tools, invariants: Invariants, limitMs: number) {
    this.#tools = tools;
    this.#invariants = invariants;
    this.#limitMs = limitMs;
  }

  /** No further case can change the verdict. */
  get isOver(): boolean {
    const { run } = this.#tools;
    const { isDecided, supervisor } = run.nemesis;
    return isDecided || run.hasProblem || supervisor.finalExit !== undefined;
  }

  get hasBrokenInvariant(): boolean {
    return this.#invariants.isViolated;
  }

  /** From now on data may expire, and a rule about the time may be broken until the timers have caught up. */
  expectSkippedTime(): void {
    this.#isTimeSkipped = true;
    this.#invariants.allowExpiry();
  }

  /** For a moment in the middle of a case. */
  *look(): Task {
    if (this.#isTimeSkipped) yield* this.#invariants.countWrong();
    else yield* this.#invariants.lookAtOnce();
  }

  *check(trial: Trial): Task {
    const { mayWait } = this;
    const { run } = this.#tools;
    this.#unsettled.push(trial);
    if (!this.isOver && trial.victim !== undefined) yield* this.#awaitRestarts();
    if (!this.isOver && !mayWait) yield* this.look();
    const isCostly = this.#waitedMs > WAITING_SHARE * this.#limitMs && trial.victim === undefined;
    if (mayWait)
      yield* this.#checkData(trial, !isCostly || this.#unsettled.length >= SHARED_WAIT_CASES);
    if (!this.isOver && mayWait && mayLeaveStuck(trial)) {
      yield* this.#requireProgress(trial);
      this.#unsettled.push(trial);
      yield* this.#checkData(trial, trial.victim !== undefined);
    }
    if (run.serverErrors.count > 0) this.#note(trial, 'server-errors');
    if (run.nemesis.supervisor.exits.some(({ excuse, isAllowed }) => !excuse && !isAllowed))
      this.#note(trial, 'servers-lived');
    this.#noteEnd(trial);
  }

  /** Waits for the cases that have shared a wait. Call it before a fault, which might repair their damage. */
  *flush(): Task {
    const last = this.#unsettled.at(-1);
    if (last === undefined) return;
    yield* this.#checkData(last, true);
    this.#noteEnd(last);
  }

  #noteEnd(last: Trial): void {
    if (!this.isOver) return;
    const entries = (this.#finding ?? this.#invariants.finding)?.anomaly?.entries ?? [];
    const hasEntry = ({ stage }: Trial): boolean =>
      stage.actors.some(({ entry }) => entries.includes(entry));
    this.hasFailed = true;
    if (!this.#tools.run.hasProblem)
      this.#note(this.#unsettled.findLast(hasEntry) ?? last, undefined);
  }

  noteAtomic(trial: Trial, atomic: AtomicFinding): void {
    this.#record(trial, { checker: 'atomic', atomic });
  }

  #note(trial: Trial, checker: string | undefined): void {
    if (this.#noted.has(checker)) return;
    this.#noted.add(checker);
    this.#record(trial, checker === undefined ? {} : { checker });
  }

  #record(trial: Trial, about: Pick<FailedCase, 'checker' | 'atomic'>): void {
    const { planned, stage } = trial;
    // An error counts only on a node on which its request has succeeded before.
    const warmUps =
      about.checker === 'server-errors' ? sendsOf(planned).map(warmUpOf(planned)) : [];
    const entries = stage.actors.filter(({ request }) => !request.isCopy).map(({ entry }) => entry);
    const failed: FailedCase = {
      ...storyOf(trial),
      ...about,
      cases: [...warmUps, planned],
      entries,
    };
    this.#tools.run.note('failed-case', failed);
    this.hasFailed = true;
  }

  *#awaitRestarts(): Task {
    const { run, timing } = this.#tools;
    if (!run.nemesis.supervisor.isRestarting) return;
    while (run.nemesis.supervisor.isRestarting && !this.isOver)
      yield* sleep(run.world, timing.blockedMs);
    const stage = this.#newStage();
    yield* stage.awaitServing(run.nodes);
    stage.expectAnyWork();
    yield* stage.settle();
  }

  #newStage(): Stage {
    return new Stage(this.#tools, this.#tools.requests.newSubject());
  }

  *#checkData(trial: Trial, mayWait: boolean): Task {
    const { run } = this.#tools;
    if (this.isOver) return;
    if (this.#isTimeSkipped) yield* this.#letTimersCatchUp(trial);
    const isWrong = (yield* this.#invariants.countWrong()) > 0;
    if (isWrong) yield* this.#invariants.lookAtOnce();
    if (this.isOver) return;
    if (isWrong || (yield* this.#violations())?.length !== 0) {
      if (!mayWait) return;
      const startMs = effortMsOf(run.world);
      // An application may pick up old work only when new work comes.
      if (trial.victim !== undefined)
        yield* this.#repeat(trial, this.#tools.requests.senderAt(0), this.#newStage());
      yield* this.#invariants.settleBetweenCases();
      if (!this.isOver) yield* this.#awaitChecks();
      this.#waitedMs += effortMsOf(run.world) - startMs;
    }
    if (!this.isOver) this.#unsettled = [];
  }

  /** A timer may handle only a part of the work that days have left for it. */
  *#letTimersCatchUp({ stage }: Trial): Task {
    for (let before = Infinity; ;) {
      const count = yield* this.#invariants.countWrong();
      if (count === 0 || count >= before) return;
      before = count;
      const quiet = new Stage(this.#tools, stage.subject);
      yield* quiet.play({ do: 'skip-time', span: 'midnight' });
    }
  }

  /** The violations of `check` if the run ended now. It returns undefined if the final reads get no response. */
  *#violations(): Task<readonly CheckResult[] | undefined> {
    const { run } = this.#tools;
    const { plan, workload } = run;
    const { reads } = trialReadsOf(run);
    const isOwn = ({ invariant, atomic }: (typeof workload.checkers)[number]): boolean =>
      !invariant && !atomic;
    const canTry = reads.length === workload.final.operations(plan.workloadParams).length;
    if (!canTry || this.#isTimeSkipped || !workload.checkers.some(isOwn)) return [];
    const { endings, entries, hasFailedAssertion } = yield* readEverywhere(
      run,
      reads.length === 0 ? [] : run.clientNodes,
      reads,
    );
    this.#hasFailedAssertion = hasFailedAssertion;
    if (!endings.every(areAnswers)) return this.#expectsAnswers ? undefined : [];
    this.#expectsAnswers = true;
    const violations = violationsWith(run, entries);
    const names = new Set(violations.map(({ checker }) => checker));
    const distrusted = new Set([...(this.#distrusted ?? names)].filter((name) => names.has(name)));
    this.#distrusted = distrusted;
    return violations.filter(({ checker }) => !distrusted.has(checker));
  }

  *#awaitChecks(): Task {
    const { run } = this.#tools;
    const { reads, withinMs } = trialReadsOf(run);
    const patience = new Patience(
      run,
      withinMs,
      ...(reads.length === 0 || withinMs === 0 ? [0] : []),
    );
    let violations = yield* this.#violations();
    while (reads.length > 0 && !patience.isOver(violations, false)) {
      yield* sleep(run.world, pauseAfterMs(patience.waitedMs));
      violations = yield* this.#violations();
    }
    if (violations === undefined) {
      this.#expectsAnswers = false;
      if (!this.#hasFailedAssertion || withinMs === 0) return;
      run.hasWaitedForWrite = true;
      run.nemesis.decide('an assertion of the final reads keeps failing');
      return;
    }
    [this.#finding] = violationsIn(violations);
    if (this.#finding === undefined) return;
    run.hasWaitedForWrite ||= isAboutWrite(this.#finding);
    run.nemesis.decide(headlineOf(this.#finding, run.word).sentence);
  }

  /** Sends the last request of the case again. */
  *#repeat({ planned }: Trial, sender: Sender, stage: Stage): Task<Actor | undefined> {
    const { before, main } = planned;
    const sends = [...before, main].filter((move) => move.do === 'send');
    const last = sends.pop();
    if (last === undefined) return undefined;
    try {
      if (stage.actors.length === 0) for (const move of sends) yield* stage.play(move);
      const actor = yield* stage.send(yield* stage.prepare(last, sender));
      yield* stage.settle();
      return actor;
    } catch (error) {
      if (error instanceof Unplayable) return stage.actors.at(-1);
      throw error;
    }
  }

  /** The node has to respond to the request again. The first try is on the data of the case, as the retry of a user would be. */
  *#requireProgress(trial: Trial): Task {
    const { run, requests } = this.#tools;
    const { world, plan, clientNodes } = run;
    const own = requests.senderAt(0);
    const sender = clientNodes.includes(trial.victim ?? 0)
      ? { ...own, node: trial.victim as number }
      : own;
    const failed: Actor[] = [];
    const startNs = world.nowNs();
    for (let stage = trial.stage.resume(); !this.isOver; stage = this.#newStage()) {
      const actor = yield* this.#repeat(trial, sender, stage);
      if (actor?.ending === undefined || actor.ending.type === 'ok' || isRefusal(actor.ending))
        return;
      const { node, operation } = actor.request;
      const { progressMs } = plan.knobs;
      const isExcused = run.workload.system.kindOf?.(node, plan.cluster.nodes)?.progress === false;
      if (progressMs === undefined || isExcused || requests.source.mayHang(operation.f)) return;
      if (!run.succeededKinds.has(operation.f)) return;
      const waitedMs = (world.nowNs() - startNs) / 1e6;
      if (failed.push(actor) >= MIN_CALLS && waitedMs >= progressMs) {
        run.note('stuck', {
          what: 'operation',
          node,
          first: failed[0]?.entry,
          calls: failed.length,
        });
        run.nemesis.decide(`node ${node} stopped serving ${operation.f}`);
        return;
      }
      yield* all([sleep(world, pauseAfterMs(waitedMs)), this.#letOthersWork()]);
    }
  }

  /** The request may wait for another client, such as the holder of a lock. */
  *#letOthersWork(): Task {
    const { requests } = this.#tools;
    const stage = this.#newStage();
    const others = requests.senders.flatMap(
      (sender) => requests.draw(undefined, stage.subject, sender) ?? [],
    );
    yield* all(
      others.filter(({ references }) => references.length === 0).map((one) => stage.send(one)),
    );
  }
}

function mayLeaveStuck({ victim, stage }: Trial): boolean {
  const isUnanswered = ({ ending }: Actor): boolean =>
    ending?.type === 'info' && !isRefusal(ending);
  return victim !== undefined || stage.actors.some(isUnanswered);
}

function sendsOf(planned: PlanCase): Send[] {
  const moves = [planned.main, otherOf(planned) ?? []].flat();
  return moves.flatMap((move) => (move.do === 'send' ? { do: 'send' as const, f: move.f } : []));
}

/** The request runs once on each of the two nodes that cases use. */
const warmUpOf =
  ({ before }: PlanCase) =>
  (main: Send): PlanCase => ({
    kind: 'serial',
    before,
    main,
    other: main,
    order: ['other', 'main'],
    isEager: false,
    after: [],
  });
