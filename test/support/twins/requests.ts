/**
 * Draws the requests that both servers get. The same seed gives the same requests.
 *
 * A few names decide what may happen to a node, so that known mistakes of Apache's server stay apart from
 * differences:
 * - `secret`: nobody but the user ann may read the node. All other nodes can be read by everybody.
 * - names that begin with `p` have only persistent watches, those with `r` only recursive ones, and all others only
 *   standard ones.
 */
import { type Prng, prngStream } from '../../../src/base/prng.ts';
import { digestId } from '../../../src/server/core/access/auth.ts';
import {
  type Acl,
  AddWatchMode,
  CreateMode,
  type MultiOperation,
  OPEN_ACL,
  OpCode,
  type OpName,
  Permission,
  WatcherType,
} from '../../../src/wire/client.ts';
import { limitsPath, statsPath } from '../../../src/wire/quota.ts';

/** One request. `reconnect` is not sent: the client loses its connection and opens its session again. */
export interface TwinRequest {
  readonly op: OpName | 'reconnect' | 'unknown';
  /** The record of the request. A multi and a multiRead have a list. */
  readonly body?: unknown;
  /** Makes the bytes malformed: they end after `cut`, or begin with the int `length`. */
  readonly cut?: number;
  readonly length?: number;
}

/** Requests that one session sends without waiting for answers. Then the next session has its turn. */
export interface Turn {
  readonly session: number;
  readonly requests: readonly TwinRequest[];
}

export const SESSIONS = 4;
/** In a request: the last zxid that the session has seen, which is another one at each server. */
export const LAST_SEEN = -1n;

const utf8 = (text: string) => new TextEncoder().encode(text);
const ANN = utf8('ann:secret');
const world = (perms: number): Acl => ({ perms, id: { scheme: 'world', id: 'anyone' } });
const annAcl: Acl = { perms: Permission.all, id: { scheme: 'digest', id: digestId(ANN) } };
const entry = (perms: number, scheme: string | null, id: string | null): Acl => ({
  perms,
  id: { scheme, id },
});

const secretAcls: ReadonlyArray<readonly Acl[]> = [
  [annAcl],
  [annAcl, world(Permission.write | Permission.create)],
  [world(Permission.create | Permission.delete | Permission.admin), annAcl, annAcl],
];
const readableAcls: ReadonlyArray<readonly Acl[]> = [
  ...[OPEN_ACL, OPEN_ACL, OPEN_ACL, OPEN_ACL, OPEN_ACL],
  [world(Permission.read), annAcl],
  [world(Permission.all & ~Permission.write)],
  [world(Permission.all & ~Permission.create), entry(Permission.create, 'ip', '127.0.0.0/8')],
  [world(Permission.all & ~Permission.admin)],
  [world(Permission.read), entry(Permission.all, 'auth', '')],
];
const wrongAcls: ReadonlyArray<readonly Acl[] | null> = [
  ...[null, []],
  [entry(31, 'world', 'nobody')],
  [entry(31, 'digest', 'no-colon')],
  [entry(31, 'ip', '300.0.0.1')],
  [entry(31, 'unknown', 'x')],
  [entry(31, null, 'x')],
];

const wrongPaths = [
  ...['', '/', '//', 'a', '/a/', '/a//b', '/.', '/a/..', '/a/.b', '/...', '/a\0b', '/a\u0001'],
  ...['/\u007f', '/\u00e4', '/\u4e2d', '/\ue000', '/\ufff0', '/zookeeper', '/zookeeper/config'],
  ...['/zookeeper/quota', '/zookeeper/x', null],
] as const;

export const isSecret = (path: string): boolean => /\/secret\d*$/.test(path);
type Watching = 'standard' | 'persistent' | 'recursive';
const watchingOf = (path: string): Watching => {
  const first = path.slice(path.lastIndexOf('/') + 1)[0];
  if (first === 'p') return 'persistent';
  return first === 'r' ? 'recursive' : 'standard';
};

