/** The base of all worlds. It keeps the listeners, and carries out `inject` and `probe` by the primitives of the group that they name. */

import { type Cancellable, now, type Task, until } from '../../../base/task.ts';
import {
  type Done,
  gapIn,
  type Injection,
  type Primitive,
  type Primitives,
  type Probe,
  type ProbeResult,
  primitivesWith,
} from '../../interfaces/primitives.ts';
import type {
  Answer,
  AnswerTo,
  Links,
  Question,
  Retransmissions,
} from '../../interfaces/questions.ts';
import type { UsedServices } from '../../interfaces/used-services.ts';
import type { WorldEvents } from '../../interfaces/world.ts';
import { untilCarriedOut } from '../../interfaces/world-error.ts';

type Observed = (result: ProbeResult) => void;

/** The steps of any primitive. The table of primitives decides which of them gets an injection. */
interface AnySteps {
  apply(injection: Injection, done: Done): void;
  undo(injection: Injection, done: Done): void;
  probe(probe: Probe, done: Observed): void;
}

export abstract class BaseWorld {
  readonly services: UsedServices | undefined = undefined;
  readonly #listeners = new Map<keyof WorldEvents, ((event: never) => void)[]>();
  #primitives: Primitives | undefined;

  abstract schedule(delayMs: number, action: () => void): Cancellable;
  /** Called once, after the constructor. */
  protected abstract listPrimitives(): Primitives;
  /** Asks a node, as a client would, whether it serves. */
  protected abstract probeMode(node: number, done: Observed): void;

  /** The primitives that this world supports. */
  get primitives(): Primitives {
    this.#primitives ??= this.listPrimitives();
    return this.#primitives;
  }

  on<Type extends keyof WorldEvents>(
    type: Type,
    listener: (event: WorldEvents[Type]) => void,
  ): void {
    const listeners = this.#listeners.get(type) ?? [];
    listeners.push(listener);
    this.#listeners.set(type, listeners);
  }

  protected emit<Type extends keyof WorldEvents>(type: Type, event: WorldEvents[Type]): void {
    const listeners = this.#listeners.get(type);
    if (listeners === undefined) return;
    for (const listener of listeners) listener(event as never);
  }

  inject(injection: Injection): Task {
    return untilCarriedOut((done) => this.carryOut(injection, done));
  }

  probe<Asked extends Question>(question: Asked): Task<AnswerTo<Asked>> {
    return this.#answer(question) as Task<AnswerTo<Asked>>;
  }

  *#answer(question: Question): Task<Answer> {
    switch (question.probe) {
      case 'agreement':
        return { probe: question.probe, missing: yield* this.missingAgreement() };
      case 'used-links':
        return { probe: question.probe, links: yield* this.usedLinks() };
      case 'retransmissions':
        return { probe: question.probe, counts: yield* this.retransmissions() };
      default:
        return yield* until<ProbeResult>((done) => this.observe(question, done));
    }
  }

  /** By default, nodes that all serve also agree on it. */
  protected missingAgreement(): Task<string | undefined> {
    return now(undefined);
  }

  /** By default, a world does not see its traffic. */
  protected usedLinks(): Task<Links | undefined> {
    return now(undefined);
  }

  /** By default, connections go on as soon as a fault is healed. */
  protected retransmissions(): Task<Retransmissions> {
    return now(new Map());
  }

  /** Applies or undoes a primitive. A gap prevents only the first, so a node that ended by itself can still be started. */
  protected carryOut(injection: Injection, done: Done): void {
    const { action } = injection;
    const isOfClient = 'client' in injection;
    const [applied] = primitivesWith('apply', action, isOfClient);
    const primitives = this.#primitivesAt(injection);
    const gap = applied && gapIn(primitives, applied);
    const names = applied ? [applied] : primitivesWith('undo', action, isOfClient);
    const steps = stepsOf(primitives, names);
    if (steps !== undefined && gap === undefined) {
      steps[applied ? 'apply' : 'undo'](injection, done);
      return;
    }
    const why = gap ?? 'this world does not support it';
    this.schedule(0, () => done(`${action} cannot be injected here: ${why}`));
  }

  /** Observes a fault from the victim's side. */
  protected observe(probe: Probe, done: Observed): void {
    if (probe.probe === 'mode') {
      this.probeMode(probe.node, done);
      return;
    }
    const steps = stepsOf(
      this.#primitivesAt(probe),
      primitivesWith('probe', probe.probe, 'client' in probe),
    );
    if (steps === undefined) this.schedule(0, () => done(unanswered(probe.probe)));
    else steps.probe(probe, done);
  }

  /** Each group has its own primitives, because its nodes may run in another way than the system's. */
  #primitivesAt(place: Injection | Probe): Primitives {
    return this.services?.groupAt(place)?.primitives ?? this.primitives;
  }
}

function stepsOf(primitives: Primitives, names: readonly Primitive[]): AnySteps | undefined {
  const listed = names.map((name) => primitives[name]);
  return listed.find((one) => typeof one === 'object') as AnySteps | undefined;
}

/** A result that no expectation accepts. */
export function unanswered(probe: Exclude<Probe['probe'], 'mode'>): ProbeResult {
  if (probe === 'clock') return { probe, wallOffsetMs: Number.NaN, monotonicDriftMs: 0 };
  if (probe === 'delay' || probe === 'disk') return { probe, delayMs: Infinity };
  return probe === 'loss' ? { probe, percent: 100 } : { probe, state: 'unknown' };
}
