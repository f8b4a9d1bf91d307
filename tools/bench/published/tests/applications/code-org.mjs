/** The guarantee: after a sign-out has ended a session, no later visit has that session. */
import assert from 'node:assert/strict';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { applicationOf, remote } from './glue.mjs';

export const workload = defineWorkload(applicationOf('code-org', { redis: redis() }), {
  name: 'sessions',
  draw(random, id) {
    const browser = random.int(1, 10);
    if (random.chance(800)) return { f: 'visit', value: { browser } };
    if (random.chance(500)) return { f: 'logout', value: { browser } };
    return { f: 'login', value: { browser, session: id } };
  },
  operations: remote('login', 'logout', 'visit'),
  check(operations) {
    const withSession = operations.filter(({ completion }) => completion?.type === 'ok' && completion.value !== null);
    const endedAt = new Map();
    for (const { f, invoke, completion } of withSession) {
      const session = completion.value;
      if (f === 'logout' && !endedAt.has(session)) endedAt.set(session, completion.index);
      if (f !== 'visit' || !endedAt.has(session)) continue;
      assert(invoke.index < endedAt.get(session), `session ${session} was used after its sign-out`);
    }
  },
});
