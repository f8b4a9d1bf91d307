/**
 * Keeps the session of each browser in Redis. Each visit extends its lifetime.
 *
 * The bug: a visit loads the session, a sign-out deletes it, and the visit then saves its copy, so the browser is signed in again.
 */
import { isFixed, serve, sleep } from '../serve.mjs';
import { connectRedis } from './stores.mjs';

const redis = connectRedis();
const lifetimeSeconds = 86_400;
const keyOf = (browser) => `session:${browser}`;

serve({
  async login({ browser, session }) {
    await redis.set(keyOf(browser), session, 'EX', lifetimeSeconds);
  },
  /** Returns the session that it has ended, or null. */
  logout: ({ browser }) => redis.getdel(keyOf(browser)),
  /** Returns the session that the page was rendered for, or null. */
  async visit({ browser }) {
    const session = await redis.get(keyOf(browser));
    await sleep(5); // This stands for rendering the page.
    if (session === null) return null;
    if (isFixed) await redis.expire(keyOf(browser), lifetimeSeconds);
    else await redis.set(keyOf(browser), session, 'EX', lifetimeSeconds);
    return session;
  },
});
