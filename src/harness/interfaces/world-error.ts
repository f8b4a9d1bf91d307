/** The error of a world that could not do what it was asked for. Any other error is a bug of the harness. */
import { type Task, until } from '../../base/task.ts';
import type { Done } from './primitives.ts';

/** For example, a node cannot be started, or the node that should be paused does not run. */
export class WorldError extends Error {
  override readonly name = 'WorldError';
}

/** Waits for a step inside a world, which calls back with the message of its error. */
export function* untilCarriedOut(step: (done: Done) => void): Task {
  const error = yield* until<string | undefined>((done) => {
    step(done);
  });
  if (error !== undefined) throw new WorldError(error);
}

/** Returns the message of the WorldError that the task throws, or undefined if it succeeds. Other errors propagate. */
export function* failureOf(task: Task): Task<string | undefined> {
  try {
    yield* task;
    return undefined;
  } catch (error) {
    // The world may come from another bundle, which has its own copy of the class.
    if (error instanceof Error && error.name === 'WorldError') return error.message;
    throw error;
  }
}
