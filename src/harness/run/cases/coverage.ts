/** Counts what the cases have covered, so that a pass can say what it rests on. */
import type { CaseCoverage } from '../../interfaces/cases.ts';
import { type PlanCase, skipsTime } from '../../plan/plan-case.ts';
import { idOfStep, type Scene } from './scenes.ts';
import { describeStep, nameOfMove } from './story.ts';
import type { Trial } from './trial.ts';

const KINDS: Readonly<Record<PlanCase['kind'], string>> = {
  alone: 'alone',
  stepwise: 'alone',
  serial: 'alone',
  fault: 'fault',
  'service-fault': 'fault',
  pair: 'pair',
  delay: 'pair',
  time: 'time',
  burst: 'burst',
};

const kindOf = (planned: PlanCase): string => (skipsTime(planned) ? 'time' : KINDS[planned.kind]);

export class Coverage {
  readonly #ran: string[] = [];
  readonly #steps = new Set<string>();
  readonly #reached = new Set<string>();
  /** The descriptions of the steps that a case has missed. */
  readonly #missed = new Map<string, string>();
  /** By the name of a request. */
  readonly #obstacles = new Map<string, string>();
  readonly #withScene = new Set<string>();

  addScene({ main, steps }: Scene): void {
    this.#withScene.add(nameOfMove(main));
    for (const { step } of steps) this.#steps.add(`${nameOfMove(main)} ${idOfStep(step)}`);
  }

  addTrial({ planned, isReached, whyUnplayable, main }: Trial): void {
    const name = nameOfMove(planned.main);
    this.#ran.push(kindOf(planned));
    if (planned.main.do === 'send') {
      const { type, error } = main?.ending ?? {};
      const outcome =
        type === 'ok'
          ? 'Umpire saw no call to a service (it cannot read TLS)'
          : `it failed with ${error}`;
      this.#obstacles.set(name, whyUnplayable ?? outcome);
    }
    if (!('step' in planned)) return;
    const id = `${name} ${idOfStep(planned.step)}`;
    if (isReached) this.#reached.add(id);
    else this.#missed.set(id, `${describeStep(planned.step)} of ${name}`);
  }

  get gaps(): string[] {
    return [...this.#obstacles]
      .filter(([name]) => !this.#withScene.has(name))
      .map(([name, why]) => `the steps of ${name}, because ${why}`);
  }

  /** `left` are the cases for which there was no time. */
  summary(left: readonly PlanCase[]): Pick<CaseCoverage, 'kinds' | 'steps' | 'unreached'> {
    const all = [...this.#ran, ...left.map(kindOf)];
    const count = (some: readonly string[], kind: string): number =>
      some.filter((one) => one === kind).length;
    const kinds = [...new Set(Object.values(KINDS))].filter((kind) => all.includes(kind));
    return {
      kinds: Object.fromEntries(
        kinds.map((kind) => [kind, { ran: count(this.#ran, kind), known: count(all, kind) }]),
      ),
      steps: this.#steps.size,
      unreached: [...this.#missed].flatMap(([id, text]) => (this.#reached.has(id) ? [] : text)),
    };
  }
}
