/** The steps of a fault that makes a living server answer with errors, or late. The service brings the commands. */
import { required } from '../../base/assert.ts';
import { sleep, type Task } from '../../base/task.ts';
import { failureMessageOf, isBug } from '../../base/thrown.ts';
import type { FaultContext, FaultSteps } from '../../harness/interfaces/fault-kind.ts';
import type { World } from '../../harness/interfaces/world.ts';
import { SERVICE_START_MS } from '../../harness/nemesis/own-steps.ts';
import type { CommandsAt, ErrorCommands, ServerAddress } from './description.ts';
import { restartServer } from './servers.ts';

/** How long a fault that acts only once waits for a running statement or a session. */
const SEARCH_MS = 500;
/** How long a fault waits for a session or a commit to catch. */
const CATCH_MS = 3000;
const RETRY_MS = 50;

interface ErrorFault {
  readonly commandsAt: CommandsAt;
  /** It follows the name of the service, if `start` finds nothing to affect. */
  readonly whyMissed: string;
}

export function errorSteps(
  name: string,
  world: World,
  { victims, prng }: FaultContext,
  { commandsAt, whyMissed }: ErrorFault,
): FaultSteps {
  const services = required(world.services, 'the services');
  const service = services.get(name);
  let commands: ErrorCommands | undefined;
  let isOpen = false;
  /** The port of a container changes with a restart. */
  const login = { host: '', port: 0 };
  function operate<T>(run: (own: ErrorCommands) => Promise<T>): Task<T> {
    const use = (at: ServerAddress): Promise<T> => {
      Object.assign(login, at);
      commands ??= commandsAt(login, prng);
      if (commands.heal !== undefined && commands.trial === undefined)
        services.fail(name, 'one of its `errors` has `heal`, but no `trial` to verify it by');
      return run(commands);
    };
    return required(service.operate?.(use), `the commands of ${name}`);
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
    yield* restartServer(world, victims[0] as number);
  }
  const steps: FaultSteps = {
    evidence: `${name} ${whyMissed}`,
    *start() {
      isOpen = true;
      try {
        yield* strike();
        if (commands?.trial !== undefined && !commands.needsRestart) yield* requireEffect();
        if (commands?.catch !== undefined && steps.isMissed !== true) yield* awaitCatch();
      } catch (error) {
        // The settings of a test may forbid these commands.
        steps.evidence = `${name} refused its command: ${failureMessageOf(error)}`;
        steps.isMissed = true;
      }
      if (commands?.needsRestart && steps.isMissed !== true) yield* restart();
    },
    *heal() {
      isOpen = false;
      try {
        yield* operate(async (own) => await own.heal?.());
      } catch (error) {
        // A server that refused the start may refuse the heal too. The trial then has to show that nothing is left.
        if (steps.isMissed !== true || isBug(error)) throw error;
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
