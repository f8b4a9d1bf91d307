/** What the steps of an operator share: clients that no history records, and tasks that wait for one step after the other. */
import type { FaultKind, FaultSteps } from '../../../../harness/interfaces/fault-kind.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { Program, ProgramOutcome } from '../../../../program/program.ts';

/** Yields steps that call back. A simulation cannot await. */
export type Task<T> = Generator<(resume: (value: unknown) => void) => void, T, unknown>;

/** Other faults may leave the ensemble without a leader for this long. */
export const PATIENCE_MS = 90_000;
const RETRY_MS = 200;
const ADMINISTRATOR = 1_000_001;
const SESSION_MS = 4000;

export function* until<T>(step: (done: (value: T) => void) => void): Task<T> {
  return (yield step) as T;
}

export function perform<T>(task: Task<T>, done: (value: T) => void): void {
  const resume = (value?: unknown): void => {
    const step = task.next(value);
    if (step.done === true) done(step.value);
    else step.value(resume);
  };
  resume();
}

/** Repeats an attempt as long as it returns a problem. Returns the last problem if the time is over. */
export function* insist(
  world: World,
  attempt: () => Task<string | undefined>,
): Task<string | undefined> {
  const limitNs = world.nowNs() + PATIENCE_MS * 1e6;
  for (;;) {
    const problem = yield* attempt();
    if (problem === undefined || world.nowNs() >= limitNs) return problem;
    yield* until<void>((done) => world.schedule(RETRY_MS, done));
  }
}

/** Runs a program in a new session. Returns the problem that it returns or throws. */
export function* inSession(
  world: World,
  servers: readonly number[],
  program: Program<string | undefined>,
): Task<string | undefined> {
  const label = `administrator/${world.nowNs()}`;
  const client = world.openClient({
    id: ADMINISTRATOR,
    servers,
    sessionTimeoutMs: SESSION_MS,
    label,
  });
  const outcome = yield* until<ProgramOutcome>((done) => {
    const timer = world.schedule(3 * SESSION_MS, () => {
      run.cancel();
      done({ ok: false, error: 'no answer' });
    });
    const run = client.run(program, (ended) => {
      timer.cancel();
      world.schedule(0, () => done(ended));
    });
  });
  client.drop();
  return outcome.ok ? (outcome.value as string | undefined) : String(outcome.error);
}

/** The steps of a fault whose tasks end well only when the servers have shown the effect. */
export function stepsOf(
  evidence: string,
  start: Task<string | undefined>,
  heal?: Task<string | undefined>,
): FaultSteps {
  let isInEffect = false;
  const step =
    (task: Task<string | undefined>, isStart: boolean): FaultSteps['start'] =>
    (done) =>
      perform(task, (problem) => {
        if (problem === undefined) isInEffect = isStart;
        done(problem);
      });
  return {
    evidence,
    timeoutMs: 2 * PATIENCE_MS,
    start: step(start, true),
    ...(heal && { heal: step(heal, false) }),
    verify: (done) => done(isInEffect),
  };
}

/** In the lane of disks, an operator's work overlaps with crashes, partitions and faults of clients. */
export const operatorFault = {
  needs: [],
  lane: 'disk',
  isSpecial: true,
  uses: 'operator',
} satisfies Partial<FaultKind>;
