// The queue of database.mjs in Redis, with an invariant that is a function. `rule` names it.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';

const done = ({ db }) => db.call('LRANGE', 'done', 0, -1);
const RULES = {
  'at least once': { atLeastOnce: done },
  'exactly once': { exactlyOnce: done },
  'at most once': { atMostOnce: done },
  drained: { eventuallyEmpty: ({ db }) => db.call('LRANGE', 'queue', 0, -1) },
  'wrong type': { alwaysEmpty: async ({ db }) => [await db.call('HGETALL', 'done')].flat() },
  'no list': { alwaysEmpty: ({ db }) => db.call('LLEN', 'queue') },
  'no such service': { alwaysEmpty: ({ cache }) => cache.call('KEYS', '*') },
};

export function control({ bug, rule, script }) {
  const system = defineSystem({
    module: `${import.meta.dirname}/database.mjs`,
    uses: { db: redis() },
    environment: { CONTROL: JSON.stringify({ bug }) },
  });
  return defineWorkload(system, {
    name: 'queue',
    pauseMs: 100,
    catchUpMs: 3000,
    draw: (_, id) => ({ f: 'add', value: id }),
    invariants: { rule: RULES[rule] },
    ...(script && { script }),
  });
}
