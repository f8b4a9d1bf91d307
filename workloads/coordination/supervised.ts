/**
 * Runs a recipe within another program, and looks from time to time whether it waits in vain. A server sends the event of
 * a change before any answer that shows the change. So if the client can read a change, and the recipe has no event of it
 * by then, the recipe will never notice it.
 */
import { CancelledError, type ClientCall, type Program } from '../../src/client/core/program.ts';
import { zk } from '../../src/client/core/zk.ts';

const LOOK_EVERY_MS = 100;

/** Without a `value` the recipe has not ended. `missed`: the change that it did not notice. */
export interface Supervised<T> {
  readonly value?: T;
  readonly missed?: string;
}

type Step<T> = IteratorResult<ClientCall, T>;

/**
 * `look` is called while the recipe waits for a watch. It returns a change that should end this waiting, or undefined. The
 * recipe is cancelled after `forMs`.
 */
export function* supervised<T>(
  recipe: Program<T>,
  look: () => Program<string | undefined>,
  forMs = Number.POSITIVE_INFINITY,
): Program<Supervised<T>> {
  let step = recipe.next();
  const untilMs = (yield* zk.now()) + forMs;
  try {
    while (step.done !== true) {
      const call = step.value;
      const waitMs = call.call === 'await-watch' ? (call.timeoutMs ?? Infinity) : 0;
      if (call.call !== 'await-watch' || waitMs <= LOOK_EVERY_MS) {
        step = yield* perform(recipe, call);
        continue;
      }
      let fired = yield { ...call, timeoutMs: LOOK_EVERY_MS };
      if (fired === undefined) {
        const missed = yield* look();
        fired = yield { ...call, timeoutMs: 0 };
        if (fired === undefined && missed !== undefined) return { missed };
        if ((yield* zk.now()) >= untilMs) return {};
      }
      if (fired !== undefined) step = recipe.next(fired);
      else if (call.timeoutMs !== undefined) {
        step = { done: false, value: { ...call, timeoutMs: waitMs - LOOK_EVERY_MS } };
      }
    }
    return { value: step.value };
  } finally {
    yield* cancel(recipe);
  }
}

/** Does nothing to a recipe that has ended. */
function* cancel(recipe: Program<unknown>): Program<void> {
  const cancelled = new CancelledError();
  try {
    let step = recipe.throw(cancelled);
    while (step.done !== true) step = yield* perform(recipe, step.value);
  } catch (error) {
    if (error !== cancelled) throw error;
  }
}

function* perform<T>(recipe: Program<T>, call: ClientCall): Program<Step<T>> {
  let answer: unknown;
  try {
    answer = yield call;
  } catch (error) {
    return recipe.throw(error);
  }
  return recipe.next(answer);
}
