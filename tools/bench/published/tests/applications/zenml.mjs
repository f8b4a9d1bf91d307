/** The guarantee: each request that the server has begun is completed, and each run is registered once. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE api_transactions (key UUID PRIMARY KEY, is_completed BOOL DEFAULT false, response JSONB);
CREATE TABLE pipelines (id SERIAL PRIMARY KEY, name TEXT UNIQUE);
CREATE TABLE runs (id SERIAL PRIMARY KEY, pipeline_id INT REFERENCES pipelines, name TEXT UNIQUE)`);

export const workload = defineWorkload(restServiceOf('zenml', { db }), {
  name: 'runs',
  requests: {
    register: { path: '/pipelines', body: (id) => ({ name: `pipeline${id}` }), idempotent: true, creates: 'pipeline' },
    run: { path: '/pipelines/{pipeline}/runs', body: (id) => ({ name: `${id}` }), idempotent: true },
  },
  ...rule({
    invariants: {
      'each run is registered once': { exactlyOnce: 'SELECT name::int FROM runs', of: 'run' },
      'each request is completed': { eventuallyEmpty: 'SELECT key FROM api_transactions WHERE NOT is_completed' },
    },
  }),
});
