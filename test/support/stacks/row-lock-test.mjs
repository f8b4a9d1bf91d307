// A node loses its power inside of a transaction. SETTINGS has those of PostgreSQL, as JSON.
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const db = postgres({ schema: 'CREATE TABLE ids AS SELECT 0 AS n', settings: JSON.parse(process.env.SETTINGS) });

export const workload = defineWorkload(defineSystem({ module: './row-lock.mjs', uses: { db } }), {
  name: 'ids',
  progressMs: 15_000,
  draw: () => ({ f: 'generate' }),
  check: checkUniqueIds,
  script: [{ fault: 'power-loss', target: 1, afterMs: 1300, forMs: 500 }],
});
