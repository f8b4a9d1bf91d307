/**
 * A client that is alone in a part of the tree. No other client writes there, so each answer follows from the client's own
 * requests. The client draws requests, also wrong ones, sends several at once, and compares all answers with a plain tree.
 * Single requests go through the methods of `zk`, as those of applications do.
 * So also those requests are judged that the journal of sessions leaves out, because it does not know identities.
 */

import { formatHex } from '../../src/base/zxid.ts';
import type { ZkReply, ZkRequest } from '../../src/client/core/program.ts';
import { part, toBytes } from '../../src/client/core/zk.ts';
import {
  type Acl,
  OPEN_ACL,
  Permission,
  type Program,
  ZkError,
  zk,
} from '../../src/client/index.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { OperationContext, OperationResult } from '../../src/harness/workload.ts';
import type {
  JournalReply,
  JournalRequest,
} from '../../src/systems/zookeeper/contract/journal/journal.ts';
import {
  type PlainReply,
  PlainTree,
  type PlainWrite,
  parentOf,
} from '../../src/systems/zookeeper/contract/plain-tree.ts';
import { statDifference } from '../../src/systems/zookeeper/contract/stat-difference.ts';
import { APART, replyOf, requestOf } from '../../src/systems/zookeeper/facts/session-journal.ts';
import { KEEPER_ENTRY } from '../../src/systems/zookeeper/nodes/test-keeper.ts';
import { formatQuota, limitsPath, parseQuota, statsPath } from '../../src/wire/quota.ts';

type Prng = OperationContext['prng'];
type Judged = Extract<
  ZkRequest,
  {
    op:
      | ('create' | 'setData' | 'delete' | 'setAcl' | 'multi')
      | ('exists' | 'getData' | 'getChildren' | 'getAcl')
      | ('getEphemerals' | 'getAllChildrenNumber' | 'whoAmI');
  }
>;

const { all: ALL, read: READ, admin: ADMIN } = Permission;
const WORLD = { scheme: 'world', id: 'anyone' };
const CREDENTIALS = 'reader:sesame';
/** The same as servers store it. */
const IDENTITY = { scheme: 'digest', id: 'reader:rFatBIuXci95BrcTPOpxm7VL49M=' };
/** A server replaces it by the identities of the client. */
const SELF = { scheme: 'auth', id: '' };

const ROUNDS = 5;
const MAX_AT_ONCE = 4;

/** The part of the tree as it should be. */
class OwnPart {
  readonly #root: string;
  readonly #prng: Prng;
  readonly #session: string;
  readonly #hasIdentity: boolean;
  readonly #tree = PlainTree.empty();
  readonly #acls = new Map<string, readonly Acl[]>();
  #lastAcl: readonly Acl[] = OPEN_ACL;

  constructor(root: string, prng: Prng, session: string, hasIdentity: boolean) {
    this.#root = root;
    this.#prng = prng;
    this.#session = session;
    this.#hasIdentity = hasIdentity;
    this.#tree.load(APART, {});
  }

