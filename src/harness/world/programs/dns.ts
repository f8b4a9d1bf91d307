/** `node:dns` for the host names of the simulated machines. No other name exists. */

import real, { type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { guest } from './guest.ts';
import { isError } from './odd-results.ts';
import type { AnyFunction } from './patches.ts';
import { errnoOf, fileError } from './system-error.ts';
import { withCallback } from './timers.ts';

const { lookup: realLookup } = real;
const DEAD_ADDRESS: LookupAddress = { address: '127.99.0.1', family: 4 };

function addressOf(host: string, wantsV6: boolean): string | undefined {
  if (isIP(host) !== 0) return host;
  if (host === 'localhost') return wantsV6 ? '::1' : '127.0.0.1';
  return wantsV6 ? undefined : guest().site.hosts.get(host);
}

function find(hostname: string, family?: LookupOptions['family']): LookupAddress {
  const address = addressOf(`${hostname}`.toLowerCase(), family === 6 || family === 'IPv6');
  if (address !== undefined) return { address, family: isIP(address) };
  guest().site.network.outside.noteUnknown(`${hostname}`.toLowerCase());
  const facts = {
    errno: errnoOf('EAI_NONAME'),
    code: 'ENOTFOUND',
    syscall: 'getaddrinfo',
    hostname,
  };
  throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${hostname}`), facts);
}

const lookupObject = withCallback((host: string, options?: LookupOptions | number) => {
  if (typeof options === 'number') return find(host, options);
  if (options?.all !== true) return find(host, options?.family);
  const odd = isIP(host) === 0 ? guest().site.odd?.('getaddrinfo') : undefined;
  if (isError(odd)) throw fileError('getaddrinfo', odd);
  const found = [find(host, options.family)];
  if (odd === undefined) return found;
  return odd === 'a dead address first' ? [DEAD_ADDRESS, ...found] : [...found, DEAD_ADDRESS];
});
const resolve4 = withCallback((host: string) => [find(host).address]);

export function lookup(host: unknown, ...rest: unknown[]): void {
  const done = rest.pop() as AnyFunction;
  // Node checks the arguments, and asks no resolver for an address.
  const checked = typeof host === 'string' ? '127.0.0.1' : host;
  Reflect.apply(realLookup, real, [checked, ...rest, typeof done === 'function' ? () => {} : done]);
  lookupObject(host, ...rest, (error: Error | null, found?: LookupAddress | LookupAddress[]) => {
    if (found === undefined || Array.isArray(found)) done(error, found);
    else done(null, found.address, found.family);
  });
}

/** Each name has one address. */
const order = { setDefaultResultOrder(): void {}, getDefaultResultOrder: (): string => 'verbatim' };

export const dnsPromises = {
  ...order,
  lookup: promisify(lookupObject),
  resolve4: promisify(resolve4),
};

export const dns: object = {
  ...order,
  lookup: Object.assign(lookup, { [promisify.custom]: dnsPromises.lookup }),
  resolve4,
};
