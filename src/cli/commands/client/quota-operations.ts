/**
 * The commands for quotas, with the options and output of zkCli. A quota is two nodes below `/zookeeper/quota` that
 * the client writes (`wire/quota.ts`).
 */

import type { ZooKeeper } from '../../../client/client.ts';
import { ZkError } from '../../../client/core/program.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { formatQuota, limitsPath, parseQuota, type Quota, statsPath } from '../../../wire/quota.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Flags, Operation, OperationContext } from './client-operation.ts';

const ROOT = '/zookeeper/quota';

/** The options of zkCli, and the names of what they limit. */
const limitOf = {
  n: 'count',
  b: 'bytes',
  N: 'countHardLimit',
  B: 'byteHardLimit',
} as const;
const limitNames = Object.entries(limitOf) as Array<[keyof typeof limitOf, keyof Quota]>;

export const quotaOperations: Readonly<Record<string, Operation>> = {
  setquota: {
    words: '<path>',
    about: 'set a quota on a node and its subtree',
    flags: {
      '-n <nodes>': 'number of nodes; above it the servers log a warning',
      '-b <bytes>': 'bytes of data; above it the servers log a warning',
      '-N <nodes>': 'number of nodes; servers with enforceQuota refuse more',
      '-B <bytes>': 'bytes of data; servers with enforceQuota refuse more',
    },
    run: async (context, [path = ''], flags) => {
      const wanted = limitsFrom(flags);
      await checkPlace(context, path);
      const stored = await read(context, limitsPath(path));
      const none = { count: -1, bytes: -1, countHardLimit: -1, byteHardLimit: -1 };
      const quota = { ...none, ...stored, ...wanted };
      await store(context, path, quota, stored === undefined);
      const present = (await read(context, statsPath(path))) ?? {};
      return {
        text: warnings(quota, present).join('\n'),
        json: { path, quota, present },
      };
    },
  },
  listquota: {
    words: '<path>',
    about: 'print the quota and current usage of a node',
    run: async (context, [path = '']) => {
      const quota = await read(context, limitsPath(path));
      if (quota === undefined) throw withoutQuota(path);
      const present = (await read(context, statsPath(path))) ?? {};
      return {
        text: `Output quota for ${path} ${formatQuota(quota)}\nOutput stat for ${path} ${formatQuota(present)}`,
        json: { path, quota, present },
      };
    },
  },
  delquota: {
    words: '<path>',
    about: 'remove the quota of a node, or one of its limits',
    flags: {
      '-n': 'only the soft limit of nodes',
      '-b': 'only the soft limit of bytes',
      '-N': 'only the hard limit of nodes',
      '-B': 'only the hard limit of bytes',
    },
    run: async (context, [path = ''], flags) => {
      const quota = await read(context, limitsPath(path));
      if (quota === undefined) throw withoutQuota(path);
      const removed = limitNames.filter(([flag]) => flags[flag]).map(([, name]) => [name, -1]);
      if (removed.length === 0) await remove(context, path);
      else await store(context, path, { ...quota, ...Object.fromEntries(removed) }, false);
      return { json: { path } };
    },
  },
};

function limitsFrom(flags: Flags): Quota {
  const given = limitNames.filter(([flag]) => flags[flag] !== undefined);
  if (given.length !== 1) {
    throw wrong('A quota is set one limit at a time.', 'Give one of -n, -b, -N and -B.');
  }
  return Object.fromEntries(
    given.map(([flag, name]) => {
      const least = flag === 'n' || flag === 'N' ? 1 : 0;
      return [name, parseCount(String(flags[flag]), `-${flag}`, least, Number.MAX_SAFE_INTEGER)];
    }),
  );
}

/** Servers count a node for one quota only. So neither a node above nor one below may have one. */
async function checkPlace({ client, signal }: OperationContext, path: string): Promise<void> {
  if (path === '/' || path.startsWith(ROOT)) {
    throw wrong(`${path} cannot have a quota.`, 'Name a node of your own.');
  }
  const has = async (node: string) => (await client.exists(node, { signal })).stat !== null;
  if (!(await has(ROOT))) {
    const next = 'Connect without a path behind the addresses.';
    throw wrong(`Quotas are in ${ROOT}, which this connection does not see.`, next);
  }
  if (!(await has(path))) throw new ZkError('NoNode', true, { path });
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    const above = path.slice(0, end);
    if (await has(limitsPath(above))) throw taken(path, above);
  }
  const waiting = [path];
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    if (node !== path && (await has(limitsPath(node)))) throw taken(path, node);
    const children = await childrenOf(client, ROOT + node, signal);
    for (const name of children)
      if (!name.startsWith('zookeeper_')) waiting.push(`${node}/${name}`);
  }
}

const taken = (path: string, other: string): UsageError =>
  wrong(
    `${path} cannot have a quota: ${other} has one.`,
    `Remove that one first: delquota ${other}`,
  );

const withoutQuota = (path: string): UsageError =>
  wrong(`${path} has no quota.`, `Set one: setquota -n 1000 ${path}`);

function wrong(what: string, next: string): UsageError {
  return new UsageError({ code: 'wrong-usage', what, next });
}

async function childrenOf(
  client: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { stat } = await client.exists(path, { signal });
  return stat === null ? [] : (await client.getChildren(path, { signal })).children;
}

async function read(
  { client, signal }: OperationContext,
  path: string,
): Promise<Quota | undefined> {
  const { stat } = await client.exists(path, { signal });
  return stat === null ? undefined : parseQuota((await client.getData(path, { signal })).data);
}

async function store(
  { client, signal }: OperationContext,
  path: string,
  quota: Quota,
  isNew: boolean,
): Promise<void> {
  if (!isNew) {
    await client.setData(limitsPath(path), formatQuota(quota), { signal });
    return;
  }
  for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
    const above = ROOT + (end === -1 ? path : path.slice(0, end));
    const { stat } = await client.exists(above, { signal });
    if (stat === null) await client.create(above, null, { signal });
    if (end === -1) break;
  }
  await client
    .transaction()
    .create(limitsPath(path), formatQuota(quota))
    // The servers fill it.
    .create(statsPath(path), formatQuota({ count: 0, bytes: 0 }))
    .commit();
}

/** Removes the nodes of a quota, and those above them that have no other children. */
async function remove({ client, signal }: OperationContext, path: string): Promise<void> {
  await client.transaction().delete(limitsPath(path)).delete(statsPath(path)).commit();
  for (let node = ROOT + path; node !== ROOT; node = node.slice(0, node.lastIndexOf('/'))) {
    if ((await client.getChildren(node, { signal })).children.length > 0) return;
    await client.delete(node, { signal });
  }
}

function warnings(quota: Quota, present: Quota): string[] {
  const isBelow = (limit = -1, has = -1) => limit > -1 && limit < has;
  const found: string[] = [];
  for (const [what, soft, hard] of [
    ['count', quota.count, quota.countHardLimit],
    ['bytes', quota.bytes, quota.byteHardLimit],
  ] as const) {
    const has = present[what];
    if (!isBelow(soft, has) && !isBelow(hard, has)) continue;
    found.push(`[Warning]: the ${what} quota you create is less than the existing ${what}:${has}`);
  }
  return found;
}
