/** Lets the time of a world pass while its nodes take the steps of a behaviour. */
import { sleep, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { ComparedStep } from '../plan/behaviour.ts';
import type { RunContext } from './client-runner.ts';

/** The time between two looks at the nodes. */
export const STEP_POLL_MS = 5;

/** `steps` comes from `Lockstep.follow`. Each step becomes an entry of the history. */
export function* followSteps(
  run: Omit<RunContext, 'workload'>,
  steps: Iterator<ComparedStep | undefined, void>,
): Task {
  try {
    for (let next = steps.next(); next.done !== true; next = steps.next()) {
      const { value } = next;
      if (value !== undefined)
        run.recorder.add({ process: 'nemesis', type: 'info', f: 'step', value });
      yield* sleep(run.world, STEP_POLL_MS);
    }
  } catch (error) {
    run.problem(`the behaviour cannot continue: ${messageOf(error)}`);
  }
}
