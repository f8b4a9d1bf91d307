/** The guarantee: WATCH, GET, MULTI, SET and EXEC make an atomic increment, so no number comes twice. */
import { checkUniqueIds } from 'umpire/checker';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { remote, systemOf } from './glue.mjs';

export const workload = defineWorkload(systemOf('watch', redis()), {
  name: 'increment',
  draw: () => ({ f: 'generate' }),
  operations: remote('generate'),
  check: checkUniqueIds,
});
