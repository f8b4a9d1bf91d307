/** Node's built-in modules as a guest sees them. A function is refused unless this file lets it through or replaces it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { constants } from 'node:fs';
import process from 'node:process';
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { crypto } from './crypto.ts';
import { dns, dnsPromises } from './dns.ts';
import { fs, fsPromises } from './fs.ts';
import { guest, outside, perGuest } from './guest.ts';
import { connect, Socket } from './net.ts';
import { consoleObject, os, performanceObject, processObject } from './process-object.ts';
import { refusal, refusing } from './refusals.ts';
import { timerPromises, timers } from './timers.ts';

/** Apart from their replaced members these only compute, or act through the patches of `globals.ts`. */
const PASSED = new Set([
  ...['assert', 'async_hooks', 'buffer', 'constants', 'crypto', 'diagnostics_channel', 'events'],
  ...['http', 'https', 'net', 'path', 'punycode', 'querystring', 'readline', 'stream'],
  ...['string_decoder', 'url', 'util', 'zlib'],
]);

class GuestStorage<T> extends AsyncLocalStorage<T> {
  constructor(...args: []) {
    super(...args);
    guest().usesAsyncStorage = true;
    guest().site.hooks.add(this);
  }
}
Object.defineProperty(GuestStorage, 'name', { value: 'AsyncLocalStorage' });

const { F_OK, R_OK, W_OK, X_OK } = constants;

const replacements: Readonly<Record<string, (real: Readonly<Record<string, unknown>>) => object>> =
  {
    async_hooks: () => ({
      AsyncLocalStorage: GuestStorage,
      createHook: refusal('async_hooks.createHook'),
    }),
    crypto,
    dns: () => ({ ...dns, promises: builtin('dns/promises') }),
    'dns/promises': () => dnsPromises,
    fs: () => ({ ...fs, F_OK, R_OK, W_OK, X_OK, promises: builtin('fs/promises') }),
    'fs/promises': () => fsPromises,
    https: () => ({ createServer: refusal('TLS'), Server: refusal('TLS') }),
    module: ({ isBuiltin }) => ({ isBuiltin }),
    net: () => ({ Socket, Stream: Socket, connect, createConnection: connect }),
    os: () => os,
    perf_hooks: () => ({ performance: performanceObject() }),
    timers: () => ({ ...timers, promises: builtin('timers/promises') }),
    'timers/promises': () => timerPromises,
    tty: () => ({ isatty: () => false }),
    util: () => ({
      parseArgs: (config?: ParseArgsConfig) =>
        parseArgs({ args: processObject().argv.slice(2), ...config }),
    }),
    v8: ({ serialize, deserialize }) => ({ serialize, deserialize }),
    worker_threads: ({ markAsUncloneable }) => ({
      ...{ isMainThread: true, threadId: 0, parentPort: null, workerData: null },
      markAsUncloneable,
    }),
  };

const templates = new Map<string, PropertyDescriptorMap>();
const copies = perGuest(() => new Map<string, object>());

function copyOf(name: string): object {
  // Loading it would change the harness's own event emitters.
  if (name === 'domain') return { create: refusal('domain.create') };
  const real = outside(() => process.getBuiltinModule(`node:${name}`)) as Record<string, unknown>;
  const isPassed = PASSED.has(name.split('/')[0] as string);
  if (isPassed && typeof real === 'function') return real;
  const template =
    templates.get(name) ??
    outside(() => Object.getOwnPropertyDescriptors(isPassed ? real : refusing(name, real)));
  templates.set(name, template);
  const own = Object.getOwnPropertyDescriptors(replacements[name]?.(real) ?? {});
  return Object.defineProperties({}, { ...template, ...own });
}

/** `name` has no `node:`. Each guest gets a copy, so that what it adds to a module stays its own. */
export function builtin(name: string): object {
  if (name === 'process') return processObject();
  if (name === 'console') return consoleObject();
  const copy = copies().get(name) ?? copyOf(name);
  copies().set(name, copy);
  return copy;
}
