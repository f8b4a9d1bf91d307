/** Runs the steps of a fault that a system brings. A step that throws or hangs becomes a message. */
import { messageOf } from '../../base/thrown.ts';
import type { FaultSteps } from '../interfaces/fault-kind.ts';
import type { World } from '../interfaces/world.ts';
import { probeModes } from '../world/shared/ensemble.ts';

export const STEP_TIMEOUT_MS = 30_000;
/** A service may recover much data at its start, on a busy machine. */
export const SERVICE_START_MS = 300_000;
const RETRY_MS = 150;

type Clock = Pick<World, 'schedule' | 'nowNs'>;
type Finished = (failures: readonly string[]) => void;

/**
 * Waits until the nodes serve. Calls back with the steps to run, which count as missed if a lasting change is there
 * already. With a heal, its verification shows that `verify` can be false.
 */
export function prepareSteps(
  world: World,
  steps: FaultSteps,
  awaited: readonly number[],
  done: (steps: FaultSteps) => void,
): void {
  const { timeoutMs = STEP_TIMEOUT_MS } = steps;
  const evidence =
    'verify() was true before start() already, so it shows no effect; let it ask for something that start() changes';
  awaitNodes(world, awaited, world.nowNs() + timeoutMs * 1e6, () => {
    if (steps.heal !== undefined) {
      done(steps);
      return;
    }
    const finish = once(
      world,
      timeoutMs,
      () => 'verify() did not answer before start()',
      ([doubt]) =>
        done(doubt === undefined ? steps : { ...steps, isMissed: true, evidence: doubt }),
    );
    // An error is no doubt: an old version may not know the question.
    steps.verify((answer) => finish(answer === true ? [evidence] : []));
  });
}

/** The deadline is no failure, because a fault may work on a node that does not serve. */
function awaitNodes(
  world: World,
  nodes: readonly number[],
  deadlineNs: number,
  done: () => void,
): void {
  if (nodes.length === 0 || world.nowNs() >= deadlineNs) {
    done();
    return;
  }
  probeModes(world, nodes, (modes) => {
    const isSilent = [...modes.values()].some(
      (mode) => mode === 'unreachable' || mode === 'not-serving',
    );
    if (isSilent) world.schedule(RETRY_MS, () => awaitNodes(world, nodes, deadlineNs, done));
    else done();
  });
}

/** Calls back exactly once, and never before it has returned. */
export function runStep(
  clock: Clock,
  steps: FaultSteps,
  name: 'start' | 'heal',
  done: Finished,
): void {
  const { timeoutMs = STEP_TIMEOUT_MS } = steps;
  const late = `${name}() did not end within ${timeoutMs} ms; if it needs longer, raise \`timeoutMs\` of the fault`;
  const finish = once(clock, timeoutMs, () => late, done);
  const ended = (error?: string): void =>
    finish(error === undefined ? [] : [`${name}() failed: ${error}`]);
  try {
    if (steps[name] === undefined) ended();
    else steps[name](ended);
  } catch (error) {
    ended(messageOf(error));
  }
}

/** Asks until the fault is in effect after its start, or no longer after its heal. */
export function verifyStep(
  clock: Clock,
  steps: FaultSteps,
  after: 'start' | 'heal',
  done: Finished,
): void {
  const { timeoutMs = STEP_TIMEOUT_MS } = steps;
  const deadlineNs = clock.nowNs() + timeoutMs * 1e6;
  const when = `${timeoutMs} ms after ${after}()`;
  let failure = `verify() had not answered ${when}`;
  const finish = once(clock, timeoutMs, () => failure, done);
  const answered = (answer: boolean | string): void => {
    if (answer === (after === 'start')) {
      finish([]);
      return;
    }
    failure =
      typeof answer === 'string'
        ? `verify() still failed ${when}: ${answer}`
        : `verify() was still ${answer} ${when}, so ${after}() had no visible effect`;
    clock.schedule(RETRY_MS, ask);
  };
  const ask = (): void => {
    if (clock.nowNs() >= deadlineNs) return;
    try {
      steps.verify(answered);
    } catch (error) {
      answered(messageOf(error));
    }
  };
  ask();
}

/** Passes on the first result, or the message of `late` when the time is over. */
function once(clock: Clock, timeoutMs: number, late: () => string, done: Finished): Finished {
  let isDone = false;
  const finish: Finished = (failures) => {
    if (isDone) return;
    isDone = true;
    timer.cancel();
    clock.schedule(0, () => done(failures));
  };
  const timer = clock.schedule(timeoutMs, () => finish([late()]));
  return finish;
}
