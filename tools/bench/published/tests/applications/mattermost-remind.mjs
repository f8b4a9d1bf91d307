/** The guarantee: each reminder is posted once. */
import { defineWorkload } from 'umpire/harness';
import { database, restServiceOf, rule } from './glue.mjs';

const db = database(`CREATE TABLE reminders (id SERIAL PRIMARY KEY, message TEXT, due_at TIMESTAMPTZ, is_sent BOOL DEFAULT false);
CREATE INDEX ON reminders (due_at) WHERE NOT is_sent;
CREATE TABLE posts (id SERIAL PRIMARY KEY, reminder_id INT REFERENCES reminders)`);

export const workload = defineWorkload(restServiceOf('mattermost-remind', { db }, { scheduler: {} }), {
  name: 'reminders',
  requests: {
    remind: { path: '/reminders', body: (id) => ({ message: `${id}`, inSeconds: 5 }), creates: 'reminder' },
    show: { path: '/reminders/{reminder}' },
  },
  ...rule({
    invariants: {
      'each reminder is posted once': { exactlyOnce: 'SELECT message::int FROM posts JOIN reminders r ON r.id = reminder_id' },
    },
  }),
});
