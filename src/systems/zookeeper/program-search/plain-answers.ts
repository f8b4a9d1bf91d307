/** The answer that the plain tree gives to a call, in a form that can be compared with the result of its promise. */
import { textOfBytes } from '../../../base/latin1.ts';
import { type Acl, OpCode } from '../../../wire/client.ts';
import { ADMIN, aclOf, aclText, permits, READ, shownAcl } from '../contract/acl.ts';
import { type NodeStat, type PlainReply, type PlainTree, statOf } from '../contract/plain-tree.ts';
import { callerOf, plainAcl, writesOf } from './plain-history.ts';
import { fullPath, type Made, type Session, shortPath } from './records.ts';

/** The code of an error, or the value with its stats as `NodeStat`. */
export type Answer = { readonly error: string } | { readonly value: unknown };

const STAT_FIELDS = [
  'czxid',
  'mzxid',
  'ctime',
  'mtime',
  'version',
  'cversion',
  'aversion',
  'ephemeralOwner',
  'dataLength',
  'numChildren',
  'pzxid',
] as const;
const PART_TYPES = {
  create: OpCode.create2,
  delete: OpCode.delete,
  setData: OpCode.setData,
  setAcl: OpCode.setACL,
  check: OpCode.check,
} as const;

function plainStat(stat: object): NodeStat {
  const fields = Object.fromEntries(
    STAT_FIELDS.map((name) => [name, Number(Reflect.get(stat, name))]),
  );
  return { ...fields, ephemeralOwner: `${Reflect.get(stat, 'ephemeralOwner') || ''}` } as NodeStat;
}

/** Leaves out the members that say who answered, and sorts the lists that have no order. */
export function plainValue(value: unknown, ignored: readonly string[] = [], key = ''): unknown {
  if (value instanceof Uint8Array) return textOfBytes(value);
  if (typeof value !== 'object' || value === null) return value;
  if (key === 'stat') return plainStat(value);
  if (key === 'acl') return aclText(plainAcl(value as Acl[]));
  if (Array.isArray(value))
    return typeof value[0] === 'string' ? value.toSorted() : value.map((one) => plainValue(one));
  const members = Object.entries(value).filter(
    ([name]) => !['zxid', 'server', 'watch', ...ignored].includes(name),
  );
  return Object.fromEntries(members.map(([name, one]) => [name, plainValue(one, [], name)]));
}

export function writeAnswer(session: Session, call: Made, replies: readonly PlainReply[]): Answer {
  const error = replies.find((reply) => reply.error !== undefined)?.error;
  if (error !== undefined) return { error };
  const writes = writesOf(session, call) ?? [];
  const results = writes.map(({ op }, index) => {
    const { path = '', stat } = replies[index] as PlainReply;
    return { ...(op === 'create' && { path: shortPath(session, path) }), ...(stat && { stat }) };
  });
  if (call.method !== 'multi' && call.method !== 'transaction') return { value: results[0] };
  return { value: writes.map(({ op }, index) => ({ type: PART_TYPES[op], ...results[index] })) };
}

export function readAnswer(session: Session, call: Made, tree: PlainTree): Answer {
  const [method, asked = ''] = (
    call.method === 'run' ? call.args : [call.method, ...call.args]
  ) as string[];
  const caller = callerOf(call.sent?.ids);
  if (method === 'sync') return { value: { path: asked } };
  if (method === 'addWatch' || method === 'removeWatches') return { value: {} };
  if (method === 'getEphemerals') {
    const own = [...tree.ephemeralsOf(`${session.id}`)].filter((path) =>
      `${path}/`.startsWith(`${session.setup.chroot}/`),
    );
    return {
      value: own
        .map((path) => shortPath(session, path))
        .filter((path) => path.startsWith(asked))
        .sort(),
    };
  }
  if (method === 'whoAmI') {
    const users = caller.ids
      .map((id) => id.split(':'))
      .map(([authScheme, user]) => ({ authScheme, user }));
    return { value: [{ authScheme: 'ip', user: session.address }, ...users] };
  }
  const path = method === 'getConfig' ? '/zookeeper/config' : fullPath(session, asked);
  const node = tree.get(path);
  if (node === undefined)
    return method === 'exists' ? { value: { stat: null } } : { error: 'NoNode' };
  if (!permits(aclOf(node), method === 'getAcl' ? READ | ADMIN : READ, caller))
    return { error: 'NoAuth' };
  if (method === 'getConfig') return { value: { data: node.data } };
  const stat = statOf(node);
  if (method === 'exists') return { value: { stat } };
  if (method === 'getAcl') return { value: { acl: aclText(shownAcl(aclOf(node), caller)), stat } };
  if (method === 'getChildren')
    return { value: { children: [...(node.children ?? [])].sort(), stat } };
  // Upstream finds the root itself below its other name, the empty path.
  if (method === 'getAllChildrenNumber')
    return { value: tree.subtree(path || '/').length - (path === '' ? 0 : 1) };
  return { value: { data: node.data, stat } };
}
