/**
 * The work that `main.ts` counts. With `--times [REPETITIONS [ROW]]` it prints microseconds for each operation
 * instead, for profilers.
 */
import { execFileSync } from 'node:child_process';
import { getPriority } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { ConnectionId } from '../../../src/base/core.ts';
import {
  ConnectRequest,
  CreateRequest,
  encodeFrame,
  encodeRequest,
  MultiRequest,
  OPEN_ACL,
  OpCode,
  PathWatchRequest,
  SetDataRequest,
} from '../../../src/wire/client.ts';
import { isFullScale, scaled } from '../scale.ts';
import { Ensemble } from './ensemble.ts';
import { type RequestName, rows, WINDOWS } from './rows.ts';

const CLIENTS = 12;
/** Requests that a client sends before it reads an answer. */
const OUTSTANDING = 20;
const KEYS = scaled(1000);
const LARGE_NODE_CHILDREN = scaled(1000);
const MULTI_PARTS = 10;

const isTimed = process.argv.includes('--times');
const repetitions = Number(process.argv[3] ?? 1);
const only = process.argv[4];
const ids = rows.map(({ id }) => id);
const isUnderstood = isTimed
  ? Number.isInteger(repetitions) && repetitions > 0 && (only === undefined || ids.includes(only))
  : process.argv.length === 2;
if (!isUnderstood) {
  console.error(`Usage: --times [REPETITIONS [ROW]], where ROW is one of: ${ids.join(', ')}`);
  process.exit(64);
}

/** Valgrind counts only between the counted operations, because it needs ten times as long while it does. */
function setCounting(state: 'on' | 'off'): void {
  if (isTimed) return;
  execFileSync('vgdb', [`--pid=${process.pid}`, 'instrumentation', state], { stdio: 'ignore' });
}

/** Valgrind writes out its count, and begins with a new one, whenever this function of libuv is called. */
const mark = (isCounted: boolean): number =>
  isCounted && !isTimed ? getPriority() : performance.now();

const pathWatch = (xid: number, type: number, path: string): Uint8Array =>
  encodeRequest({ xid, type }, PathWatchRequest, { path, watch: false });

function createOf(xid: number, path: string): Uint8Array {
  const node = { path, data: new Uint8Array(100), acl: OPEN_ACL, flags: 0 };
  return encodeRequest({ xid, type: OpCode.create }, CreateRequest, node);
}

const changeOf = (key: number) => ({
  path: `/key/${key % KEYS}`,
  data: new Uint8Array(100),
  version: -1,
});

const requests: Readonly<Record<RequestName, (xid: number) => Uint8Array>> = {
  getData: (xid) => pathWatch(xid, OpCode.getData, `/key/${xid % KEYS}`),
  // The server keeps the list that it has encoded last, so two lists take turns.
  getChildren: (xid) => pathWatch(xid, OpCode.getChildren, `/large${xid % 2}`),
  create: (xid) => createOf(xid, `/key/${xid}`),
  setData: (xid) => encodeRequest({ xid, type: OpCode.setData }, SetDataRequest, changeOf(xid)),
  multi: (xid) => {
    const parts = Array.from({ length: MULTI_PARTS }, (_, index) => ({
      type: OpCode.setData,
      request: changeOf(xid * MULTI_PARTS + index),
    }));
    return encodeRequest({ xid, type: OpCode.multi }, MultiRequest, parts);
  },
};

/** Some clients of an ensemble, the same number at each server. */
class Load {
  readonly #ensemble: Ensemble;
  readonly #clients: readonly { readonly server: number; readonly id: ConnectionId }[];
  #xid = 1_000_000;

  constructor(size: number) {
    const ensemble = new Ensemble(size);
    this.#ensemble = ensemble;
    this.#clients = Array.from({ length: CLIENTS }, (_, index) => {
      const server = index % size;
      const id = ensemble.accept(server);
      ensemble.receive(server, id, hello());
      return { server, id };
    });
    ensemble.settle();
    this.#send([createOf(1, '/key'), createOf(2, '/large0'), createOf(3, '/large1')]);
    this.#send([
      ...Array.from({ length: KEYS }, (_, index) => createOf(4 + index, `/key/${index}`)),
      ...Array.from({ length: 2 * LARGE_NODE_CHILDREN }, (_, index) =>
        createOf(4 + KEYS + index, `/large${index % 2}/child-${String(index).padStart(10, '0')}`),
      ),
    ]);
  }

  /** All clients send at once, then all of them wait. */
  #send(frames: readonly Uint8Array[]): void {
    for (let at = 0; at < frames.length;) {
      for (const { server, id } of this.#clients) {
        const bytes = Buffer.concat(frames.slice(at, at + OUTSTANDING));
        at += OUTSTANDING;
        if (bytes.length > 0) this.#ensemble.receive(server, id, bytes);
      }
      this.#ensemble.settle();
    }
  }

  /** Returns the time between the marks. */
  run(name: RequestName, count: number, isCounted: boolean): number {
    const frames = Array.from({ length: count }, () => requests[name](++this.#xid));
    const expected = this.#ensemble.answers + count;
    // Otherwise a small change of the program decides whether garbage is collected while counting.
    // A forced major collection would discard the optimized code.
    if (isCounted) globalThis.gc?.({ type: 'minor', execution: 'sync' });
    if (isCounted) setCounting('on');
    const begun = mark(isCounted);
    this.#send(frames);
    const ended = mark(isCounted);
    // After each switch Valgrind translates all code again, which takes longer than a small round.
    if (isCounted && isFullScale) setCounting('off');
    const missing = expected - this.#ensemble.answers;
    if (missing !== 0) throw new Error(`${missing} of ${count} answers to ${name} are missing`);
    return ended - begun;
  }
}

function hello(): Uint8Array {
  const session = { protocolVersion: 0, lastZxidSeen: 0n, timeoutMs: 30_000, sessionId: 0n };
  return encodeFrame((writer) =>
    ConnectRequest.write(writer, { ...session, password: new Uint8Array(16), readOnly: false }),
  );
}

const loads = new Map<number, Load>();
for (const { id, request, servers, warmUp, counted } of rows) {
  if (only !== undefined && only !== id) continue;
  const load = loads.get(servers) ?? new Load(servers);
  loads.set(servers, load);
  load.run(request, warmUp, false);
  const times = Array.from({ length: WINDOWS }, () =>
    load.run(request, counted * repetitions, true),
  );
  const ms = Math.min(...times);
  if (isTimed) console.log(`${id}: ${((ms * 1000) / counted / repetitions).toFixed(2)} µs`);
}
