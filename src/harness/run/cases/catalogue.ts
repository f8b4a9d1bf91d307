/** Lists the cases of the scenes that a run has learned. */
import {
  type Move,
  otherOf,
  type PlanCase,
  type Send,
  type StepFault,
  spans,
  variants,
} from '../../plan/plan-case.ts';
import {
  areRelated,
  conflicts,
  idOfStep,
  likeliestHolds,
  type Scene,
  type SceneStep,
  sharesData,
  writes,
} from './scenes.ts';
import type { Tools } from './stage.ts';
import { nameOfMove } from './story.ts';

/** More than the usual pools of connections and threads have. */
const BURST_COPIES = 32;
/** A limit such as a capacity or a quota is found if it lies within so many requests. */
const REPEATS = 12;
/** A scene comes after at most so many other requests. */
const DEPTH_MAX = 3;
const READS_MAX = 3;

export const sendOf = (f: string): Send => ({ do: 'send', f });

export const alone = (
  before: readonly Move[],
  main: Move,
  after: readonly Move[] = [],
): PlanCase => ({
  kind: 'alone',
  before,
  main,
  after,
});

/** The requests of a run are new to the application only once. So two of them meet before anything is known about their steps. */
export const firstContact = (f: string): PlanCase => ({
  kind: 'burst',
  copies: 2,
  isSpread: false,
  before: [],
  main: sendOf(f),
  after: [],
});

const isPrefix = (some: readonly Move[], all: readonly Move[]): boolean =>
  JSON.stringify(all.slice(0, some.length)) === JSON.stringify(some);

