/** The guarantee: each job that the queue has accepted is done at least once. */
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';
import { environment, isLibrary } from '../programs/library.mjs';

const [module, db] = isLibrary('pg-boss')
  ? ['../programs/boss.mjs', postgres({ schema: 'CREATE TABLE done (id INT)' })]
  : ['../programs/jobs.mjs', redis()];
const draw = (_random, id) => ({ f: 'add', value: id });
// Jobs must not come faster than they are done, and the rest gets 30 s at the end.
export const workload = defineWorkload(defineSystem({ module, uses: { db }, environment }), {
  name: 'jobs', draw, pauseMs: 100, final: [{ f: 'read' }], settleMs: 30_000, check: checkSetFull,
});
