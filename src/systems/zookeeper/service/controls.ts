/** A simulated ensemble as a script of `simulate` controls it. */
import type { Resume } from '../../../harness/interfaces/running-service.ts';
import { connectStringOf, type Link, linkOver } from '../../../server/tools/link.ts';
import type { Deployment } from './deployment.ts';

/** The result of `sim.use(zookeeper())`. */
export interface SimulatedEnsemble {
  /** All servers, without a link. */
  readonly connectString: string;
  /** `start` does not wait until the server serves. */
  readonly servers: readonly { kill(): Promise<void>; start(): Promise<void> }[];
  /** Makes a link for one program, with faults on demand. */
  link(): Promise<Link>;
}

export function controlsOf(
  deployment: Pick<Deployment, 'members' | 'linkOf'>,
  resume: Resume,
): SimulatedEnsemble {
  const awaited = (act: (done: () => void) => void): Promise<void> =>
    new Promise((done) => act(() => resume(done)));
  let links = 0;
  return {
    connectString: connectStringOf(deployment.members),
    servers: deployment.members.map(({ kill, start }) => ({
      kill: () => awaited(kill),
      start: () => awaited(start),
    })),
    async link() {
      const running = deployment.linkOf(++links);
      // Commands are handled in order, so the ports are open after this one.
      await awaited((done) => running.ask({ do: 'count' }, done));
      return linkOver({
        ...running,
        ask: (command, done) => running.ask(command, (answer) => resume(() => done(answer))),
      });
    },
  };
}
