/** Writers that remember what servers have acknowledged, and compare it with what servers hold later. */
import { setTimeout as delay } from 'node:timers/promises';
import { OPEN_ACL, ZkError, ZooKeeper } from '../../../src/api/client.ts';
import type { Acl, Stat } from '../../../src/wire/client.ts';

/** The text of each node, or null if it must not exist. Nodes with an unknown outcome are missing. */
export type Acknowledged = Map<string, string | null>;

/** Everything that a client sees of a node, but for its children. */
export function textOf(
  data: string | Uint8Array | null,
  stat: Stat,
  acl: readonly Acl[] = OPEN_ACL,
): string {
  const bytes = data === null ? 'null' : Buffer.from(data).toString('latin1');
  return `${bytes} ${Object.entries(stat).join(' ')} ${JSON.stringify(acl)}`;
}

/** Does one operation, which returns the text of a node. The node is forgotten if the outcome is unknown. */
export async function attempt(
  acknowledged: Acknowledged,
  path: string,
  operation: () => Promise<string | null>,
): Promise<void> {
  try {
    acknowledged.set(path, await operation());
  } catch (error) {
    if (!(error instanceof ZkError)) throw error;
    if (!error.definite) acknowledged.delete(path);
  }
}

/** Creates, changes and deletes nodes below `folder`, which exists, one after the other, until `signal` aborts. */
export async function writeUntil(
  servers: string,
  folder: string,
  signal: AbortSignal,
  pauseMs: number,
): Promise<Acknowledged> {
  const acknowledged: Acknowledged = new Map();
  const client = await ZooKeeper.connect(servers, { connectTimeoutMs: 120_000 });
  client.on('expired', () => void client.renewSession());
  for (let count = 0; !signal.aborted; count++) {
    const path = `${folder}/${count}`;
    const earlier = `${folder}/${count - 7}`;
    await attempt(acknowledged, path, async () =>
      textOf('created', (await client.create(path, 'created')).stat),
    );
    if (typeof acknowledged.get(earlier) === 'string') {
      await attempt(acknowledged, earlier, async () => {
        if (count % 3 > 0)
          return textOf('changed', (await client.setData(earlier, 'changed')).stat);
        await client.delete(earlier);
        return null;
      });
    }
    await delay(pauseMs);
  }
  await client.close();
  return acknowledged;
}

/** All nodes of one server by path, but for those below /zookeeper and below `except`, which may change meanwhile. */
export async function treeOf(client: ZooKeeper, except?: string): Promise<Map<string, string>> {
  await client.sync('/');
  const nodes = new Map<string, string>();
  const visit = async (path: string): Promise<void> => {
    const answers = [client.getData(path), client.getChildren(path), client.getAcl(path)] as const;
    const [{ data, stat }, { children }, { acl }] = await Promise.all(answers);
    nodes.set(path, textOf(data, stat, acl));
    const parent = path === '/' ? '' : path;
    // One after the other: a client has a limit of calls at the same time.
    for (const name of path === except ? [] : children) {
      if (path !== '/' || name !== 'zookeeper') await visit(`${parent}/${name}`);
    }
  };
  await visit('/');
  return nodes;
}

/** Returns the acknowledged writes that a tree does not show. */
export function missingFrom(tree: Map<string, string>, acknowledged: Acknowledged): string[] {
  return [...acknowledged].flatMap(([path, expected]) => {
    const found = tree.get(path) ?? null;
    return found === expected ? [] : [`${path}: ${expected}, not ${found}`];
  });
}
