/**
 * A base image packed from this host, for engines that reach no registry: a few programs, the shared
 * libraries that they need, and whole directories, laid out as a merged-/usr Linux and imported as one layer.
 * It contains the programs that are found. Only node and a shell are required.
 */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { followProgress } from './engine-timeouts.ts';
import { IMAGE_LABEL } from './labels.ts';

export interface HostPackage {
  /** Tag below `umpire-base`. */
  readonly name: string;
  /** Names of programs, looked up in PATH: the required and the optional ones. */
  readonly needed: readonly string[];
  readonly wanted: readonly string[];
  /** Copied whole to the same place, links followed; a `*` stands for one level. Missing ones are left out. */
  readonly trees: readonly string[];
  /** Lines of a Dockerfile that follow. */
  readonly changes?: readonly string[];
}

/** The installation of the `java` on the PATH. */
export function homeOfJava(): string | undefined {
  const java = findProgram('java', [...pathFolders(), ...SEARCHED]);
  if (java === undefined) return undefined;
  const home = dirname(dirname(realpathSync(java)));
  if (existsSync(join(home, 'release'))) return home;
  // A version manager puts a script on the PATH.
  const { stderr } = spawnSync(java, ['-XshowSettings:properties', '-version'], {
    encoding: 'utf8',
  });
  return /java\.home = (.+)/.exec(stderr ?? '')?.[1] ?? home;
}

/** Node, a shell, what Dockerfiles and the trial of mounts run, and the tools of faults. */
export const nodePackage: HostPackage = {
  name: 'node',
  needed: ['sh', 'cp', 'mkdir'],
  wanted: [
    'ls',
    'cat',
    'rm',
    'sleep',
    'env',
    'kill',
    'ps',
    'ip',
    'tc',
    'ss',
    'iptables',
    'nft',
    'tcpdump',
  ],
  trees: ['/usr/lib/*/xtables'],
};

const SEARCHED = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

const pathFolders = (): string[] => (process.env.PATH ?? '').split(delimiter);

