/** The steps of a fault that makes a living server answer with errors. The service brings the commands. */
import type { Prng } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import type { FaultSteps } from '../interfaces/fault-kind.ts';
import type { Done } from '../interfaces/primitives.ts';
import type {
  Refusal,
  RefusalCommands,
  Refusals,
  ServiceTarget,
} from '../interfaces/service-program.ts';
import type { World } from '../interfaces/world.ts';

/** A fault that strikes once looks so long for a statement or a session. */
const SEARCH_MS = 500;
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
  commandsAt: Refusals[Refusal],
): FaultSteps {
  let commands: RefusalCommands | undefined;
  let isOpen = false;
  const operate = <T>(
    run: (own: RefusalCommands) => Promise<T>,
    answered: (value: T) => void,
    failed: (message: string, error: unknown) => void,
  ): void =>
    service.operate?.(
      (at) => {
        commands ??= commandsAt(at, prng);
        return run(commands);
      },
      (answer) =>
        'value' in answer ? answered(answer.value) : failed(messageOf(answer.error), answer.error),
    );
  const strike = (untilNs: number, done: Done): void => {
    const started = (struck: string | undefined): void => {
      const hasMissed = struck === undefined && commands?.heal === undefined;
      if (hasMissed && world.nowNs() < untilNs) {
        world.schedule(RETRY_MS, () => strike(untilNs, done));
        return;
      }
      if (struck !== undefined) steps.evidence = `${name} ${struck}`;
      steps.isMissed ||= hasMissed;
      done();
    };
    // The settings of a test may forbid these commands.
    const refused = (message: string, error: unknown): void => {
      if (isOwnMistake(error)) {
        done(message);
        return;
      }
      Object.assign(steps, { isMissed: true, evidence: `${name} refused its command: ${message}` });
      done();
    };
    operate((own) => own.start(), started, refused);
  };
  const steps = {
    evidence: `${name} had no waiting statement or session to end`,
    isMissed: false,
    start(done: Done): void {
      isOpen = true;
      strike(world.nowNs() + SEARCH_MS * 1e6, done);
    },
    heal(done: Done): void {
      isOpen = false;
      operate(
        async (own) => await own.heal?.(),
        () => done(),
        // A server that refused the start may refuse the heal too. The trial then has to show that nothing is left.
        (message, error) => done(steps.isMissed && !isOwnMistake(error) ? undefined : message),
      );
    },
    verify(done: (answer: boolean | string) => void): void {
      const tried = (error: string | undefined): void => {
        if (error !== undefined) steps.evidence = `${name} answers: ${error}`;
        done(error !== undefined);
      };
      if ((steps.isMissed && isOpen) || commands?.trial === undefined) done(isOpen);
      else
        operate(
          async (own) => await own.trial?.(),
          tried,
          (message) => done(message),
        );
    },
  };
  return steps;
}
