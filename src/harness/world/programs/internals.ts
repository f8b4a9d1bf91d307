/** Undocumented functions of Node.js, and the check that this version has all that the simulation uses. */

import http from 'node:http';
import Module from 'node:module';
import { dirname } from 'node:path';
import process from 'node:process';
import zlib from 'node:zlib';
import { HarnessError } from '../../support/harness-error.ts';
import { binding } from './bindings.ts';
import { unknownNativeParts } from './known-parts.ts';
import type { AnyFunction, Patches } from './patches.ts';

const hidden = process as unknown as {
  _tickCallback(): void;
  _fatalException(error: Error): void;
};

/** Runs all ticks and promise reactions, and reports unhandled rejections. */
export const drainTicks = (): void => hidden._tickCallback();

/** The source of `fetch` and `WebSocket`, as a CommonJS module. */
export const fetchSource = (): string => binding('natives')['internal/deps/undici/undici'] ?? '';

const loader = Module as unknown as {
  _nodeModulePaths(folder: string): string[];
  _resolveFilename(specifier: string, parent: Module, isMain: boolean, options?: object): string;
};

export const modulePaths = (folder: string): string[] => loader._nodeModulePaths(folder);

/** As `require.resolve`, but without the hooks that a test runner has registered for its own modules. */
export function resolveRequired(specifier: string, from: string, options?: object): string {
  const parent = Object.assign(new Module(from), {
    filename: from,
    paths: modulePaths(dirname(from)),
  });
  return loader._resolveFilename(specifier, parent, false, options);
}

/** A terminated callback leaves its async context open, and Node would abort. Its handler of exceptions closes them. */
export function closeAsyncContexts(patches: Patches): void {
  patches.define(process, 'emit', { value: () => true });
  hidden._fatalException(new Error('terminated'));
}

/** Real resources that these functions of Node make never call a program. */
export const HARMLESS_MAKERS = /Sync \(node:|internal\/process\/execution/;

let codecs: readonly object[] | undefined;

function codecPrototypes(): readonly object[] {
  codecs ??= ['Gzip', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress']
    .filter((name) => name in zlib)
    .map((name) => {
      const stream = Reflect.get(zlib, `create${name}`)();
      const prototype: object = Object.getPrototypeOf(stream._handle);
      stream.close();
      return prototype;
    });
  return codecs;
}

/** Compression works at once and reports through `later`, instead of using the thread pool. */
export function patchCompression(patches: Patches, later: (action: () => void) => void): void {
  const callbacks = new WeakMap<object, AnyFunction>();
  for (const prototype of codecPrototypes()) {
    const init = patches.method(prototype, 'init', function (this: object, ...args): unknown {
      callbacks.set(this, args.find((one) => typeof one === 'function') as AnyFunction);
      return init.apply(this, args);
    });
    patches.method(prototype, 'write', function (this: { writeSync: AnyFunction }, ...args): void {
      this.writeSync(...args);
      later(() => callbacks.get(this)?.call(this));
    });
  }
}

const needs: Readonly<Record<string, () => boolean>> = {
  'process._tickCallback': () => '_tickCallback' in process,
  'process._fatalException': () => '_fatalException' in process,
  'the resolver of require': () => '_resolveFilename' in Module && '_nodeModulePaths' in Module,
  'the source of fetch': () => fetchSource() !== '',
  'OutgoingMessage._storeHeader': () => '_storeHeader' in http.OutgoingMessage.prototype,
  'the handles of sockets': () =>
    [binding('tcp_wrap').TCP, binding('pipe_wrap').Pipe].every(
      ({ prototype }) => 'onread' in prototype,
    ) && 'streamBaseState' in binding('stream_wrap'),
  'the native layer of fs': () =>
    ['kUsePromises', 'FSReqCallback', 'statValues'].every((name) => name in binding('fs')),
  'the fields of timers': () =>
    ['this._idleStart = null', 'this._argv = args'].every((text) =>
      binding('natives')['internal/timers']?.includes(text),
    ),
  'the handles of zlib': () =>
    codecPrototypes().every((one) => 'init' in one && 'writeSync' in one),
};
let lacking: readonly string[] | undefined;

function lackingInternals(): readonly string[] {
  lacking ??= Object.entries(needs).flatMap(([name, has]) => {
    try {
      return has() ? [] : name;
    } catch {
      return name;
    }
  });
  return lacking;
}

/** Returns undefined if this version of Node.js can simulate programs. */
export function whyUnfit(): string | undefined {
  if (lackingInternals().length > 0) return `It lacks ${lackingInternals().join(', ')}.`;
  const unknown = unknownNativeParts().join(', ');
  return unknown === ''
    ? undefined
    : `Umpire does not know these parts of its native layer, which could reach the real machine: ${unknown}.`;
}

/** Throws if a simulation cannot begin here and now. It leaves no tick of the caller behind. */
export function checkInternals(): void {
  if (!(http.globalAgent instanceof Object)) {
    throw new HarnessError(
      'not-simulated',
      'Programs can be simulated in node:test and vitest, but not under Jest or in another context of node:vm.',
      'Use node:test, or vitest with its default pool.',
      "Such a context has other globals than Node's own modules.",
    );
  }
  // Node makes these streams at their first use, which must not be that of a guest.
  void [process.stdout, process.stderr];
  const why = whyUnfit();
  if (why !== undefined) {
    throw new HarnessError(
      'not-simulated',
      `Node.js ${process.version} cannot simulate programs.`,
      'Use Node.js 26, a newer Umpire, or --world process.',
      why,
    );
  }
  let isDrained = false;
  void Promise.resolve().then(() => {
    isDrained = true;
  });
  drainTicks();
  if (!isDrained) throw new Error('a simulation cannot begin after an await: use setImmediate');
}
