/** The steps of a fault that makes a living server answer with errors, or late. The service brings the commands. */
import type { Prng } from '../../base/prng.ts';
import { sleep, type Task, until, untilDone } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { FaultSteps } from '../interfaces/fault-kind.ts';
import type {
  CommandsAt,
  HostAndPort,
  RefusalCommands,
  ServiceTarget,
} from '../interfaces/service-program.ts';
import type { World } from '../interfaces/world.ts';
import { SIGTERM_GRACE_MS } from './faults.ts';
import { SERVICE_START_MS } from './own-steps.ts';

/** How long a fault that acts only once waits for a running statement or a session. */
const SEARCH_MS = 500;
/** How long a fault waits for a session or a commit to catch. */
const CATCH_MS = 3000;
const RETRY_MS = 50;

interface Scene {
  readonly name: string;
  readonly service: ServiceTarget;
  readonly world: World;
  readonly prng: Prng;
}

const isOwnMistake = (error: unknown): boolean =>
  error instanceof TypeError || error instanceof ReferenceError;

export function refusalSteps(
  { name, service, world, prng }: Scene,
  commandsAt: CommandsAt,
): FaultSteps {
  let commands: RefusalCommands | undefined;
  let isOpen = false;
  /** The port of a container changes with a restart. */
  const login = { host: '', port: 0 };
  function* operate<T>(run: (own: RefusalCommands) => Promise<T>): Task<T> {
    const use = (at: HostAndPort): Promise<T> => {
      Object.assign(login, at);
      commands ??= commandsAt(login, prng);
      return run(commands);
    };
    const result = yield* until<{ readonly value: T } | { readonly error: unknown }>((done) =>
      service.operate?.(use, done),
    );
    if ('error' in result) throw result.error;
    return result.value;
  }
  function* strike(): Task {
    const deadlineNs = world.nowNs() + SEARCH_MS * 1e6;
    for (;;) {
      const struck = yield* operate((own) => own.start());
      if (struck !== undefined) steps.evidence = `${name} ${struck}`;
      if (struck !== undefined || commands?.heal !== undefined) return;
      if (world.nowNs() >= deadlineNs) break;
      yield* sleep(world, RETRY_MS);
    }
    steps.isMissed = true;
  }
  function* awaitCatch(): Task {
    const deadlineNs = world.nowNs() + CATCH_MS * 1e6;
    while (world.nowNs() < deadlineNs) {
      const caught = yield* operate(async (own) => await own.catch?.());
      if (caught !== undefined) {
        steps.evidence = `${name} ${caught}`;
        return;
      }
      yield* sleep(world, RETRY_MS);
    }
    steps.isMissed = true;
    steps.evidence = `${name} had no session or commit that the fault could affect`;
  }
  /** A server may accept the commands although one of its settings takes their effect away. */
  function* requireEffect(): Task {
    if ((yield* operate(async (own) => await own.trial?.())) !== undefined) return;
    steps.isMissed = true;
    steps.evidence = `${name} accepted the command, but its settings keep it from having an effect`;
  }
  function* restart(): Task {
    steps.timeoutMs = SERVICE_START_MS;
    yield* untilDone((done) => service.change({ action: 'kill', graceMs: SIGTERM_GRACE_MS }, done));
    yield* untilDone((done) => service.change({ action: 'start' }, done));
  }
  const steps: FaultSteps = {
    evidence: `${name} had no waiting statement or session to end`,
    *start() {
      isOpen = true;
      try {
        yield* strike();
        if (commands?.trial !== undefined && !commands.needsRestart) yield* requireEffect();
        if (commands?.catch !== undefined && steps.isMissed !== true) yield* awaitCatch();
      } catch (error) {
        if (isOwnMistake(error)) throw error;
        // The settings of a test may forbid these commands.
        steps.isMissed = true;
        steps.evidence = `${name} refused its command: ${messageOf(error)}`;
      }
      if (commands?.needsRestart && steps.isMissed !== true) yield* restart();
    },
    *heal() {
      isOpen = false;
      try {
        yield* operate(async (own) => await own.heal?.());
      } catch (error) {
        // A server that refused the start may refuse the heal too. The trial then has to show that nothing is left.
        if (steps.isMissed !== true || isOwnMistake(error)) throw error;
      }
    },
    *verify() {
      if ((steps.isMissed === true && isOpen) || commands?.trial === undefined) return isOpen;
      const refusal = yield* operate(async (own) => await own.trial?.());
      if (refusal !== undefined && commands.catch === undefined)
        steps.evidence = `${name} responds: ${refusal}`;
      return refusal !== undefined;
    },
  };
  return steps;
}