/**
 * Operations after which the connection is closed, or whose answer may overtake others. Apache checks writes right behind a
 * setACL against the old ACL, until it has applied the new one.
 */
const alone: ReadonlySet<string> = new Set([
  ...['auth', 'sasl', 'closeSession', 'reconnect', 'unknown', 'notification', 'setACL', 'sasl'],
]);

const LARGE_BYTES = 65_536;

/** A request that is too long ends the connection, and answers to requests before it may get lost. */
function isLarge({ body }: TwinRequest): boolean {
  const parts = Array.isArray(body) ? (body as readonly MultiOperation[]) : [{ request: body }];
  return parts.some(({ request }) => {
    const { data } = (request ?? {}) as { readonly data?: Uint8Array | null };
    return data !== undefined && data !== null && data.length >= LARGE_BYTES;
  });
}

/** How often each operation is drawn. */
const weights: ReadonlyArray<readonly [TwinRequest['op'], number]> = [
  ...([
    ['create', 160],
    ['create2', 60],
    ['createContainer', 20],
    ['createTTL', 30],
  ] as const),
  ...([
    ['delete', 130],
    ['setData', 100],
    ['setACL', 30],
    ['multi', 80],
    ['reconfig', 4],
  ] as const),
  ...([
    ['exists', 70],
    ['getData', 80],
    ['getACL', 30],
    ['getChildren', 40],
  ] as const),
  ...([
    ['getChildren2', 50],
    ['sync', 15],
    ['ping', 10],
    ['multiRead', 25],
  ] as const),
  ...([
    ['checkWatches', 10],
    ['removeWatches', 15],
    ['addWatch', 40],
  ] as const),
  ...([
    ['setWatches', 4],
    ['setWatches2', 6],
    ['getEphemerals', 15],
  ] as const),
  ...([
    ['getAllChildrenNumber', 15],
    ['whoAmI', 8],
    ['auth', 5],
    ['reconnect', 5],
  ] as const),
  ...([
    ['closeSession', 2],
    ['unknown', 1],
    ['notification', 1],
    ['sasl', 1],
  ] as const),
];
const bag = weights.flatMap(([op, count]) => new Array<TwinRequest['op']>(count).fill(op));

export function drawTurns(seed: string, count: number): Turn[] {
  const prng = prngStream(seed, 'twins');
  const draw = new Drawing(prng);
  const turns: Turn[] = [];
  for (let left = count; left > 0;) {
    const session = prng.int(0, SESSIONS - 1);
    let requests: TwinRequest[] = [];
    for (let size = Math.min(left, prng.int(1, 80)); size > 0; size--) {
      const request = prng.chance(30) ? draw.quotaRequest() : draw.request(prng.pick(bag));
      if (request.op !== 'reconnect') left--;
      if (!alone.has(request.op) && !isAboutQuota(request) && !isLarge(request)) {
        requests.push(request);
        continue;
      }
      // A quota is checked against what is applied, so the requests before must have been answered.
      if (requests.length > 0) turns.push({ session, requests });
      turns.push({ session, requests: [request] });
      requests = [];
    }
    if (requests.length > 0) turns.push({ session, requests });
  }
  return turns;
}

const isAboutQuota = ({ body }: TwinRequest): boolean => {
  const path = (body as { readonly path?: unknown } | undefined)?.path;
  return typeof path === 'string' && /^\/(q|zookeeper)(\/|$)/.test(path);
};