function findProgram(name: string, folders = [...SEARCHED, ...pathFolders()]): string | undefined {
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

function expand(pattern: string): string[] {
  const [before, after] = pattern.split('/*/');
  if (before === undefined || after === undefined) return existsSync(pattern) ? [pattern] : [];
  if (!existsSync(before)) return [];
  return readdirSync(before)
    .map((entry) => join(before, entry, after))
    .filter((path) => existsSync(path));
}

interface Contents {
  /** Name in /usr/bin → file on this host. */
  readonly programs: ReadonlyMap<string, string>;
  readonly trees: readonly string[];
}

export const canPackHost = (): boolean => process.platform === 'linux';

function contentsOf({ needed, wanted, trees }: HostPackage): Contents {
  if (!canPackHost()) {
    throw new HarnessError(
      'base-image-missing',
      'only a Linux host can be packed into a base image',
      'Set UMPIRE_BASE_IMAGE to the name of an image, or unset it.',
    );
  }
  const programs = new Map([['node', process.execPath]]);
  for (const name of [...needed, ...wanted]) {
    const path = findProgram(name);
    if (path !== undefined) programs.set(name, path);
    else if (needed.includes(name)) {
      throw new HarnessError(
        'base-image-missing',
        `the base image cannot be packed from this host: it has no ${name}`,
        'Set UMPIRE_BASE_IMAGE to the name of an image.',
      );
    }
  }
  return { programs, trees: trees.flatMap(expand) };
}

/** Raise it when `lay` changes, so that older images are not used. */
const LAYOUT_VERSION = 2;

/** Changes when a program or a line changes. Uses size and time, because reading a hundred megabytes is slow. */
export function hostBaseTag(packed: HostPackage): string {
  const { programs, trees } = contentsOf(packed);
  const hash = createHash('sha256').update(`layout ${LAYOUT_VERSION}\n`);
  for (const path of [...programs.values(), ...trees]) {
    const { size, mtimeMs } = statSync(path);
    hash.update(`${path} ${size} ${mtimeMs}\n`);
  }
  for (const line of packed.changes ?? []) hash.update(`${line}\n`);
  return `umpire-base:${packed.name}-${hash.digest('hex').slice(0, 12)}`;
}

/** Paths of the shared libraries that programs or libraries need on this host. */
function librariesOf(paths: readonly string[]): string[] {
  const { stdout } = spawnSync('ldd', paths, { encoding: 'utf8' });
  return (stdout ?? '')
    .split('\n')
    .map((line) => /(?:=> )?(\/\S+) \(0x/.exec(line)?.[1])
    .filter((found) => found !== undefined);
}

/** /lib is a link to /usr/lib here and in the image. */
function homeOf(path: string): string {
  return join(realpathSync(dirname(path)), basename(path));
}

function lay(root: string, { programs, trees }: Contents): void {
  for (const folder of ['usr/bin', 'usr/sbin', 'usr/lib', 'usr/lib64', 'etc', 'tmp', 'root']) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  for (const folder of ['bin', 'sbin', 'lib', 'lib64'])
    symlinkSync(`usr/${folder}`, join(root, folder));
  chmodSync(join(root, 'tmp'), 0o1777);
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0:root:/root:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\n');
  const libraries = new Map<string, string>();
  for (const [name, path] of programs) {
    const file = realpathSync(path);
    copyFileSync(file, join(root, 'usr/bin', name));
    // A program such as conda's Node.js finds its libraries relative to its own folder, so they move with it.
    const folder = `${dirname(file)}/`;
    for (const library of librariesOf([file])) {
      const isMoved = library.startsWith(folder);
      libraries.set(isMoved ? library.replace(folder, '/usr/bin/') : homeOf(library), library);
    }
  }
  const linked: string[] = [];
  for (const tree of trees) {
    const target = join(root, homeOf(tree));
    // A package may contain broken links.
    cpSync(tree, target, {
      recursive: true,
      dereference: true,
      filter: (source) => existsSync(source),
    });
    linked.push(...linkedFilesIn(target));
  }
  // A tree's own libraries are named by where they were laid.
  for (const library of librariesOf(linked))
    if (!library.startsWith(root)) libraries.set(homeOf(library), library);
  for (const [place, library] of libraries) {
    const target = join(root, place);
    mkdirSync(dirname(target), { recursive: true });
    if (!existsSync(target)) copyFileSync(realpathSync(library), target);
  }
}

/** Libraries of a tree, or the one program that it is. */
function linkedFilesIn(tree: string): string[] {
  if (statSync(tree).isFile()) return [tree];
  return readdirSync(tree, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.so(\.|$)/.test(file))
    .map((file) => join(tree, file));
}

/** Packs and imports; returns the tag. */
export async function packHostBase(docker: Docker, packed: HostPackage): Promise<string> {
  const tag = hostBaseTag(packed);
  const root = mkdtempSync(join(tmpdir(), 'umpire-base-'));
  let tar: ChildProcessWithoutNullStreams | undefined;
  try {
    lay(root, contentsOf(packed));
    const args = ['--create', '--numeric-owner', '--owner=0', '--group=0', '--mode=a+rX', '.'];
    tar = spawn('tar', args, { cwd: root });
    await once(tar, 'spawn');
    const [repo = '', version = ''] = tag.split(':');
    const answer = await docker.importImage(tar.stdout, {
      repo,
      tag: version,
      changes: [
        `LABEL ${IMAGE_LABEL}=base`,
        'ENV PATH=/usr/sbin:/usr/bin',
        ...(packed.changes ?? []),
      ],
    });
    await followProgress(answer);
    return tag;
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    throw new HarnessError(
      'base-image-missing',
      `the base image cannot be packed from this host: ${messageOf(error).trim()}`,
      'Repair the engine, or set UMPIRE_BASE_IMAGE to the name of an image.',
    );
  } finally {
    // If the engine stopped reading, tar would wait for ever.
    tar?.kill();
    tar?.stdout.destroy();
    rmSync(root, { recursive: true, force: true });
  }
}
