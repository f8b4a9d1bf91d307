/** Counts the requests of one client with express-rate-limit, whose store is rate-limit-redis. */
import { promisify } from 'node:util';
import { load, loadDefault, log } from './library.mjs';

let limiter;

export function start({ db: { url } }) {
  const redis = new (load('ioredis').Redis)(url).on('error', log);
  const middleware = load('express-rate-limit').rateLimit({
    store: new (loadDefault())({ sendCommand: (...words) => redis.call(...words) }),
    // One window lasts for the whole run, and it lets every request through.
    windowMs: 86_400_000,
    limit: 1e9,
    // No HTTP is spoken, so a request has no address and a response has no headers.
    keyGenerator: () => 'client',
    legacyHeaders: false,
  });
  limiter = promisify((request, next) => void middleware(request, {}, next));
}

/** Makes a request, and answers with its number in the window. */
export async function generate() {
  const request = {};
  await limiter(request);
  return request.rateLimit.used;
}
