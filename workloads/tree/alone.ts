/**
 * A client that is alone in a part of the tree. It sends requests of every kind, also wrong ones and several at once, with ACLs,
 * identities and quotas. No other client writes there, so the contract knows the exact answers also if the servers' log is
 * missing. Single requests go through the methods of `zk`, as those of applications do.
 */

import type { ZkRequest } from '../../src/client/core/program.ts';
import { ZkError } from '../../src/client/core/program.ts';
import { part, toBytes, zk } from '../../src/client/core/zk.ts';
import type { OperationContext, OperationResult } from '../../src/harness/interfaces/workload.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { digestId } from '../../src/systems/zookeeper/contract/acl.ts';
import {
  PlainTree,
  parentOf,
  type WriteContext,
} from '../../src/systems/zookeeper/contract/plain-tree.ts';
import { refusalText } from '../../src/systems/zookeeper/contract/rules/returned-reads.ts';
import { requestOf } from '../../src/systems/zookeeper/facts/session-journal.ts';
import { KEEPER_ENTRY } from '../../src/systems/zookeeper/nodes/test-keeper.ts';
import { type Acl, OPEN_ACL, Permission } from '../../src/wire/client/acl.ts';
import { formatQuota, limitsPath, statsPath } from '../../src/wire/quota.ts';
import { formatHex } from '../../src/wire/zxid.ts';

/** All clients have their parts below this node. */
export const APART = '/apart';

type Prng = OperationContext['prng'];
type Drawn = Extract<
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
/** A server replaces it by the identities of the client. */
const SELF = { scheme: 'auth', id: '' };

const ROUNDS = 5;
const MAX_AT_ONCE = 4;

/** Draws requests. It follows them on the model, so that it knows which nodes and versions there are. */
class OwnPart {
  readonly #root: string;
  readonly #prng: Prng;
  readonly #hasIdentity: boolean;
  readonly #context: WriteContext;
  readonly #tree = PlainTree.empty();
  #lastAcl: readonly Acl[] = OPEN_ACL;

  constructor(root: string, prng: Prng, session: string, hasIdentity: boolean) {
    this.#root = root;
    this.#prng = prng;
    this.#hasIdentity = hasIdentity;
    const ids = hasIdentity ? [`digest:${digestId(CREDENTIALS)}`] : [];
    this.#context = { session, zxid: 0, timeMs: 0, caller: { ids, isSuper: false } };
    this.#tree.load(APART, {});
  }

  answered(request: Drawn): void {
    const plain = requestOf(request);
    if (plain.op === 'multi') this.#tree.multi(plain.operations, this.#context);
    else if (plain.op === 'create' || 'version' in plain) this.#tree.write(plain, this.#context);
  }

