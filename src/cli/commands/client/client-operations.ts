/** The commands of `umpire client`, with the names and options of ZooKeeper's zkCli. */

import { readFileSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { nearest } from '../../../base/nearest.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { CreateModeName } from '../../../client/core/program.ts';
import { ZkError } from '../../../client/core/program.ts';
import { toText, zk } from '../../../client/core/zk.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { permissionText } from '../../../wire/client.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Flags, Operation, OperationContext, Output } from './client-operation.ts';
import { aclText, hexDump, parseAcl, readableText, statJson, statText } from './client-text.ts';
import { quotaOperations } from './quota-operations.ts';

const STAT = { '-s': 'print the Stat too' };
const WATCH = { '-w': 'print the next change' };
const VERSION = { '-v <version>': 'only if the node has this version' };
const CONFIG_NODE = '/zookeeper/config';
const MAX_VERSION = 2 ** 31 - 1;

const operations: Readonly<Record<string, Operation>> = {
  ls: {
    words: '<path>',
    about: 'list the children of a node',
    flags: { ...STAT, ...WATCH, '-R': 'list all nodes from this one down' },
    run: async (context, [path = ''], flags) => {
      if (flags.R) {
        const { levels, unreadable } = await descend(context, path);
        const paths = levels.flat();
        const notes = unreadable.map((one) => `Insufficient permission to list below ${one}`);
        return { text: [...paths, ...notes].join('\n'), json: { paths, unreadable } };
      }
      const { children, stat } = await context.client.getChildren(path, reading(context, flags));
      const sorted = [...children].sort();
      return watched(flags, {
        text: withStat(`[${sorted.join(', ')}]`, stat, flags),
        json: { children: sorted, stat: statJson(stat) },
      });
    },
  },
  get: {
    words: '<path>',
    about: 'print the data of a node',
    flags: {
      ...STAT,
      ...WATCH,
      '-b': 'print the data as Base64',
      '-x': 'print the data as hexadecimal rows',
    },
    run: async (context, [path = ''], flags) => {
      const { data, stat } = await context.client.getData(path, reading(context, flags));
      const text = dataText(data, flags);
      return watched(flags, {
        text: typeof text === 'string' ? withStat(text, stat, flags) : text,
        json: { ...dataJson(data), stat: statJson(stat) },
      });
    },
  },
  create: {
    words: '<path> [data] [acl]',
    about: 'create a node',
    flags: {
      '-e': 'ephemeral: it goes with this session',
      '-s': 'sequential: its name gets a number',
      '-c': 'container: it goes after its last child',
      '-t <ttl>': 'it goes after this many milliseconds without a change',
    },
    run: async ({ client, signal }, [path = '', data = null, acl], flags) => {
      const made = await client.create(path, data, {
        signal,
        mode: modeOf(flags),
        ...(acl === undefined ? {} : { acl: parseAcl(acl) }),
        ...(flags.t === undefined
          ? {}
          : { ttlMs: parseCount(String(flags.t), '-t', 1, Number.MAX_SAFE_INTEGER) }),
      });
      return {
        text: `Created ${made.path}`,
        json: { path: made.path, stat: statJson(made.stat) },
        isEphemeral: flags.e === true,
      };
    },
  },
  set: {
    words: '<path> <data>',
    about: 'replace the data of a node',
    flags: { ...STAT, ...VERSION, '-b': 'the data is given as Base64' },
    run: async ({ client, signal }, [path = '', data = ''], flags) => {
      const { stat } = await client.setData(path, flags.b ? fromBase64(data) : data, {
        signal,
        ...versionOf(flags),
      });
      return { ...(flags.s ? { text: statText(stat) } : {}), json: { stat: statJson(stat) } };
    },
  },
  delete: {
    words: '<path>',
    about: 'delete a node that has no children',
    flags: VERSION,
    run: async ({ client, signal }, [path = ''], flags) => {
      await client.delete(path, { signal, ...versionOf(flags) });
      return { json: { path } };
    },
  },
  deleteall: {
    words: '<path>',
    about: 'delete a node and all nodes below it',
    flags: { '-b <count>': 'requests at one time; default: 1000' },
    run: async (context, [path = ''], flags) => {
      const most = parseCount(String(flags.b ?? 1000), '-b', 1, 5000);
      const count = await deleteTree(context, path, most);
      return { json: { path, deleted: count } };
    },
  },
  stat: {
    words: '<path>',
    about: 'print the Stat of a node',
    flags: WATCH,
    run: async (context, [path = ''], flags) => {
      const { stat } = await context.client.exists(path, reading(context, flags));
      if (stat === null) throw new ZkError('NoNode', true, { path });
      return watched(flags, { text: statText(stat), json: { stat: statJson(stat) } });
    },
  },
  getAcl: {
    words: '<path>',
    about: 'print the access control list (ACL) of a node',
    flags: STAT,
    run: async ({ client, signal }, [path = ''], flags) => {
      const { acl, stat } = await client.getAcl(path, { signal });
      const entries = acl.map(({ perms, id }) => ({ ...id, permissions: permissionText(perms) }));
      return {
        text: withStat(aclText(acl), stat, flags),
        json: { acl: entries, stat: statJson(stat) },
      };
    },
  },
  setAcl: {
    words: '<path> <acl>',
    about: 'set the ACL of a node: scheme:id:cdrwa,…',
    flags: { ...STAT, '-v <version>': 'only if the list has this version', '-R': 'below it too' },
    run: async (context, [path = '', text = ''], flags) => {
      const acl = parseAcl(text);
      const { client, signal, answered } = context;
      const { stat } = await client.setAcl(path, acl, { signal, ...versionOf(flags) });
      if (flags.R) {
        const [, ...below] = (await descend(context, path)).levels.flat();
        await forEach(below, AT_ONCE, async (one) => {
          await unless('NoNode', () => client.setAcl(one, acl, { signal }));
          answered();
        });
      }
      return { ...(flags.s ? { text: statText(stat) } : {}), json: { stat: statJson(stat) } };
    },
  },
  addauth: {
    words: '<scheme> [auth]',
    about: 'add an identity to this session: digest user:password',
    run: async ({ client, signal }, [scheme = '', auth = '']) => {
      await client.addAuth(scheme, auth, { signal });
      return { json: { scheme } };
    },
  },
  whoami: {
    about: 'print the identities of this session',
    run: async ({ client, signal }) => {
      const found = await client.whoAmI({ signal });
      const rows = found.map(({ authScheme, user }) => `${authScheme}: ${user}`);
      return { text: ['Auth scheme: User', ...rows].join('\n'), json: { identities: found } };
    },
  },
  sync: {
    words: '<path>',
    about: 'wait until the server has caught up with the leader',
    run: async ({ client, signal }, [path = '']) => {
      await client.sync(path, { signal });
      return { text: 'Sync is OK', json: { path } };
    },
  },
  getEphemerals: {
    words: '[prefix]',
    about: 'list the ephemeral nodes of this session',
    run: async ({ client, signal }, [prefix]) => {
      const paths = [...(await client.getEphemerals(prefix, { signal }))].sort();
      return { text: `[${paths.join(', ')}]`, json: { paths } };
    },
  },
  getAllChildrenNumber: {
    words: '<path>',
    about: 'count all nodes below a node',
    run: async ({ client, signal }, [path = '']) => {
      const count = await client.getAllChildrenNumber(path, { signal });
      return { text: String(count), json: { count } };
    },
  },
  addWatch: {
    words: '<path>',
    about: 'print every change to a node or its subtree',
    flags: { '-m <mode>': 'PERSISTENT or PERSISTENT_RECURSIVE; default: the second' },
    run: async ({ client, signal, watch }, [path = ''], { m = 'PERSISTENT_RECURSIVE' }) => {
      if (m !== 'PERSISTENT' && m !== 'PERSISTENT_RECURSIVE') {
        throw wrong(`-m ${m} is not a mode.`, 'Write PERSISTENT or PERSISTENT_RECURSIVE.');
      }
      const mode = m === 'PERSISTENT' ? 'persistent' : 'persistentRecursive';
      await client.addWatch(path, mode, watch, { signal });
      return { json: { path, mode }, watches: 'always' };
    },
  },
  removewatches: {
    words: '<path>',
    about: "remove this session's watches on a node",
    flags: {
      '-c': 'only of its children',
      '-d': 'only of its data',
      '-a': 'all, as without an option',
      '-l': 'no effect: this client always waits for a server',
    },
    run: async ({ client, signal }, [path = ''], flags) => {
      const type = flags.c ? 'children' : flags.d ? 'data' : 'any';
      await client.removeWatches(path, { signal, type });
      return { json: { path } };
    },
  },
  config: {
    about: "print the ensemble's configuration",
    flags: {
      ...STAT,
      '-w': 'print the next change; not with a chroot',
      '-c': 'only its version and the addresses for clients',
    },
    run: async (context, _, flags) => {
      const { client, signal } = context;
      const { data, stat } = flags.w
        ? await client.getData(CONFIG_NODE, reading(context, flags))
        : await client.getConfig({ signal });
      const config = toText(data) ?? '';
      const text = flags.c ? addressesOf(config) : config;
      return watched(flags, {
        text: withStat(text, stat, flags),
        json: { config: text, stat: statJson(stat) },
      });
    },
  },
  reconfig: {
    about: "change the ensemble's servers",
    flags: {
      ...STAT,
      '-v <version>': 'only if the configuration has this version (hexadecimal)',
      '--add <servers>': 'such as server.4=zk4:2888:3888;2181',
      '--remove <ids>': 'such as 3,4',
      '--members <servers>': 'all servers of the new ensemble',
      '--file <path>': 'the same, from the server lines of a file',
    },
    run: async ({ client, signal }, _, flags) => {
      const text = (flag: Flags[string]) => (flag === undefined ? undefined : String(flag));
      const { add: joining, remove: leaving, file } = flags;
      const members = file === undefined ? flags.members : readMembers(String(file));
      if (joining === undefined && leaving === undefined && members === undefined) {
        throw wrong('There is nothing to change.', 'Give -add, -remove, -members or -file.');
      }
      const change = {
        ...(joining === undefined ? {} : { joining: text(joining) as string }),
        ...(leaving === undefined ? {} : { leaving: text(leaving) as string }),
        ...(members === undefined ? {} : { members: text(members) as string }),
        ...(flags.v === undefined ? {} : { version: parseHexVersion(String(flags.v)) }),
      };
      const { data, stat } = await client.run(zk.reconfig(change), { signal });
      const config = toText(data) ?? '';
      return {
        text: withStat(`Committed new configuration:\n${config}`, stat, flags),
        json: { config, stat: statJson(stat) },
      };
    },
  },
  ...quotaOperations,
};

