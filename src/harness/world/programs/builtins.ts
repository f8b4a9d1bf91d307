/** Node's built-in modules as a guest sees them. A function is refused unless it is known to be safe, or this file replaces it. */

import { AsyncLocalStorage } from 'node:async_hooks';
import process from 'node:process';
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { BroadcastChannel } from './broadcast-channel.ts';
import { crypto } from './crypto.ts';
import { dns, dnsPromises } from './dns.ts';
import { fs, fsPromises } from './fs.ts';
import { guest, outside, perGuest, refuse } from './guest.ts';
import { PASSED_EXPORTS, PASSED_MODULES } from './known-parts.ts';
import { heapFigures, os } from './machine-figures.ts';
import { perfHooks } from './performance.ts';
import { consoleObject, processObject } from './process-object.ts';
import { refusal, refusing, watching } from './refusals.ts';
import { timers } from './timers.ts';
import { connectSecurely } from './tls-client.ts';

class GuestStorage<T> extends AsyncLocalStorage<T> {
  constructor(...args: []) {
    super(...args);
    guest().usesAsyncStorage = true;
    guest().site.hooks.add(this);
  }
}
Object.defineProperty(GuestStorage, 'name', { value: 'AsyncLocalStorage' });

/** When it is imported, http2-wrapper makes such a socket only to reach a class behind it. */
function TLSSocket(): object {
  const handle = { _parentWrap: { constructor: refusal('TLS') } };
  return new Proxy({}, { get: (_, key) => (key === '_handle' ? handle : refuse('TLS')) });
}

const picked = (real: object, names: RegExp): object =>
  Object.fromEntries(
    Object.keys(real)
      .filter((key) => names.test(key))
      .map((key) => [key, Reflect.get(real, key)]),
  );

const replacements: Readonly<Record<string, (real: Readonly<Record<string, unknown>>) => object>> =
  {
    async_hooks: () => ({
      AsyncLocalStorage: GuestStorage,
      createHook: refusal('async_hooks.createHook'),
    }),
    crypto,
    dns: () => ({ ...dns, promises: builtin('dns/promises') }),
    'dns/promises': () => dnsPromises,
    fs: () => ({ ...fs(() => builtin('fs')), promises: builtin('fs/promises') }),
    'fs/promises': () => fsPromises,
    https: () => ({ createServer: refusal('TLS'), Server: refusal('TLS') }),
    module: ({ isBuiltin }) => ({
      isBuiltin,
      findSourceMap(): void {},
      enableCompileCache: () => ({ status: 0 }),
    }),
    tls: (real) => ({
      ...picked(real, /^(checkServerIdentity|createSecureContext|getCiphers)$/),
      TLSSocket,
      connect: connectSecurely,
    }),
    os: () => os,
    perf_hooks: perfHooks,
    timers: (real) => ({
      ...refusing('timers', real, 0),
      ...timers,
      promises: builtin('timers/promises'),
    }),

    tty: () => ({ isatty: () => false }),
    util: () => ({
      parseArgs: (config?: ParseArgsConfig) =>
        parseArgs({ args: processObject().argv.slice(2), ...config }),
    }),
    v8: (real) => ({
      ...picked(real, /erializer?$/),
      ...heapFigures,
      startupSnapshot: real.startupSnapshot,
    }),
    worker_threads: ({ markAsUncloneable }) => ({
      ...{ isMainThread: true, threadId: 0, parentPort: null, workerData: null },
      markAsUncloneable,
      BroadcastChannel,
    }),
  };

const templates = new Map<string, PropertyDescriptorMap>();
const copies = perGuest(() => new Map<string, object>());

function passedMembers(name: string, real: Record<string, unknown>): PropertyDescriptorMap {
  const members = Object.getOwnPropertyDescriptors(real);
  const unknown = Object.keys(members).filter((key) => PASSED_EXPORTS[name]?.test(key) === false);
  const refused = refusing(name, Object.fromEntries(unknown.map((key) => [key, real[key]])));
  return { ...members, ...Object.getOwnPropertyDescriptors(refused) };
}

function copyOf(name: string): object {
  // Loading these would change the harness's own event emitters.
  if (name === 'domain')
    return {
      create: refusal('domain'),
      createDomain: refusal('domain'),
      Domain: refusal('domain'),
      active: null,
    };
  if (name === 'repl') refuse('node:repl');
  const real = outside(() => process.getBuiltinModule(`node:${name}`)) as Record<string, unknown>;
  const isPassed = PASSED_MODULES.test(name);
  if (isPassed && typeof real === 'function') return real;
  const template =
    templates.get(name) ??
    outside(() =>
      isPassed ? passedMembers(name, real) : Object.getOwnPropertyDescriptors(refusing(name, real)),
    );
  templates.set(name, template);
  const own = Object.getOwnPropertyDescriptors(watching(replacements[name]?.(real) ?? {}));
  return Object.defineProperties(typeof real === 'function' ? refusal(`node:${name}`) : {}, {
    ...template,
    ...own,
  });
}

/** `name` has no `node:`. Each guest gets a copy, so that what it adds to a module stays its own. */
export function builtin(name: string): object {
  if (name === 'process') return processObject();
  if (name === 'sys') return builtin('util');
  if (name === 'console') return consoleObject();
  const copy = copies().get(name) ?? copyOf(name);
  copies().set(name, copy);
  return copy;
}
