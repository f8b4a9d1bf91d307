/** Carries out `refusesAfterMs` of a kill, for the servers of a service in any world. */
import type { Cancellable } from '../../../base/task.ts';
import type { Done, Steps } from '../../interfaces/primitives.ts';
import type { NodeControls } from '../../interfaces/running-service.ts';

export interface Entrances {
  /** From now on, the links to the stopped server refuse connections. */
  refuse(server: number): void;
  /** Ends that, after the server has been started. */
  accept?(server: number, done: Done): void;
}

export function withRefusals(
  steps: Steps<'kill'>,
  world: Pick<NodeControls, 'schedule'>,
  entrances: Entrances,
): Steps<'kill'> {
  const timers = new Map<number, Cancellable>();
  return {
    ...steps,
    apply(kill, done): void {
      const { node, refusesAfterMs } = kill;
      steps.apply(kill, (error) => {
        if (refusesAfterMs !== undefined)
          timers.set(
            node,
            world.schedule(refusesAfterMs, () => entrances.refuse(node)),
          );
        done(error);
      });
    },
    undo(start, done): void {
      timers.get(start.node)?.cancel();
      steps.undo(start, (error) => {
        if (error !== undefined || entrances.accept === undefined) done(error);
        else entrances.accept(start.node, done);
      });
    },
  };
}
