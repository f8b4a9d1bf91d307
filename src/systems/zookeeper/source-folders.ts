/** The folders of the code under test, by the worlds that execute it. */
import { readSources } from '../../build/mutation.ts';

/** The simulation and real servers both execute these. */
export const CORES = ['src/server/core/', 'src/client/core/'] as const;

/** Real servers execute all of this, and the searches its sockets, files and timers. */
export const RUNTIME = 'src/server/runtime/';

/** The client with promises, and its sockets. Of the simulated plans, only searches execute these. */
const AROUND_CLIENT = /^src\/(client\/[^/]+|program\/(socket-driver|address-turns)\.ts)$/;

/** The files that mutants are drawn from. */
export function readTestedSources(): ReturnType<typeof readSources> {
  const aroundClient = readSources(['src/client/', 'src/program/']).filter(({ file }) =>
    AROUND_CLIENT.test(file),
  );
  return [...readSources([...CORES, RUNTIME]), ...aroundClient];
}
