/** The guarantee: each recipient of a job gets one notification. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE templates (id SERIAL PRIMARY KEY, content TEXT);
CREATE TABLE jobs (
  id SERIAL PRIMARY KEY, template_id INT REFERENCES templates, recipients TEXT[], status TEXT DEFAULT 'pending', started_at TIMESTAMPTZ
);
CREATE INDEX ON jobs (status);
CREATE TABLE notifications (id SERIAL PRIMARY KEY, job_id INT REFERENCES jobs, recipient TEXT)`);

export const workload = defineWorkload(restServiceOf('gc-notify', { db }, { worker: { count: 2 }, scheduler: { everyMs: 10_000 } }), {
  name: 'notifications',
  requests: {
    draft: { path: '/templates', body: (id) => ({ content: `Notice ${id}` }), creates: 'template' },
    send: { path: '/jobs', body: { template_id: '{template}', recipients: ['ann@example.com', 'bob@example.com'] }, creates: 'job' },
    show: { path: '/jobs/{job}' },
  },
  ...rule({
    invariants: {
      'each recipient is notified': {
        eventuallyEmpty: 'SELECT id, unnest(recipients) FROM jobs EXCEPT SELECT job_id, recipient FROM notifications',
      },
      'no recipient is notified twice': {
        alwaysEmpty: 'SELECT job_id, recipient FROM notifications GROUP BY job_id, recipient HAVING count(*) > 1',
      },
    },
  }),
});