export const operationNames: readonly string[] = Object.keys(operations);

/** Runs one command. Throws a UsageError, a ZkError, or the reason of the signal. */
export async function runOperation(
  context: OperationContext,
  [name = '', ...words]: readonly string[],
): Promise<Output> {
  const operation = Object.hasOwn(operations, name) ? operations[name] : undefined;
  if (operation === undefined) throw unknownOperation(name);
  let output: Output = { json: {} };
  const command = commandOf(name, operation, async (given, flags) => {
    output = await operation.run(context, given, flags);
  });
  try {
    // zkCli writes `reconfig -add`.
    const given = words.map((word) => word.replace(/^-(add|remove|members|file)$/, '-$&'));
    await command.parseAsync(given, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { text: command.helpInformation().trimEnd(), json: {} };
    const what = error.message.replace(/^error: (.)/, (_, first: string) => first.toUpperCase());
    throw wrong(`${what}.`, `Write: ${usageOf(name, operation)}`);
  }
  return output;
}

function commandOf(
  name: string,
  { words = '', about, flags = {} }: Operation,
  act: (words: readonly string[], flags: Flags) => Promise<void>,
): Command {
  const command = new Command(name)
    .description(about)
    .exitOverride()
    .configureOutput({ writeOut: () => {}, writeErr: () => {} });
  for (const word of words.split(' ').filter((one) => one !== '')) command.argument(word);
  for (const [flag, text] of Object.entries(flags)) command.option(flag, text);
  return command.action(() => act(command.args, command.opts()));
}

export function unknownOperation(name: string, more: readonly string[] = []): UsageError {
  const near = nearest(name, [...operationNames, ...more]);
  return wrong(
    `There is no command ${JSON.stringify(name)}.`,
    near === undefined ? 'See: help' : `Did you mean ${near}?`,
  );
}

function usageOf(name: string, { words = '', flags = {} }: Operation): string {
  const options = Object.keys(flags).map((flag) => `[${flag}]`);
  return [name, ...options, words].filter((part) => part !== '').join(' ');
}

export function operationsHelp(): string {
  const rows = Object.entries(operations).map(([name, operation]) => {
    return [usageOf(name, operation), operation.about] as const;
  });
  return rows.map(([usage, about]) => `  ${usage}\n      ${about}`).join('\n');
}

function wrong(what: string, next: string): UsageError {
  return new UsageError({ code: 'wrong-usage', what, next });
}

// ----------------------------------------------------------------- options

function reading({ signal, watch }: OperationContext, flags: Flags) {
  return flags.w ? { signal, watch } : { signal };
}

function watched(flags: Flags, output: Output): Output {
  return flags.w ? { ...output, watches: 'once' } : output;
}

/** Node's decoder skips what it does not understand, so the result is encoded again and compared. */
function fromBase64(text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64');
  const again = bytes.toString('base64');
  if (text === again || text === again.replace(/=+$/, '')) return bytes;
  throw wrong(
    'The data is not Base64, so nothing was written.',
    'Give it as `get -b` prints it, or leave -b out.',
  );
}

function versionOf({ v }: Flags): { readonly version?: number } {
  return v === undefined ? {} : { version: parseCount(String(v), '-v', 0, MAX_VERSION) };
}

/** Other lines of the file, such as its version, are left out. */
function readMembers(file: string): string {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    throw wrong(
      `The file cannot be read: ${messageOf(error)}.`,
      'Give the path of a readable file.',
    );
  }
  const servers = text.match(/^\s*server\.\d+\s*=.*$/gm) ?? [];
  if (servers.length > 0) return servers.map((line) => line.replace(/\s/g, '')).join();
  throw wrong(`${file} has no server lines.`, 'Write lines such as server.4=zk4:2888:3888;2181.');
}

