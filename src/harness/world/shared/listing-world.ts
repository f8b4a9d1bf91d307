/** The base of all worlds. It carries out `inject` and `probe` by the world's list of primitives. */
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

type Answer = (result: ProbeResult) => void;

/** The steps of any primitive. The table of primitives decides which of them gets an injection. */
interface AnySteps {
  apply(injection: Injection, done: Done): void;
  undo(injection: Injection, done: Done): void;
  probe(probe: Probe, done: Answer): void;
}

export abstract class ListingWorld {
  #primitives: Primitives | undefined;

  abstract schedule(delayMs: number, action: () => void): { cancel(): void };
  /** Called once, after the constructor. */
  protected abstract listPrimitives(): Primitives;
  /** Asks a node, as a client would, whether it serves. */
  protected abstract probeMode(node: number, done: Answer): void;

  /** The primitives that this world supports. */
  get primitives(): Primitives {
    this.#primitives ??= this.listPrimitives();
    return this.#primitives;
  }

  /** Applies or undoes a primitive. A gap prevents only the first, so a node that ended by itself can still be started. */
  inject(injection: Injection, done: Done): void {
    const { action } = injection;
    const isOfClient = 'client' in injection;
    const [applied] = primitivesWith('apply', action, isOfClient);
    const gap = applied && gapIn(this.primitives, applied);
    const steps = this.#stepsOf(applied ? [applied] : primitivesWith('undo', action, isOfClient));
    if (steps !== undefined && gap === undefined) {
      steps[applied ? 'apply' : 'undo'](injection, done);
      return;
    }
    const why = gap ?? 'this world does not support it';
    this.schedule(0, () => done(`${action} cannot be injected here: ${why}`));
  }

  /** Observes a fault from the victim's side. */
  probe(probe: Probe, done: Answer): void {
    if (probe.probe === 'mode') {
      this.probeMode(probe.node, done);
      return;
    }
    const steps = this.#stepsOf(primitivesWith('probe', probe.probe, 'client' in probe));
    if (steps === undefined) this.schedule(0, () => done(unanswered(probe.probe)));
    else steps.probe(probe, done);
  }

  #stepsOf(names: readonly Primitive[]): AnySteps | undefined {
    const listed = names.map((name) => this.primitives[name]);
    return listed.find((one) => typeof one === 'object') as AnySteps | undefined;
  }
}

/** A result that no expectation accepts. */
export function unanswered(probe: Exclude<Probe['probe'], 'mode'>): ProbeResult {
  if (probe === 'clock') return { probe, wallOffsetMs: Number.NaN, monotonicDriftMs: 0 };
  if (probe === 'delay' || probe === 'disk') return { probe, delayMs: Infinity };
  return probe === 'loss' ? { probe, percent: 100 } : { probe, state: 'unknown' };
}
