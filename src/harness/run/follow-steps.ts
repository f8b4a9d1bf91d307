/** Lets the time of a world pass while its nodes take the steps of a behaviour. */
import { messageOf } from '../../base/thrown.ts';
import type { ComparedStep } from '../plan/behaviour.ts';
import type { RunContext } from './client-runner.ts';

/** The time between two looks at the nodes. */
export const STEP_POLL_MS = 5;

/** `steps` comes from `Lockstep.follow`. Each step becomes an entry of the history. */
export function followSteps(
  steps: Iterator<ComparedStep | undefined, void>,
  run: RunContext,
  done: () => void,
): void {
  try {
    const next = steps.next();
    if (next.done !== true) {
      const { value } = next;
      if (value !== undefined)
        run.recorder.add({ process: 'nemesis', type: 'info', f: 'step', value });
      run.world.schedule(STEP_POLL_MS, () => followSteps(steps, run, done));
      return;
    }
  } catch (error) {
    run.problem(`the behaviour cannot go on: ${messageOf(error)}`);
  }
  done();
}
