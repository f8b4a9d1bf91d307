// The test of orders-app.mjs. order-rows.ts describes a row.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

export function control({ app = {}, schema, invariant, isSet, expects500, script, members }) {
  const system = defineSystem({
    command: ['node', `${import.meta.dirname}/orders-app.mjs`],
    environment: ({ id }) => ({ CONTROL: JSON.stringify(app), NODE: `${id}` }),
    ...(schema && { uses: { db: postgres({ schema }) } }),
  });
  const outcome = ({ status }) => (expects500 && status === 500 ? 'fail' : undefined);
  const add = { method: 'POST', path: (id) => `/orders/${id}`, outcome };
  const checks = isSet
    ? { requests: { add, read: { path: '/orders' } }, final: [{ f: 'read' }], check: checkSetFull }
    : { check() {} };
  return defineWorkload(system, {
    name: 'orders',
    pauseMs: 100,
    login: { method: 'POST', path: (client) => `/login/${client}` },
    requests: { add },
    ...(schema ? { invariants: { rule: invariant ?? { exactlyOnce: 'SELECT id FROM orders' } } } : checks),
    ...(script && { script }),
    ...members,
  });
}
