/** Runs the program of a node as another user. */

import { spawnSync } from 'node:child_process';
import { chmodSync, lchownSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { SCRATCH } from '../../support/temporary-folder.ts';
import { userNamespaceRemedy } from '../../support/user-namespaces.ts';

interface Ids {
  readonly uid: number;
  readonly gid: number;
}

/** The user `nobody` of all common distributions. */
const NOBODY: Ids = { uid: 65_534, gid: 65_534 };

/**
 * Gives the node's directory to the user of the program. Returns a command that replaces itself by the program that
 * follows it. Throws if this host has no such user.
 */
export function prepareUser(
  { user, refusesRoot, files = {} }: NodeProgram,
  directory: string,
): readonly string[] {
  const own = process.getuid?.();
  if (user === undefined) return refusesRoot === true && own === 0 ? seemingToBe(NOBODY) : [];
  if (process.platform !== 'linux')
    throw new Error('`user` needs Linux: leave it out on this host');
  const ids = idsOf(String(user));
  if (ids.uid === own && ids.gid === process.getgid?.()) return [];
  if (own !== 0 || !isMapped(ids.uid)) return seemingToBe(ids);
  handOver(resolve(directory), Object.keys(files), ids);
  const groups = /^\d/.test(String(user)) ? '--clear-groups' : '--init-groups';
  return ['setpriv', `--reuid=${ids.uid}`, `--regid=${ids.gid}`, groups, '--'];
}

/** The exit code of `unshare` if the kernel refuses. */
const DENIED = 1;
let mayUnshare = false;

/** In a user namespace of its own, a process can have the id of another user and keep its files. */
function seemingToBe({ uid, gid }: Ids): readonly string[] {
  const options = [`--map-user=${uid}`, `--map-group=${gid}`, '--'];
  mayUnshare ||= spawnSync('unshare', [...options, 'true']).status !== DENIED;
  if (!mayUnshare)
    throw new Error(`running as the user ${uid} needs user namespaces: ${userNamespaceRemedy()}`);
  return ['unshare', ...options];
}

/** For a program that is root only in a user namespace of Umpire: a command that gives it the ids of the user again. */
export function asOrdinaryUser(): readonly string[] {
  const outer = (kind: string, id = 0): number => {
    const map = readFileSync(`/proc/self/${kind}_map`, 'latin1');
    return id || Number(/^\s*0\s+(\d+)\s+1\s*$/.exec(map)?.[1] ?? 0);
  };
  const uid = outer('uid', process.getuid?.());
  return uid === 0 ? [] : seemingToBe({ uid, gid: outer('gid', process.getgid?.()) });
}

function idsOf(user: string): Ids {
  const [, uid, gid = uid] = /^(\d+)(?::(\d+))?$/.exec(user) ?? [];
  if (uid !== undefined) return { uid: Number(uid), gid: Number(gid) };
  const ask = (flag: string): number => {
    const { status, stdout } = spawnSync('id', [flag, '--', user], { encoding: 'utf8' });
    if (status === 0) return Number(stdout);
    throw new Error(
      `this host has no user ${JSON.stringify(user)}: create it, or give \`user\` as uid or uid:gid`,
    );
  };
  return { uid: ask('-u'), gid: ask('-g') };
}

/** The root of a user namespace can become only the users that are mapped into it. */
function isMapped(uid: number): boolean {
  return readFileSync('/proc/self/uid_map', 'latin1')
    .split('\n')
    .some((line) => {
      const [first = 0, , count = 0] = line.trim().split(/\s+/).map(Number);
      return uid >= first && uid < first + count;
    });
}

function handOver(directory: string, files: readonly string[], { uid, gid }: Ids): void {
  for (const name of ['data', ...files]) {
    for (let path = join(directory, name); path.startsWith(directory); path = dirname(path))
      lchownSync(path, uid, gid);
  }
  chmodSync(directory, 0o700);
  // The user has to pass through the harness's temporary folders. Other folders are left as they are.
  const isOwn = (path: string): boolean =>
    path === process.env[SCRATCH] || basename(path).startsWith('umpire-world-');
  for (let path = dirname(directory); isOwn(path); path = dirname(path))
    chmodSync(path, statSync(path).mode | 0o011);
}
