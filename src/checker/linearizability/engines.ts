/** The exact engines under one name each. */
import type { History } from '../history/columns.ts';
import type { Model } from '../models/model.ts';
import { type Budget, Meter } from './budget.ts';
import {
  DEFAULT_REDUCTIONS,
  type Reductions,
  type Refutation,
  refuteFreely,
  searchJit,
} from './jit.ts';
import { type EngineResult, type Problem, problemOf } from './problem.ts';
import { StateSpace } from './state-space.ts';
import { searchWgl } from './wgl.ts';
import { searchWindows } from './window.ts';

/** `plain`: Wing, Gong and Lowe's search without any reduction. */
export type ExactEngine = 'jit' | 'wgl' | 'plain';

export interface Run {
  readonly result: EngineResult;
  readonly steps: number;
}

export interface WindowRun {
  readonly order: Int32Array | undefined;
  readonly steps: number;
}

export interface FreeRun {
  readonly result: Refutation | undefined;
  readonly isUndecided: boolean;
  readonly steps: number;
}

/** Runs engines on histories that share their dictionaries. Facts learned about the model are reused. */
export class Engines {
  readonly model: Model;
  readonly #space: StateSpace;
  readonly #reductions: Reductions;

  constructor(model: Model, reductions: Partial<Reductions> = {}) {
    this.model = model;
    this.#space = new StateSpace(model);
    this.#reductions = { ...DEFAULT_REDUCTIONS, ...reductions };
  }

  run(
    engine: ExactEngine,
    history: History,
    budget: Budget,
    reductions: Partial<Reductions> = {},
  ): Run {
    const meter = new Meter(budget);
    const problem = this.#problemOf(history, meter, engine !== 'plain');
    const result =
      engine === 'jit'
        ? searchJit(problem, meter, { ...this.#reductions, ...reductions })
        : searchWgl(problem, meter, engine === 'wgl');
    return { result, steps: meter.steps };
  }

  /**
   * A quick attempt to refute a history with many crashed operations. Without a result the history may be good or bad.
   * `isUndecided`: the search did not come to an end.
   */
  refuteFreely(history: History, budget: Budget): FreeRun {
    const meter = new Meter(budget);
    const result = refuteFreely(this.#problemOf(history, meter), meter, this.#reductions);
    const isUndecided = result === undefined && meter.steps >= budget.maxSteps;
    return { result, isUndecided, steps: meter.steps };
  }

  /** A quick attempt to find an order of a history with many crashed operations. Without an order the history may be good or bad. */
  searchWindows(history: History, budget: Budget): WindowRun {
    const meter = new Meter(budget);
    const order = searchWindows(this.#problemOf(history, meter), meter);
    return { order, steps: meter.steps };
  }

  #problemOf(history: History, meter: Meter, isReduced = true): Problem {
    this.#space.chargeTo(meter);
    const given = isReduced ? (this.model.simplify?.(history) ?? history) : history;
    return problemOf(this.#space, given, isReduced);
  }
}