class Drawing {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Few names, so that requests meet. */
  #path(): string {
    const prng = this.#prng;
    const depth = prng.pick([1, 1, 1, 1, 2, 2, 2, 3]);
    let path = '';
    for (let level = 0; level < depth; level++) {
      path += `/${prng.pick(['a', 'a', 'b', 'c', 'p', 'r', 'secret'])}`;
    }
    // As a sequential create names it.
    return prng.chance(60) ? `${path}000000000${prng.int(0, 9)}` : path;
  }

  #anyPath(): string | null {
    return this.#prng.chance(40) ? this.#prng.pick(wrongPaths) : this.#path();
  }

  #version(): number {
    return this.#prng.pick([-1, -1, -1, -1, 0, 0, 1, 2, 7, -2]);
  }

  #data(): Uint8Array | null {
    const prng = this.#prng;
    // Some requests with the largest data are longer than a server accepts.
    const size = prng.pick([LARGE_BYTES, 500_000, prng.int(1_048_400, 1_048_560)]);
    if (prng.chance(1)) return new Uint8Array(size).fill(120);
    return prng.pick([null, utf8(''), utf8('x'), utf8('yy'), utf8('z'.repeat(100))]);
  }

  #acl(path: string | null): readonly Acl[] | null {
    const prng = this.#prng;
    if (prng.chance(30)) return prng.pick(wrongAcls);
    return prng.pick(path !== null && isSecret(path) ? secretAcls : readableAcls);
  }

  #create(
    type: 'create' | 'create2' | 'createContainer' | 'createTTL',
    path: string | null,
  ): Record<string, unknown> {
    const prng = this.#prng;
    const common = { path, data: this.#data(), acl: this.#acl(path) };
    if (type === 'createContainer') return { ...common, flags: CreateMode.container };
    // Which of two mistakes in one request is answered does not matter.
    if (path === null) return { ...common, flags: type === 'createTTL' ? 5 : 0, ttlMs: 1000n };
    if (type === 'createTTL') {
      return {
        ...common,
        flags: prng.pick([5, 5, 5, 6, 6, 0]),
        ttlMs: prng.pick([3_600_000n, 3_600_000n, 0n, 2n ** 40n - 1n, 2n ** 40n]),
      };
    }
    return { ...common, flags: prng.pick([0, 0, 0, 0, 0, 0, 1, 1, 1, 2, 2, 3, 3, 4, 5, 7, -1]) };
  }

  #part(): MultiOperation {
    const prng = this.#prng;
    const type = prng.pick([
      ...['create', 'create', 'create2', 'createContainer', 'createTTL'],
      ...['delete', 'delete', 'setData', 'setData', 'check', 'check'],
    ] as const);
    // One wrong path fails the whole request, so it is rarer here.
    const path = prng.chance(700) ? this.#path() : this.#anyPath();
    const request = this.#body(type, path) as { readonly flags?: number };
    // Apache would keep the changes of the parts before this one in its memory.
    const isWithoutTtl = type !== 'createTTL' && request.flags === CreateMode.persistentTtl;
    const flags = isWithoutTtl ? { flags: CreateMode.persistent } : {};
    return { type: OpCode[type], request: { ...request, ...flags } } as MultiOperation;
  }

  /** Whether a read sets a watch: only where no other kind of watch can be. */
  #watch(path: string | null): boolean {
    if (path === null || path === '' || isSecret(path)) return false;
    return watchingOf(path) === 'standard' && this.#prng.chance(600);
  }

  #paths(watching: Watching): string[] {
    const paths = Array.from({ length: this.#prng.int(0, 4) }, () => this.#path());
    return paths.filter((path) => watchingOf(path) === watching);
  }

  #body(op: TwinRequest['op'], path = this.#anyPath()): unknown {
    const prng = this.#prng;
    switch (op) {
      case 'create':
      case 'create2':
      case 'createContainer':
      case 'createTTL':
        return this.#create(op, path);
      case 'delete':
      case 'check':
        return { path, version: this.#version() };
      case 'setData':
        return { path, data: this.#data(), version: this.#version() };
      case 'setACL':
        return { path, acl: this.#acl(path), version: this.#version() };
      case 'exists':
      case 'getData':
      case 'getChildren':
      case 'getChildren2':
        return { path, watch: this.#watch(path) };
      case 'getACL':
      case 'sync':
      case 'getAllChildrenNumber':
      case 'getEphemerals':
        return { path };
      case 'multi':
        return Array.from({ length: prng.pick([0, 1, 1, 2, 2, 2, 3, 6]) }, () => this.#part());
      case 'multiRead':
        return Array.from({ length: prng.int(0, 5) }, () => ({
          type: prng.pick([OpCode.getData, OpCode.getChildren]),
          path: this.#anyPath() ?? '',
        }));
      case 'checkWatches':
      case 'removeWatches':
        // No watch is on the empty path.
        return { path: path || '/a', type: this.#watcherType(path || '/a') };
      case 'addWatch':
        return this.#newWatch();
      case 'setWatches':
      case 'setWatches2':
        return {
          relativeZxid: prng.pick([LAST_SEEN, LAST_SEEN, 0n]),
          dataWatches: this.#paths('standard'),
          existWatches: this.#paths('standard'),
          childWatches: this.#paths('standard'),
          persistentWatches: this.#paths('persistent'),
          persistentRecursiveWatches: this.#paths('recursive'),
        };
      case 'reconfig':
        return {
          joiningServers: prng.pick([null, 'server.2=127.0.0.1:1:2:participant;3']),
          leavingServers: prng.pick([null, '1']),
          newMembers: null,
          curConfigId: -1n,
        };
      case 'sasl':
        return { token: prng.pick([utf8(''), utf8('token')]) };
      case 'auth': {
        const [scheme, auth] = prng.pick([
          ...([
            ['digest', 'ann:secret'],
            ['digest', 'ann:secret'],
            ['digest', 'bob:x'],
          ] as const),
          ...([
            ['digest', 'bob'],
            ['ip', ''],
            ['unknown', 'x'],
          ] as const),
        ]);
        return { type: 0, scheme, auth: utf8(auth) };
      }
      default:
        return undefined;
    }
  }

  #watcherType(path: string): number {
    const { any, children, data } = WatcherType;
    return watchingOf(path) === 'standard' ? this.#prng.pick([any, children, data]) : any;
  }

  #newWatch(): { readonly path: string; readonly mode: number } {
    const path = this.#path();
    const watching = watchingOf(path);
    if (watching === 'standard') return { path, mode: 9 };
    const { persistent, persistentRecursive } = AddWatchMode;
    return { path, mode: watching === 'persistent' ? persistent : persistentRecursive };
  }

  request(op: TwinRequest['op']): TwinRequest {
    const body = this.#body(op);
    const request = body === undefined ? { op } : { op, body };
    const prng = this.#prng;
    const isWhole = body === undefined || ['auth', 'sasl'].includes(op);
    if (isWhole || !prng.chance(15)) return request;
    if (prng.chance(500)) return { ...request, cut: prng.int(0, 12) };
    return { ...request, length: prng.pick([-2, 1_000_000, 0x7fffffff, -0x80000000]) };
  }

  /** A request below `/q`, which may have a quota, or one that changes the quota. */
  quotaRequest(): TwinRequest {
    const prng = this.#prng;
    const subject = prng.pick(['/q', '/q', '/q/a']);
    const place = prng.pick([
      ...[subject, subject, `${subject}/b`, `${subject}/c`],
      ...['/zookeeper/quota/q', '/zookeeper/quota/q/a', limitsPath(subject), statsPath(subject)],
    ]);
    const limit = (): number => prng.pick([-1, -1, 0, 2, 5, 10]);
    const limits = `count=${limit()},bytes=${limit()}=;byteHardLimit=${limit()};countHardLimit=${limit()}`;
    const isQuota = place === limitsPath(subject) || place === statsPath(subject);
    const data = isQuota ? utf8(limits) : prng.pick([null, utf8('x'), utf8('seven..')]);
    const op = prng.pick(['create', 'create', 'create', 'setData', 'delete', 'getData'] as const);
    if (op === 'create') return { op, body: { path: place, data, acl: OPEN_ACL, flags: 0 } };
    if (op === 'delete') return { op, body: { path: place, version: -1 } };
    // Only Apache's server lets a client overwrite the counts.
    if (op === 'setData' && place !== statsPath(subject))
      return { op, body: { path: place, data, version: -1 } };
    return { op: 'getData', body: { path: place, watch: false } };
  }
}