export class Catalogue {
  readonly scenes: Scene[] = [];
  readonly #tools: Tools;
  /** Each case is listed once. */
  readonly #listed = new Set<string>();

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  get #requests(): readonly Scene[] {
    return this.scenes.filter(({ main }) => main.do === 'send');
  }

  /** Leaves out the cases that were listed before. By default, the whole case identifies it. */
  #fresh(cases: readonly PlanCase[], keyOf: (one: PlanCase) => unknown = (one) => one): PlanCase[] {
    return cases.filter((one) => {
      const key = JSON.stringify(keyOf(one));
      return !this.#listed.has(key) && this.#listed.add(key);
    });
  }

  /** A function of `check` sees only responses, so the reads that show the data follow the case. */
  #movesOf(scene: Scene): Pick<PlanCase, 'before' | 'main' | 'after'> {
    const { before, main } = scene;
    const { workload } = this.#tools.run;
    if (workload.checkers.every(({ invariant, atomic }) => invariant ?? atomic))
      return { before, main, after: [] };
    const reads = this.#requests.filter(
      (other) =>
        workload.clients?.isRead?.(nameOfMove(other.main)) &&
        (other === scene || areRelated(scene, other)),
    );
    const names = [...new Set(reads.map((one) => nameOfMove(one.main)))];
    return { before, main, after: names.slice(0, READS_MAX).map(sendOf) };
  }

  /** Each related request after this one. It may take other steps there. */
  sequences(scene: Scene, among = this.#tools.requests.kinds): PlanCase[] {
    const { main, before } = scene;
    if (main.do !== 'send' || !writes(scene) || before.length >= DEPTH_MAX) return [];
    const kinds = among.filter((f) => {
      const own = this.#requests.filter((other) => nameOfMove(other.main) === f);
      return own.length === 0 || own.some((other) => areRelated(scene, other));
    });
    // A request that runs alone has one entity already.
    const earlier = scene.creates === undefined ? [...before, main] : [...before, main, main];
    return this.#fresh(
      kinds.map((f) =>
        f === main.f
          ? alone([...before, main], main, Array(REPEATS - 2).fill(main))
          : alone(earlier, sendOf(f)),
      ),
    );
  }

  stepwise(scene: Scene): PlanCase[] {
    const { checkers } = this.#tools.run.workload;
    const isWatched = checkers.some(({ invariant }) => invariant?.kind === 'always-empty');
    const commits = scene.steps.filter(({ isCommitted }) => isCommitted);
    const isOfRequest = scene.main.do === 'send';
    return isWatched && isOfRequest && commits.length > 1
      ? [{ kind: 'stepwise', ...this.#movesOf(scene) }]
      : [];
  }

  bursts(scene: Scene): PlanCase[] {
    if (scene.main.do !== 'send' || scene.steps.length < 2) return [];
    const moves = this.#movesOf(scene);
    const cases = [true, false].map(
      (isSpread): PlanCase => ({ kind: 'burst', copies: BURST_COPIES, isSpread, ...moves }),
    );
    return this.#fresh(writes(scene) ? cases : cases.slice(0, 1), (one) => ({
      ...one,
      before: [],
    }));
  }

  /** The steps before which another request may change what the scene has seen, or see what it has changed. */
  #holds(scene: Scene, other: Scene): SceneStep[] {
    const isHidden = !sharesData(scene, other);
    const matters = (step: SceneStep): boolean =>
      isHidden || step.isCommitted || other.steps.some((theirs) => conflicts(step, theirs));
    let hasNews = false;
    const holds = scene.steps.filter((step) => {
      const isWorthIt = hasNews && step.canWait;
      hasNews = (hasNews && !isWorthIt) || matters(step);
      return isWorthIt;
    });
    return likeliestHolds(scene.steps, holds);
  }

  #variantsOf(scene: Scene, other: Scene): Send[] {
    const { requests, run } = this.#tools;
    const send = other.main as Send;
    const isSame = nameOfMove(scene.main) === send.f;
    // Other checks may rely on values that are unique.
    const mayRepeat =
      requests.source.isIdempotent(send.f) || run.workload.checkers.every(({ atomic }) => atomic);
    const hasTwins = other.references.some((reference) => reference.endsWith(':2'));
    const applies = {
      copy: isSame && mayRepeat,
      swapped: hasTwins,
      sibling: isSame && !hasTwins && other.references.length > 0,
      follower: other.references.includes(scene.creates ?? ''),
      stranger: requests.source.hasLogin && run.plan.clients.length > 1,
    };
    const names = variants.filter((name) => applies[name]);
    return [send, ...names.map((variant) => ({ ...send, variant }))];
  }

  /** The other request runs in the state that the later of the two scenes needs. */
  pairs(scene: Scene, isWithItself: boolean): PlanCase[] {
    const { main } = scene;
    const { requests } = this.#tools;
    if (main.do === 'restart' && main.node === requests.senderAt(0).node) return [];
    const others = this.#requests.filter(
      (other) =>
        (nameOfMove(other.main) === nameOfMove(main)) === isWithItself && areRelated(scene, other),
    );
    return this.#fresh(
      others.flatMap((other) => {
        const isDeeper =
          !isWithItself && main.do === 'send' && isPrefix(scene.before, other.before);
        const moves = { ...this.#movesOf(scene), ...(isDeeper && { before: other.before }) };
        return this.#variantsOf(scene, other).flatMap((send) =>
          this.#holds(scene, other)
            .filter((one) => one.isInBackground || send.variant !== 'follower')
            .map(({ step }): PlanCase => ({ kind: 'pair', step, other: send, ...moves })),
        );
      }),
    );
  }

  /** A step gets its faults in the first scene that has it. */
  faults(scene: Scene): PlanCase[] {
    const { faults } = this.#tools;
    const { steps, main } = scene;
    const moves = this.#movesOf(scene);
    const hasBackground = steps.some(({ isInBackground }) => isInBackground);
    const cases = steps.flatMap(({ step, node, canWait, isCommitted, isInBackground }, index) => {
      const isAllowed = (fault: StepFault | 'delay'): boolean =>
        faults.allows(faults.nameOf(fault, step.service, node), node);
      const wanted = {
        error: canWait,
        'lost-reply': isCommitted,
        // A node that is starting is restarted by its first fault already.
        kill: isCommitted && main.do !== 'restart',
      };
      const own = (['lost-reply', 'kill', 'error'] as const)
        .filter((fault) => wanted[fault] && isAllowed(fault))
        .map((fault): PlanCase => ({ kind: 'fault', step, fault, ...moves }));
      const mayBeOvertaken =
        hasBackground &&
        !isInBackground &&
        canWait &&
        steps.slice(0, index).some((one) => one.isCommitted);
      return mayBeOvertaken && isAllowed('delay')
        ? [{ kind: 'delay', step, ...moves } as const, ...own]
        : own;
    });
    return this.#fresh([...cases, ...this.#serviceFaults(scene)], stepKeyOf);
  }

  #serviceFaults(scene: Scene): PlanCase[] {
    const { faults, run } = this.#tools;
    const moves = this.#movesOf(scene);
    const rivals = this.#requests.filter((other) => writes(other) && areRelated(scene, other));
    const names = new Set(rivals.map(({ main }) => nameOfMove(main)));
    return scene.steps.flatMap(({ step, node, canWait }) => {
      const own = canWait ? run.world.services?.get(step.service).callFaults?.at(step.name) : [];
      return (own ?? [])
        .filter(({ name }) => faults.allows(`${step.service}-${name}`, node))
        .flatMap(({ name: fault, isLasting }): PlanCase[] => {
          const plain = { kind: 'service-fault', step, fault, ...moves } as const;
          return [
            plain,
            ...Array.from(isLasting ? names : [], (f) => ({ ...plain, other: sendOf(f) })),
          ];
        });
    });
  }

  /** Time passes after all requests have run. They then come again, twice. */
  passages(): PlanCase[] {
    const firsts = this.#requests
      .filter((one) => writes(one) && one.before.length === 0)
      .map(({ main }) => main);
    return spans.map((span) => alone(firsts, { do: 'skip-time', span }, [...firsts, ...firsts]));
  }

  /**
   * Time passes after the scene, and the related requests come on its entities. Each skip makes the services work, so a shorter span than
   * the longest is tried only if a timer has acted after it.
   */
  passagesAfter(scene: Scene): PlanCase[] {
    if (scene.main.do !== 'send' || !writes(scene)) return [];
    const related = this.#requests.filter((other) => other !== scene && areRelated(scene, other));
    const names = new Set([...related, scene].map(({ main }) => nameOfMove(main)));
    const withTimers = this.scenes.flatMap(({ main }) =>
      main.do === 'skip-time' ? main.span : [],
    );
    return Array.from(new Set([...withTimers, 'month' as const]), (span) =>
      alone([...scene.before, scene.main], { do: 'skip-time', span }, Array.from(names, sendOf)),
    );
  }

  /** The node of a waiting step might as well be paused. */
  longWaits(scene: Scene): PlanCase[] {
    const { faults } = this.#tools;
    const isAllowed = ({ step: { service }, node }: SceneStep): boolean =>
      (['pause', 'delay'] as const).every((fault) =>
        faults.allows(faults.nameOf(fault, service, node), node),
      );
    const steps = writes(scene) && scene.main.do !== 'restart' ? scene.steps.slice(1) : [];
    const { before, main } = scene;
    const cases = steps
      .filter((step) => step.canWait && step.effect !== 'commit' && isAllowed(step))
      .map(({ step }): PlanCase => ({ kind: 'time', step, before, main, after: [] }));
    return this.#fresh(cases, stepKeyOf);
  }
}

const stepKeyOf = (one: PlanCase): unknown =>
  'step' in one && [
    one.kind,
    'fault' in one && one.fault,
    otherOf(one)?.f,
    nameOfMove(one.main),
    idOfStep(one.step),
  ];
