/** Lets async code wait for a task, such as the start of a real world. */
import { start, type Task } from '../../base/task.ts';

export function promised<T>(task: Task<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    // Nothing can cancel the task, so it either returns or fails.
    start(task, (outcome) => {
      if (outcome.state === 'returned') resolve(outcome.value);
      if (outcome.state === 'failed') reject(outcome.error);
    });
  });
}
