/** The guarantee: WATCH, GET, MULTI, SET and EXEC make an atomic increment, so no number comes twice. */
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { environment } from '../programs/library.mjs';

const system = defineSystem({
  module: '../programs/watch.mjs',
  environment,
  uses: { db: redis() },
  isRefusal: (error) => error.constructor.name === 'WatchError',
});
const draw = () => ({ f: 'generate' });
export const workload = defineWorkload(system, { name: 'increment', draw, check: checkUniqueIds });