function parseHexVersion(text: string): bigint {
  if (!/^(0x)?[0-9a-f]{1,16}$/i.test(text)) {
    throw wrong(`-v ${text} is not a version.`, 'Write it as `config` prints it.');
  }
  return BigInt(`0x${text.replace(/^0x/i, '')}`);
}

function modeOf({ e, s, c, t }: Flags): CreateModeName {
  if ((c && (e || s || t !== undefined)) || (e && t !== undefined)) {
    throw wrong(
      'These options exclude each other.',
      'Use -c alone; -t alone or with -s; -e alone or with -s.',
    );
  }
  if (c) return 'container';
  if (e) return s ? 'ephemeralSequential' : 'ephemeral';
  return s ? 'persistentSequential' : 'persistent';
}

function withStat(text: string, stat: Parameters<typeof statText>[0], flags: Flags): string {
  return flags.s ? `${text}\n${statText(stat)}` : text;
}

function dataText(data: Uint8Array | null, flags: Flags): string | Uint8Array {
  if (data === null) return 'null';
  if (flags.b) return Buffer.from(data).toString('base64');
  if (flags.x) return hexDump(data);
  const text = readableText(data);
  if (text !== undefined) return text;
  return flags.s ? hexDump(data) : data;
}

function dataJson(data: Uint8Array | null): Readonly<Record<string, unknown>> {
  const text = data === null ? null : readableText(data);
  return text === undefined
    ? { base64: Buffer.from(data ?? []).toString('base64') }
    : { data: text };
}

