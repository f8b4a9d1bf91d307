/** A simulated service as a script of `simulate` controls it. */

import type { ServiceChange, ServiceProgram } from '../../harness/interfaces/service-program.ts';
import type { Resume, ServiceSite } from '../../harness/interfaces/used-services.ts';

/** The result of `sim.use(postgres())`, and the same for `redis` and `service`. */
export interface SimulatedServer {
  readonly url: string;
  /** It leads to a replica. Without `replicas` it is `url`. */
  readonly readUrl: string;
  readonly host: string;
  readonly port: number;
  /** `kill -9`. What it has written stays. */
  kill(): Promise<void>;
  /** What it has not flushed may be lost. */
  losePower(): Promise<void>;
  /** Starts it again, with the same disk, and resolves when it serves. */
  start(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

const POLL_MS = 20;

export function controlsOf(
  server: ServiceProgram,
  urls: Pick<SimulatedServer, 'url' | 'readUrl'>,
  site: ServiceSite,
  resume: Resume,
): SimulatedServer {
  const awaited = <T>(act: (done: (result?: T) => void) => void): Promise<T | undefined> =>
    new Promise((done) => site.schedule(0, () => act((result) => resume(() => done(result)))));
  const change = async (action: ServiceChange['action']): Promise<void> => {
    await awaited((done) => server.change({ action }, done));
    server.refuse?.();
  };
  return {
    ...urls,
    host: server.host,
    port: server.port,
    kill: () => change('kill'),
    losePower: () => change('power-loss'),
    pause: () => change('pause'),
    resume: () => change('resume'),
    async start(): Promise<void> {
      await change('start');
      while (!(await awaited<boolean>((done) => server.isServing(done)))) {
        const failure = server.failure();
        if (failure !== undefined) throw new Error(`the service did not start again: ${failure}`);
        await awaited((done) => site.schedule(POLL_MS, done));
      }
    },
  };
}
