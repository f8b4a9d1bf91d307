/** The types that a user of `drive` sees. */
import type { ModelStep } from '../../spec/kernel/behaviour.ts';
import type { AnyActions, ParamsOf, Step } from '../../spec/kernel/model.ts';

/** Connects a model to one running instance of a system. */
export interface Driver<S = object, Actions = AnyActions<S>> {
  /** One function for each action. It carries out the step, and may be async. Its result is ignored. */
  readonly steps: {
    readonly [Name in keyof Actions]: {
      take(params: ParamsOf<Actions[Name]>, step: Step<S>): unknown;
    }['take'];
  };
  /** Returns the system's state, and may be async. A `Set` counts as a sorted array, and a `Map` as a record. */
  observe(): unknown;
}

/** What `drive` gives to the function that starts a real system. */
export interface RealRun {
  readonly seed: string;
  /** Registers a function that stops or removes something. These run after the behaviour, the last one first, also after a failure. */
  onEnd(stop: () => unknown): void;
}

/** The options of `drive`. With ITF traces, `runs`, `maxSteps`, `scope`, `from` and `shrinkRuns` are refused. */
export interface DriveOptions<S = object, Scope = object, World = 'simulation' | 'real'> {
  /** Default: `simulation`. */
  readonly world?: World;
  /** Of the first behaviour. Default: `1`. */
  readonly seed?: string;
  /** The number of behaviours. Default: 20. */
  readonly runs?: number;
  /** Of one behaviour. Default: 30. */
  readonly maxSteps?: number;
  /** Changes of the model's default scope. */
  readonly scope?: Partial<Scope>;
  /** The name of a state in the model's `starts`. Default: the initial states. */
  readonly from?: string;
  /** The value that `observe` must return in this state. Default: the state without its ghosts. */
  view?(this: void, state: S): unknown;
  /** The time limit of the start, of each step and of each observation. Default: 10 seconds. */
  readonly stepLimitMs?: number;
  /** A state that differs is observed again for this long. Default: 0. */
  readonly settleMs?: number;
  /** The most behaviours that are tried to shrink a failure. Default: 100. */
  readonly shrinkRuns?: number;
  /** Actions that need not be taken, and names of `sometimes` that need not be reached. */
  readonly optional?: readonly string[];
}

/** What a pass of `drive` rests on. */
export interface DriveResult {
  readonly behaviours: number;
  readonly steps: number;
  /** How often each action was taken. */
  readonly actions: Readonly<Record<string, number>>;
}

/** A start and its steps. */
export interface Behaviour<S = object> {
  readonly start: S;
  readonly steps: readonly Step<S>[];
}

/** `drive` rejects with it, unless the call itself is wrong. */
export class DriveError extends Error {
  override readonly name = 'DriveError';
  readonly code:
    | 'differs'
    | 'throws'
    | 'hangs'
    | 'crashes'
    | 'not-simulated'
    | 'model-violated'
    | 'not-exercised';
  /** The option `seed` that repeats the failure. */
  readonly seed: string;
  /** The shortest failing behaviour that was found. Its last step failed. */
  readonly steps: readonly ModelStep[];

  constructor(message: string, found: Pick<DriveError, 'code' | 'seed' | 'steps' | 'cause'>) {
    super(message, found.cause === undefined ? {} : { cause: found.cause });
    this.code = found.code;
    this.seed = found.seed;
    this.steps = found.steps.map(({ action, params }) => ({ action, params }));
  }
}