/** `server.1=host:2888:3888:participant;0.0.0.0:2181` → `version host:2181,…`. */
function addressesOf(config: string): string {
  const servers = [...config.matchAll(/^server\.\d+=(\[[^\]]*\]|[^:]*):.*;(?:(.*):)?(\d+)$/gm)];
  const addresses = servers.map(([, host, client, port]) => {
    const isAny = client === undefined || client === '0.0.0.0' || client === '[::]';
    return `${isAny ? host : client}:${port}`;
  });
  return `${/^version=(.*)$/m.exec(config)?.[1] ?? '0'} ${addresses.join(',')}`;
}

// ------------------------------------------------------------ whole subtrees

const AT_ONCE = 1000;

interface Subtree {
  /** The nodes from the root down, by depth. */
  readonly levels: readonly (readonly string[])[];
  /** Nodes whose children this session may not list. */
  readonly unreadable: readonly string[];
}

/** Leaves out nodes that are deleted meanwhile. */
async function descend(context: OperationContext, root: string): Promise<Subtree> {
  const { client, signal, answered } = context;
  const levels = [[root]];
  const unreadable: string[] = [];
  for (let level = levels[0]; level !== undefined && level.length > 0;) {
    const next: string[][] = [];
    await forEach(level, AT_ONCE, async (path, at) => {
      const read = () => client.getChildren(path, { signal });
      const found = await unless(
        'NoAuth',
        () => (path === root ? read() : unless('NoNode', read)),
        () => unreadable.push(path),
      );
      const prefix = path === '/' ? '' : path;
      next[at] = [...(found?.children ?? [])].sort().map((name) => `${prefix}/${name}`);
      answered();
    });
    level = next.flat();
    if (level.length > 0) levels.push(level);
  }
  return { levels, unreadable };
}

async function deleteTree(context: OperationContext, root: string, most: number): Promise<number> {
  if (root === '/') {
    throw wrong('deleteall / would delete all data.', 'Name the nodes that you want to delete.');
  }
  const { levels } = await descend(context, root);
  const { client, signal, answered } = context;
  let count = 0;
  for (const level of levels.toReversed()) {
    await forEach(level, most, async (path) => {
      const deleted = await unless('NoNode', () => client.delete(path, { signal }));
      if (deleted !== undefined) count++;
      answered();
    });
  }
  return count;
}

/** Works on `most` items at a time. After a failure no further item is begun. */
async function forEach<T>(
  items: readonly T[],
  most: number,
  work: (item: T, at: number) => Promise<void>,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < items.length) {
      const at = next++;
      try {
        await work(items[at] as T, at);
      } catch (error) {
        next = items.length;
        throw error;
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(most, items.length) }, worker));
}

/** Undefined if the call fails with this code. */
async function unless<T>(
  code: ZkError['code'],
  call: () => Promise<T>,
  failed: () => void = () => {},
): Promise<T | undefined> {
  try {
    return await call();
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== code) throw error;
    failed();
    return undefined;
  }
}
