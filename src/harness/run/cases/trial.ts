/** Carries out one case, without checking its result. */
import type { Task } from '../../../base/task.ts';
import type { PlanCase } from '../../plan/plan-case.ts';
import { type Hooks, type Performance, perform } from './experiments.ts';
import type { Subject } from './requests.ts';
import { type Played, Stage, type Tools, Unplayable } from './stage.ts';

export interface Trial extends Performance {
  readonly planned: PlanCase;
  readonly stage: Stage;
  /** The main move, and those after it. */
  readonly played: readonly Played[];
  /** Present if the case could not be carried out. */
  readonly whyUnplayable?: string;
}

export interface TrialHooks extends Hooks {
  /** Called when the background work of the main move is done. */
  end(stage: Stage): Task;
}

export function* tryCase(
  tools: Tools,
  planned: PlanCase,
  subject: Subject,
  hooks: TrialHooks,
): Task<Trial> {
  const stage = new Stage(tools, subject);
  try {
    for (const move of planned.before) yield* stage.play(move);
    const performance = yield* perform(stage, planned, hooks);
    yield* stage.settle(planned.kind === 'burst');
    const played = [{ move: planned.main, actor: performance.main, work: tools.calls.work }];
    yield* hooks.end(stage);
    for (const move of planned.after) played.push(yield* stage.play(move));
    return { ...performance, planned, stage, played };
  } catch (error) {
    if (!(error instanceof Unplayable)) throw error;
    return { planned, stage, played: [], isReached: false, whyUnplayable: error.message };
  }
}