  /** Sometimes the node is deleted at once, and the next one has the same ACL, which no other node may have. */
  draw(): readonly Judged[] {
    const request = this.#drawRequest();
    if (request.op !== 'create' || !this.#prng.chance(400)) return [request];
    return [request, { op: 'delete', path: request.path, version: -1 }, request];
  }

  /** Reads every node that should be there. */
  readAll(): readonly Judged[] {
    const paths = [...this.#tree.nodes.keys()].filter((path) => path.startsWith(this.#root));
    return paths.map((path) => ({ op: 'getAcl', path }));
  }

  /** Half of the requests are right, as far as the answers to earlier ones are known. */
  #drawRequest(): Judged {
    const prng = this.#prng;
    const path = this.#drawPath();
    const data = new TextEncoder().encode('x'.repeat(prng.int(0, 20)));
    const version = this.#drawVersion(path, 'version');
    const create = (): Judged => {
      // The number of a node beside the root depends on other clients.
      const isSequential = path !== this.#root && prng.chance(300);
      const mode = prng.chance(300) ? 'ephemeral' : 'persistent';
      const acl = this.#drawAcl();
      return { op: 'create', path, data, mode: isSequential ? `${mode}Sequential` : mode, acl };
    };
    const setData = (): Judged => ({ op: 'setData', path, data, version });
    const remove = (): Judged => ({ op: 'delete', path, version });
    return prng.pick<() => Judged>([
      ...[create, create, create, setData, setData, remove, remove],
      () => ({ op: 'exists', path }),
      () => ({ op: 'getData', path }),
      () => ({ op: 'getChildren', path }),
      () => {
        const aversion = this.#drawVersion(path, 'aversion');
        return { op: 'setAcl', path, acl: this.#drawAcl(), version: aversion };
      },
      () => ({ op: 'getAcl', path }),
      () => ({ op: 'getEphemerals', path: this.#root }),
      () => ({ op: 'getAllChildrenNumber', path }),
      () => ({ op: 'whoAmI' }),
      () => ({ op: 'multi', operations: prng.shuffle([0, 1, 2]).map(() => this.#drawPart()) }),
    ])();
  }

  #drawPath(): string {
    const prng = this.#prng;
    const names = prng.chance(30)
      ? ['/a//b', '/.', '/a/..']
      : ['', '/a', '/a', '/b', '/a/x', '/a/y', '/b/x'];
    return `${this.#root}${prng.pick(names)}`;
  }

  #drawVersion(path: string, which: 'version' | 'aversion'): number {
    const prng = this.#prng;
    return prng.chance(500) ? -1 : (this.#tree.get(path)?.[which] ?? 0) + prng.pick([0, 0, 1, -1]);
  }

  /** Several entries may apply to the client. Sometimes it is the last list again. */
  #drawAcl(): readonly Acl[] {
    const prng = this.#prng;
    if (prng.chance(300)) return this.#lastAcl;
    // The client's own name with another password. No other client uses it, and so no other node has the list.
    const stranger = { scheme: 'digest', id: `reader:${this.#root}` };
    const ids = [WORLD, stranger, this.#hasIdentity ? SELF : WORLD];
    const drawEntry = (): Acl => ({
      perms: prng.pick([ALL, ALL - ADMIN, READ, READ + ADMIN, ALL - READ, prng.int(1, ALL)]),
      id: prng.pick(ids),
    });
    const isOpen = prng.chance(300);
    this.#lastAcl = isOpen
      ? OPEN_ACL
      : [...Array.from({ length: prng.int(1, 3) }, drawEntry), KEEPER_ENTRY];
    return this.#lastAcl;
  }

  #drawPart(): ReturnType<(typeof part)['create' | 'setData' | 'delete' | 'check']> {
    const path = this.#drawPath();
    const version = this.#drawVersion(path, 'version');
    return this.#prng.pick([
      () => part.create(path, 'multi'),
      () => part.setData(path, 'multi', version),
      () => part.delete(path, version),
      () => part.check(path, version),
    ])();
  }

  /** Returns what is wrong with the answer. Call it for all answers, in the order of the requests. */
  problemOf(request: Judged, answer: ZkReply | ZkError): string | undefined {
    const reply = replyOf(answer);
    const context = { session: this.#session, zxid: zxidOf(reply), timeMs: 0 };
    const { acl, totalNumber, clientInfo = [] } = answer as Partial<ZkReply>;
    const tree = this.#tree;
    switch (request.op) {
      case 'multi': {
        const plain = requestOf(request) as Extract<JournalRequest, { op: 'multi' }>;
        const expected = tree.multi(plain.operations, context);
        const isDone = expected.every(({ error }) => error === undefined);
        // A multi creates nodes with the open ACL. An earlier node of the same name may have had another one.
        for (const { op, path } of plain.operations) {
          if (isDone && op === 'create') this.#acls.delete(path);
        }
        if (answer instanceof ZkError) {
          const at = expected.findIndex(({ error }) => error !== undefined);
          const failed = request.operations[at]?.request.path;
          return different(
            'its error is',
            `${answer.code} for ${answer.path}`,
            at < 0 ? undefined : `${expected[at]?.error} for ${failed}`,
          );
        }
        const results = expected.map(({ error }) => error ?? (isDone ? 'done' : 'Ok'));
        const actual = reply.results?.map(({ error }) => error ?? 'done');
        return different('its results are', actual, results);
      }
      case 'create':
      case 'setAcl': {
        const stored = storedAcl(request.acl ?? OPEN_ACL);
        const perms = permsOf(stored);
        const write =
          request.op === 'create'
            ? { ...(requestOf(request) as PlainWrite & { readonly op: 'create' }), perms }
            : { op: request.op, path: request.path, version: request.version, perms };
        const expected = tree.write(write, context);
        if (expected.path !== undefined) this.#acls.set(expected.path, stored);
        return differentReply(reply, expected);
      }
      case 'setData':
      case 'delete':
        return differentReply(reply, tree.write(requestOf(request) as PlainWrite, context));
      case 'exists':
      case 'getData':
      case 'getChildren': {
        const { data, children = [] } = tree.get(request.path) ?? {};
        return (
          differentReply(reply, this.#read(request.path, READ)) ??
          (reply.data === undefined ? undefined : different('its data is', reply.data, data)) ??
          (reply.children && different('it lists', sorted(reply.children), sorted(children)))
        );
      }
      case 'getAcl':
        return (
          differentReply(reply, this.#read(request.path, READ + ADMIN)) ??
          (acl && different('it lists', acl, this.#shownAcl(request.path)))
        );
      case 'getAllChildrenNumber': {
        const below = [...tree.nodes.keys()].filter((one) => one.startsWith(`${request.path}/`));
        const { error } = this.#read(request.path, READ);
        const count = error === undefined ? below.length : undefined;
        return (
          different('its error is', reply.error, error) ??
          different('it counts', totalNumber, count)
        );
      }
      case 'getEphemerals':
        return different(
          'it lists',
          sorted(reply.children ?? []),
          sorted(tree.ephemeralsOf(this.#session)),
        );
      case 'whoAmI': {
        const isKnown = clientInfo.some(({ user }) => user === 'reader');
        return this.#hasIdentity && !isKnown ? 'the identity of the client is missing' : undefined;
      }
    }
  }

  #read(path: string, permissions: number): PlainReply {
    const [node, stat] = [this.#tree.get(path), this.#tree.stat(path)];
    if (node === undefined || stat === undefined) return { error: 'NoNode' };
    return (node.perms & permissions) === 0 ? { error: 'NoAuth' } : { path, stat };
  }

  /** Only administrators see the hash of a password. */
  #shownAcl(path: string): readonly Acl[] {
    const acl = this.#acls.get(path) ?? OPEN_ACL;
    if (((this.#tree.get(path)?.perms ?? 0) & ADMIN) !== 0) return acl;
    return acl.map(({ perms, id: { scheme, id } }) => {
      return { perms, id: { scheme, id: scheme === 'digest' ? `${id?.split(':')[0]}:x` : id } };
    });
  }
}

/** Servers keep one of several equal entries. */
function storedAcl(acl: readonly Acl[]): readonly Acl[] {
  const entries = new Map(acl.map((entry) => [JSON.stringify(entry), entry]));
  return [...entries.values()].map(({ perms, id }) => ({ perms, id: id === SELF ? IDENTITY : id }));
}

/** What the client itself may do. */
function permsOf(acl: readonly Acl[]): number {
  const own = acl.filter(({ id }) => id.scheme === 'world' || id === IDENTITY);
  return own.reduce((sum, { perms }) => sum | perms, 0);
}

/** The exact zxid of a write. The zxid in the header may be larger. */
function zxidOf({ stat, results = [] }: JournalReply): number {
  return Math.max(0, ...[stat, ...results.map((one) => one.stat)].map((one) => one?.mzxid ?? 0));
}

const sorted = (names: Iterable<string>): readonly string[] => [...names].sort();

function different(what: string, actual: unknown, expected: unknown): string | undefined {
  const [is, should] = [actual, expected].map((value) => JSON.stringify(value) ?? 'none');
  return is === should ? undefined : `${what} ${is}, should be ${should}`;
}

function differentReply(reply: JournalReply, expected: PlainReply): string | undefined {
  const { error = 'Ok' } = expected;
  if ((reply.error ?? 'Ok') !== error) return `it was ${reply.error ?? 'Ok'}, should be ${error}`;
  if (reply.stat === undefined || expected.stat === undefined) return undefined;
  // A delete does not show its exact zxid, which becomes the pzxid of the parent.
  const { pzxid } = reply.stat;
  return (
    (reply.path === undefined ? undefined : different('its path is', reply.path, expected.path)) ??
    statDifference(reply.stat, { ...expected.stat, pzxid })
  );
}

/** The same request by the method of `zk` that applications call. */
function* call(request: Judged): Program<Partial<ZkReply>> {
  switch (request.op) {
    case 'create':
      return yield* zk.create(request.path, request.data, request);
    case 'setData':
      return yield* zk.setData(request.path, request.data, request.version);
    case 'delete':
      return yield* zk.delete(request.path, request.version);
    case 'setAcl':
      return yield* zk.setAcl(request.path, request.acl, request.version);
    case 'multi':
      return yield* zk.multi(request.operations);
    case 'getEphemerals':
      return { children: yield* zk.getEphemerals(request.path) };
    case 'getAllChildrenNumber':
      return { totalNumber: yield* zk.getAllChildrenNumber(request.path) };
    case 'whoAmI':
      return { clientInfo: yield* zk.whoAmI() };
    default:
      return yield* zk[request.op](request.path);
  }
}

function* answerOf(request: Judged): Program<Partial<ZkReply> | ZkError> {
  try {
    return yield* call(request);
  } catch (error) {
    if (error instanceof ZkError) return error;
    throw error;
  }
}

/** Throws if it is unknown whether a request was carried out, or if the server has no leader. */
function* ask(own: OwnPart, requests: readonly Judged[]): Program<readonly string[]> {
  const [first, ...more] = requests;
  const isSingle = first !== undefined && more.length === 0;
  const answers = isSingle ? [yield* answerOf(first)] : yield* zk.pipeline(requests);
  const lost = answers.find(
    (answer) => answer instanceof ZkError && (!answer.definite || answer.code === 'NotReadOnly'),
  );
  if (lost !== undefined) throw lost;
  return requests.flatMap((request, index) => {
    const problem = own.problemOf(request, answers[index] as ZkReply | ZkError);
    return problem === undefined ? [] : [`${nameOf(request)}: ${problem}`];
  });
}

function nameOf(request: Judged): string {
  return 'path' in request ? `${request.op} ${request.path}` : request.op;
}

/** Returns what was wrong with the answers. */
export function* alone(
  { id }: PlanOperation,
  { prng, memory }: OperationContext,
): Program<OperationResult> {
  if (!memory.has(CREDENTIALS) && prng.chance(300)) {
    yield* zk.addAuth('digest', CREDENTIALS);
    memory.set(CREDENTIALS, true);
  }
  const { sessionId } = yield* zk.session();
  const root = `${APART}/${id}`;
  const own = new OwnPart(root, prng, formatHex(sessionId), memory.has(CREDENTIALS));
  const data = new Uint8Array(0);
  const wrong = [...(yield* ask(own, [{ op: 'create', path: root, data, mode: 'persistent' }]))];
  for (let round = 0; round < ROUNDS && wrong.length === 0; round++) {
    const draws = Array.from({ length: prng.int(1, MAX_AT_ONCE) }, () => own.draw());
    wrong.push(...(yield* ask(own, draws.flat())));
  }
  if (wrong.length === 0) wrong.push(...(yield* ask(own, own.readAll())));
  return { type: 'ok', value: { wrong } };
}

const QUOTA_WRITES = 10;

/** False for clients with a chroot, which hides the node of the quotas. */
export function* hasQuotas(): Program<boolean> {
  return (yield* zk.exists('/zookeeper/quota')).stat !== null;
}

/** Writes up to the hard limits of a quota and beyond, and compares what the server counts. */
export function* aloneWithQuota(
  { id }: PlanOperation,
  { prng }: OperationContext,
): Program<OperationResult> {
  if (!(yield* hasQuotas())) return { type: 'ok', value: {} };
  const root = `${APART}/${id}`;
  const limits = { countHardLimit: prng.int(2, 4), byteHardLimit: prng.int(10, 40) };
  const sizes = new Map([[root, prng.int(0, 5)]]);
  yield* zk.create(root, 'x'.repeat(sizes.get(root) ?? 0));
  yield* zk.create(parentOf(limitsPath(root)));
  yield* zk.create(limitsPath(root), formatQuota(limits));
  yield* zk.create(statsPath(root), formatQuota({}));
  const bytes = (): number => [...sizes.values()].reduce((sum, size) => sum + size, 0);
  const wrong: string[] = [];
  for (let write = 0; write < QUOTA_WRITES; write++) {
    const path = `${root}/${prng.int(1, 4)}`;
    const size = prng.int(0, 20);
    const before = sizes.get(path);
    const isCreated = before === undefined;
    if (!isCreated && prng.chance(400)) {
      yield* zk.delete(path);
      sizes.delete(path);
      continue;
    }
    const added = size - (before ?? 0);
    const isTooMuch =
      (isCreated && sizes.size + 1 > limits.countHardLimit) ||
      (added !== 0 && bytes() + added > limits.byteHardLimit);
    const data = 'x'.repeat(size);
    const [answer] = yield* zk.pipeline([
      isCreated
        ? { op: 'create', path, data: toBytes(data), mode: 'persistent' }
        : { op: 'setData', path, data: toBytes(data), version: -1 },
    ]);
    if (answer instanceof ZkError && !answer.definite) throw answer;
    const isRefused = answer instanceof ZkError && answer.code === 'QuotaExceeded';
    if (!isRefused) sizes.set(path, size);
    if (isRefused === isTooMuch) continue;
    wrong.push(`${path}: ${isRefused ? 'refused within' : 'accepted beyond'} the quota`);
    break;
  }
  const counted = parseQuota((yield* zk.getData(statsPath(root))).data);
  const problem =
    different('the nodes in its quota are', counted.count, sizes.size) ??
    different('the bytes in its quota are', counted.bytes, bytes());
  if (problem !== undefined) wrong.push(`${root}: ${problem}`);
  return { type: 'ok', value: { wrong } };
}