  /** Sometimes the node is deleted at once, and the next one has the same ACL, which no other node may have. */
  draw(): readonly Drawn[] {
    const request = this.#drawRequest();
    if (request.op !== 'create' || !this.#prng.chance(400)) return [request];
    return [request, { op: 'delete', path: request.path, version: -1 }, request];
  }

  /** Reads every node that should be there. */
  readAll(): readonly Drawn[] {
    const paths = [...this.#tree.nodes.keys()].filter((path) => path.startsWith(this.#root));
    return paths.map((path) => ({ op: 'getAcl', path }));
  }

  /** Half of the requests are right, as far as the answers to earlier ones are known. */
  #drawRequest(): Drawn {
    const prng = this.#prng;
    const path = this.#drawPath();
    const data = new TextEncoder().encode('x'.repeat(prng.int(0, 20)));
    const version = this.#drawVersion(path, 'version');
    const create = (): Drawn => {
      // The number of a node beside the root depends on other clients.
      const isSequential = path !== this.#root && prng.chance(300);
      const mode = prng.chance(300) ? 'ephemeral' : 'persistent';
      const acl = this.#drawAcl();
      return { op: 'create', path, data, mode: isSequential ? `${mode}Sequential` : mode, acl };
    };
    const setData = (): Drawn => ({ op: 'setData', path, data, version });
    const remove = (): Drawn => ({ op: 'delete', path, version });
    return prng.pick<() => Drawn>([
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
}

/** The same request by the method of `zk` that applications call. */
function call(request: Drawn): Program<unknown> {
  switch (request.op) {
    case 'create':
      return zk.create(request.path, request.data, request);
    case 'setData':
      return zk.setData(request.path, request.data, request.version);
    case 'delete':
      return zk.delete(request.path, request.version);
    case 'setAcl':
      return zk.setAcl(request.path, request.acl, request.version);
    case 'multi':
      return zk.multi(request.operations);
    case 'whoAmI':
      return zk.whoAmI();
    default:
      return zk[request.op](request.path);
  }
}

/** Returns the errors that a program gets for these requests. */
function* errorsOf(requests: readonly Drawn[]): Program<readonly ZkError[]> {
  const [first, ...more] = requests;
  if (first === undefined || more.length > 0) {
    return (yield* zk.pipeline(requests)).filter((answer) => answer instanceof ZkError);
  }
  try {
    yield* call(first);
    return [];
  } catch (error) {
    if (error instanceof ZkError) return [error];
    throw error;
  }
}

/** Returns the refusals that it got. Throws if it is unknown whether a request was carried out, or if the server has no leader. */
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
  const refusals: string[] = [];
  function* ask(requests: readonly Drawn[]): Program<void> {
    for (const error of yield* errorsOf(requests)) {
      const { code, definite, path, zxid } = error;
      if (!definite || code === 'NotReadOnly') throw error;
      // An error without a zxid is the client's own.
      if (zxid !== undefined) refusals.push(refusalText(code, path, Number(zxid)));
    }
    for (const request of requests) own.answered(request);
  }
  yield* ask([{ op: 'create', path: root, data: new Uint8Array(0), mode: 'persistent' }]);
  for (let round = 0; round < ROUNDS; round++) {
    yield* ask(Array.from({ length: prng.int(1, MAX_AT_ONCE) }, () => own.draw()).flat());
  }
  yield* ask(own.readAll());
  return { type: 'ok', value: { refusals } };
}

const QUOTA_WRITES = 10;

/** False for clients with a chroot, which hides the node of the quotas. */
export function* hasQuotas(): Program<boolean> {
  return (yield* zk.exists('/zookeeper/quota')).stat !== null;
}

/** Writes up to the hard limits of a quota and beyond, and reads the usage that the server has counted. */
export function* aloneWithQuota(
  { id }: PlanOperation,
  { prng }: OperationContext,
): Program<OperationResult> {
  if (!(yield* hasQuotas())) return { type: 'ok' };
  const root = `${APART}/${id}`;
  const limits = { countHardLimit: prng.int(2, 4), byteHardLimit: prng.int(10, 40) };
  yield* zk.create(root, 'x'.repeat(prng.int(0, 5)));
  yield* zk.create(parentOf(limitsPath(root)));
  yield* zk.create(limitsPath(root), formatQuota(limits));
  yield* zk.create(statsPath(root), formatQuota({}));
  const present = new Set<string>();
  for (let write = 0; write < QUOTA_WRITES; write++) {
    const path = `${root}/${prng.int(1, 4)}`;
    const data = toBytes('x'.repeat(prng.int(0, 20)));
    if (present.has(path) && prng.chance(400)) {
      yield* zk.delete(path);
      present.delete(path);
      continue;
    }
    const [answer] = yield* zk.pipeline([
      present.has(path)
        ? { op: 'setData', path, data, version: -1 }
        : { op: 'create', path, data, mode: 'persistent' },
    ]);
    if (!(answer instanceof ZkError)) present.add(path);
    else if (!answer.definite) throw answer;
  }
  yield* zk.getData(statsPath(root));
  return { type: 'ok' };
}
