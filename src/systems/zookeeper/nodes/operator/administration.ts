/** What the steps of an operator share: clients that no history records, and patience. */
import { now, sleep, type Task, until } from '../../../../base/task.ts';
import type { FaultKind, FaultSteps } from '../../../../harness/interfaces/fault-kind.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { Program, ProgramOutcome } from '../../../../program/program.ts';

/** Other faults may leave the ensemble without a leader for this long. */
export const PATIENCE_MS = 90_000;
const RETRY_MS = 200;
const ADMINISTRATOR = 1_000_001;
const SESSION_MS = 4000;

/** Repeats an attempt as long as it returns a problem. Returns the last problem if the time is over. */
export function* insist(
  world: World,
  attempt: () => Task<string | undefined>,
): Task<string | undefined> {
  const limitNs = world.nowNs() + PATIENCE_MS * 1e6;
  for (;;) {
    const problem = yield* attempt();
    if (problem === undefined || world.nowNs() >= limitNs) return problem;
    yield* sleep(world, RETRY_MS);
  }
}

/** Runs a program in a new session. Returns the problem that it returns or throws. */
export function* inSession(
  world: World,
  servers: readonly number[],
  program: Program<string | undefined>,
): Task<string | undefined> {
  const label = `administrator/${world.nowNs()}`;
  const client = world.connect({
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
  function* run(task: Task<string | undefined>, isStart: boolean): Task {
    const problem = yield* task;
    if (problem !== undefined) throw new Error(problem);
    isInEffect = isStart;
  }
  return {
    evidence,
    timeoutMs: 2 * PATIENCE_MS,
    start: () => run(start, true),
    ...(heal && { heal: () => run(heal, false) }),
    verify: () => now(isInEffect),
  };
}

/** In the lane of disks, an operator's work overlaps with crashes, partitions and faults of clients. */
export const operatorFault = {
  lane: 'disk',
  occasion: 'on-request',
  needs: [{ of: 'operator' }],
} as const satisfies Partial<FaultKind>;
