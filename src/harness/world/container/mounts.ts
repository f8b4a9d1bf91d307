/** How a server's container gets a directory of this host that both the server and the harness can write. */
import { cpSync, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import { usualCacheFolder } from '../../../build/user-cache.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { MOUNT } from './agent-protocol.ts';
import { awaitEngine } from './engine-timeouts.ts';
import { attach, type PodSettings, type Streams, startPod } from './pod.ts';

/** A mounted folder may hold a large database. */
const COPY_MS = 600_000;

export interface MountAccess {
  /** The `uid:gid` in a container that is the harness's user outside. */
  readonly user: string;
  /** SELinux keeps containers from files that are not labelled for them. */
  readonly isRelabelled: boolean;
  /** Present if mounted directories have to be below this folder instead of the temporary folder. */
  readonly sharedFolder?: string;
}

export function bindOf(from: string, to: string, mode: 'ro' | 'rw', access: MountAccess): string {
  return `${from}:${to}:${mode}${access.isRelabelled ? ',z' : ''}`;
}

/**
 * The ways to try, the likely one first. A rootless engine maps root in a container to its own user, unless it is set
 * to keep ids. Some engines in a virtual machine do the same without reporting it. Colima and Docker Desktop for Linux share
 * only the home folder with their virtual machine, so the user's cache folder is tried after the temporary folder.
 */
export async function mountCandidates(docker: Docker): Promise<MountAccess[]> {
  const info = (await docker.info()) as { readonly SecurityOptions?: readonly string[] | null };
  const has = (name: string): boolean =>
    (info.SecurityOptions ?? []).some((option) => option.split(',').includes(`name=${name}`));
  const own = `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`;
  const users = new Set(has('rootless') ? ['0:0', own] : [own, '0:0']);
  const ways = [...users].map((user) => ({ user, isRelabelled: has('selinux') }));
  const sharedFolder = join(usualCacheFolder(), 'runs');
  return [...ways, ...ways.map((way) => ({ ...way, sharedFolder }))];
}

export interface Trial extends Pick<PodSettings, 'docker' | 'name' | 'labels' | 'networkMode'> {
  readonly image: string;
}

/** Returns the first candidate that works in a container. Throws if none does. The caller removes the containers. */
export async function findMountAccess(
  candidates: readonly MountAccess[],
  trial: Trial,
): Promise<MountAccess> {
  const failures: string[] = [];
  for (const [index, access] of candidates.entries()) {
    try {
      await tryMount(access, { ...trial, name: `${trial.name}-${index}` });
      return access;
    } catch (error) {
      failures.push(
        `in ${access.sharedFolder ?? tmpdir()} as user ${access.user}: ${messageOf(error)}`,
      );
    }
  }
  throw new Error(
    `a container cannot use a directory of this host (${failures.join('; ')}). Set TMPDIR to a folder that the engine shares`,
  );
}

async function tryMount(access: MountAccess, trial: Trial): Promise<void> {
  const { sharedFolder } = access;
  if (sharedFolder !== undefined) mkdirSync(sharedFolder, { recursive: true, mode: 0o700 });
  const folder = makeTemporaryFolder('umpire-mount-', sharedFolder);
  try {
    // As in a run, the mounted directory lies within a private one.
    const directory = join(folder, 'mounted');
    const [original, copy] = [join(directory, 'original'), join(directory, 'copy')];
    mkdirSync(directory);
    writeFileSync(original, 'umpire');
    const lastWords = await runIn(directory, ['cp', 'original', 'copy'], access, trial);
    if (!existsSync(copy))
      throw new Error(lastWords ?? 'the file that it wrote is not on this host');
    const { uid } = statSync(copy);
    if (uid !== statSync(original).uid) throw new Error(`its files belong to the user ${uid} here`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A path at which the engine sees a temporary file: the file itself, or a copy beside the `directory` of a server. */
export function shareFile(path: string, directory: string, access: MountAccess): string {
  if (access.sharedFolder === undefined) return path;
  const copy = join(dirname(directory), `${basename(directory)}-${basename(path)}`);
  cpSync(path, copy, { force: false });
  return copy;
}

/** It does not follow links. */
const CHOWN = `(function give(path) {
  fs.lchownSync(path, ...process.argv[1].split(':').map(Number));
  if (fs.lstatSync(path).isDirectory()) for (const name of fs.readdirSync(path)) give(path + '/' + name);
})('.')`;

/** Gives the harness the files that other users have written in containers, so that it can keep and remove them. */
export async function reclaim(directory: string, access: MountAccess, trial: Trial): Promise<void> {
  await runIn(directory, ['node', '-e', CHOWN, access.user], { ...access, user: '0:0' }, trial);
}

/** Copies as root, so that the files of other users can be read and keep their owners. Links stay links. */
export async function copyPaths(
  paths: readonly string[],
  directory: string,
  access: MountAccess,
  trial: Trial,
): Promise<void> {
  const Mounts = paths.map(
    (Source) => ({ Type: 'bind', Source, Target: `/from${Source}`, ReadOnly: true }) as const,
  );
  // SELinux would hide the originals, and they must not get other labels.
  const host = { Mounts, SecurityOpt: access.isRelabelled ? ['label=disable'] : [] };
  const root = { ...access, user: '0:0' };
  const error = await runIn(directory, ['cp', '-a', '/from/.', '.'], root, trial, host, COPY_MS);
  if (error !== undefined)
    throw new Error(`${paths.join(', ')} cannot be copied: ${error.replaceAll('/from/./', '/')}`);
}

/** Runs a command in a container, in the mounted directory. Resolves with the last line of its standard error. */
async function runIn(
  directory: string,
  command: readonly string[],
  access: MountAccess,
  trial: Trial,
  host: Docker.HostConfig = {},
  timeoutMs?: number,
): Promise<string | undefined> {
  let lastWords: string | undefined;
  const onErrorLine = (line: string): void => {
    lastWords = line;
  };
  let streams: Streams | undefined;
  try {
    await startPod(trial.image, {
      ...trial,
      create: {
        Entrypoint: command.slice(0, 1),
        Cmd: command.slice(1),
        WorkingDir: MOUNT,
        User: access.user,
      },
      host: { ...host, Binds: [bindOf(directory, MOUNT, 'rw', access)] },
      onCreated: async (id) => {
        streams = await attach(trial.docker, id, { onErrorLine });
      },
    });
    await awaitEngine(`run ${command[0]}`, Promise.resolve(streams?.ended), timeoutMs);
  } finally {
    streams?.close();
  }
  return lastWords;
}
