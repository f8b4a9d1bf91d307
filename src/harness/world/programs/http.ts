/** The parts of `node:http` that use native clocks or the addresses of objects. */
import http from 'node:http';
import https from 'node:https';
import process from 'node:process';
import { type Guest, guest, perGuest } from './guest.ts';
import type { Patches } from './patches.ts';
import { comparingTimers } from './timers.ts';
import { connectSecurely } from './tls-client.ts';

interface Parser {
  readonly incoming?: http.IncomingMessage | null;
  [callback: number]: () => void;
  remove(): void;
  close(): void;
}

type ConnectionList = Record<'all' | 'idle' | 'active', () => Parser[]>;

interface Use {
  readonly number: number;
  readonly owner: Guest;
  /** When the connection or its present request began. */
  sinceMs: number;
}

interface ParserModule {
  readonly HTTPParser: { readonly prototype: Parser; readonly kOnMessageBegin: number };
  /** The pool of parsers that are not in use. */
  readonly parsers: { readonly list: readonly Parser[] };
}

/** Node lists the connections of a server in the order of their addresses in memory, and times them by the real clock. */
function simulateList(list: ConnectionList, useOf: (parser: Parser) => Use): void {
  if (Object.hasOwn(list, 'expired')) return;
  for (const name of ['all', 'idle', 'active'] as const) {
    const real = list[name].bind(list);
    list[name] = () => real().sort((one, other) => useOf(one).number - useOf(other).number);
  }
  const expired = (headersMs: number, requestMs: number): Parser[] =>
    list.active().filter((parser) => {
      const limits = [headersMs, requestMs].filter((ms) => ms > 0);
      const hasHeaders = parser.incoming?.complete === false;
      const limitMs = hasHeaders ? Math.max(requestMs || Infinity, headersMs) : Math.min(...limits);
      const isLate = guest().uptimeMs() - useOf(parser).sinceMs > limitMs;
      if (isLate) useOf(parser).sinceMs = Infinity;
      return isLate;
    });
  Object.assign(list, { expired });
}

function patchParsers(patches: Patches): void {
  const { HTTPParser, parsers } = process.getBuiltinModule('_http_common') as ParserModule;
  const { prototype, kOnMessageBegin } = HTTPParser;
  // A program may change a parser, so each run has a pool of its own.
  patches.define(parsers, 'list', { value: [] });
  const uses = new Map<Parser, Use>();
  const closed = new WeakSet<Parser>();
  // A native parser would keep all objects of an ended process alive.
  const release = (parser: Parser): void => {
    if (closed.has(parser)) return;
    if (uses.delete(parser)) parser.remove();
    parser.close();
    closed.add(parser);
  };
  const releasingGuest = perGuest((owner) => {
    owner.cleanups.add(() => {
      for (const [parser, use] of uses) if (use.owner === owner) release(parser);
    });
    return owner;
  });
  let count = 0;
  const initialize = patches.method(
    prototype,
    'initialize',
    function (this: Parser, ...args): unknown {
      const use: Use = { number: count++, owner: releasingGuest(), sinceMs: guest().uptimeMs() };
      const list = args[4] as ConnectionList | undefined;
      uses.set(this, use);
      if (list !== undefined) {
        simulateList(list, (parser) => uses.get(parser) ?? use);
        this[kOnMessageBegin] = () => {
          use.sinceMs = guest().uptimeMs();
        };
      }
      return initialize.apply(this, args);
    },
  );
  const remove = patches.method(prototype, 'remove', function (this: Parser): unknown {
    uses.delete(this);
    return remove.call(this);
  });
  const close = patches.method(prototype, 'close', function (this: Parser): unknown {
    closed.add(this);
    return close.call(this);
  });
  patches.atEnd(() => {
    for (const parser of new Set([...uses.keys(), ...parsers.list])) release(parser);
  });
}

/** Node takes the `Date` header from a clock that no global reaches. */
function patchDateHeader(patches: Patches): void {
  const store = patches.method(
    http.OutgoingMessage.prototype,
    '_storeHeader',
    function (
      this: http.ServerResponse & { _header: string },
      firstLine: string,
      headers: unknown,
    ): void {
      const { sendDate } = this;
      this.sendDate = false;
      try {
        store.call(this, firstLine, headers);
      } finally {
        this.sendDate = sendDate;
      }
      if (!sendDate || /\r\ndate:/i.test(this._header)) return;
      // It comes before the headers that Node adds.
      const given = (Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {})).map(
        (one) => `${one}`.toLowerCase(),
      );
      const lines = this._header.split('\r\n');
      const at = lines.findIndex(
        (line, index) =>
          index > 0 && (line === '' || !given.includes(line.replace(/:.*/, '').toLowerCase())),
      );
      this._header = lines.toSpliced(at, 0, `Date: ${new Date().toUTCString()}`).join('\r\n');
    },
  );
}

export function patchHttp(patches: Patches): void {
  const { globalAgent } = http;
  patches.atEnd(() => Object.assign(http, { globalAgent }));
  // An agent does not reuse a connection whose idle timeout has passed.
  const addRequest = patches.method(
    http.Agent.prototype,
    'addRequest',
    function (...args): unknown {
      return comparingTimers(() => addRequest.apply(this, args));
    },
  );
  patches.method(https.Agent.prototype, 'createConnection', connectSecurely);
  patchParsers(patches);
  patchDateHeader(patches);
}
