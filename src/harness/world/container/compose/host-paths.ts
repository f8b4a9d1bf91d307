/** Keeps the containers of a run away from the user's files and volumes. All comparisons are between real paths. */
import { hash } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type Docker from 'dockerode';
import {
  type ComposeFile,
  type ComposeService,
  type Mount,
  type Refuse,
  requireConsent,
} from './compose-file.ts';

/** These modes of a short mount leave its files as they are. Others, such as `z`, change their labels or owners. */
const PLAIN_MODE = /^(ro|rw|cached|delegated|consistent|nocopy|r?(private|shared|slave)|)$/;

const HARMLESS_DEVICE = /^\/dev\/(null|zero|u?random)$/;

export function mountOf(given: string | Mount): Mount {
  if (typeof given !== 'string') return given;
  const [source = '', target, mode = ''] = given.split(':');
  if (target === undefined) return { type: 'volume', target: source };
  const modes = mode.split(',');
  return {
    type: source.startsWith('/') ? 'bind' : 'volume',
    source,
    target,
    read_only: modes.includes('ro'),
    bind: { selinux: modes.find((one) => !PLAIN_MODE.test(one)) },
  };
}

/** A service without a volume, such as a cache, does not promise to keep its data over a restart. A durable database does, unless it has a tmpfs. */
export function keepsData(
  { volumes = [], volumes_from = [], tmpfs }: ComposeService,
  database: { readonly isDurable: boolean } | undefined,
): boolean {
  const mounts = volumes.map(mountOf);
  const hasTmpfs = tmpfs !== undefined || mounts.some(({ type }) => type === 'tmpfs');
  return (
    (database?.isDurable === true && !hasTmpfs) ||
    volumes_from.length > 0 ||
    mounts.some(({ type, read_only }) => type !== 'tmpfs' && read_only !== true)
  );
}

/** The folder of the host that a named volume stands for. */
export function deviceOf(volume: Readonly<Record<string, unknown>> | null): string | undefined {
  const { o = '', device } = (volume?.driver_opts ?? {}) as Record<string, string>;
  return /(^|,)r?bind(,|$)/.test(o) ? device : undefined;
}

export const isWithin = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => join(path, sep).startsWith(join(folder, sep)));

/** As much of the path is resolved as can be seen. A link counts also if its target is missing, because Docker would make that. */
export function realPathOf(path: string, linksLeft = 40): string {
  try {
    return realpathSync.native(path);
  } catch {
    const place = join(realPathOf(dirname(path)), basename(path));
    try {
      const target = resolve(dirname(place), readlinkSync(place));
      return linksLeft === 0 ? place : realPathOf(target, linksLeft - 1);
    } catch {
      return place;
    }
  }
}

/** `special` is a socket or a device. */
export function kindOf(path: string): 'data' | 'special' | 'missing' | 'hidden' {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return 'missing';
    return stats.isFile() || stats.isDirectory() ? 'data' : 'special';
  } catch {
    return 'hidden';
  }
}

/** `:ro` does not protect the engine's socket, and before Docker 25 no file system that is mounted below its folder. */
function unprotectedPaths(): string[] {
  const table = existsSync('/proc/mounts') ? readFileSync('/proc/mounts', 'utf8') : '';
  const points = [...table.matchAll(/^\S+ (\S+) \S+ rw\b/gm)].map(([, point = '']) =>
    point.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8))),
  );
  return [realPathOf('/var/run/docker.sock'), ...points];
}

/** A socket takes connections also with `:ro`, as that of a database in /run/postgresql does. */
function socketIn(folder: string): string | undefined {
  try {
    const socket = readdirSync(folder, { withFileTypes: true }).find((entry) => entry.isSocket());
    return socket && join(folder, socket.name);
  } catch {
    return undefined;
  }
}

export interface Copies {
  /** The real paths of which a run gets copies. None lies within another. */
  readonly copied: readonly string[];
  readonly warnings: readonly string[];
}

/** `folders` are those of the project. Nothing outside of them is copied only because a service writes to it. */
export function planCopies(file: ComposeFile, folders: readonly string[], refuse: Refuse): Copies {
  const ownFolders = [...folders, ...folders.map((folder) => realPathOf(folder))];
  const isOwn = (path: string): boolean =>
    isWithin(path, ownFolders) || isWithin(realPathOf(path), ownFolders);
  const copied: string[] = [];
  const onlyRead: string[] = [];
  const warnings: string[] = [];
  for (const [name, volume] of Object.entries(file.volumes ?? {})) {
    const device = deviceOf(volume);
    if (device === undefined) continue;
    if (isOwn(device)) copied.push(realPathOf(device));
    else warnings.push(`The volume ${name} is new and empty, and not ${device} of the host.`);
  }
  const unprotected = unprotectedPaths();
  for (const [name, { volumes = [] }] of Object.entries(file.services)) {
    for (const { type, source = '', read_only, bind } of volumes.map(mountOf)) {
      if (type !== 'bind') continue;
      const real = realPathOf(source);
      const kind = kindOf(real);
      const exposed =
        unprotected.find((one) => one !== real && isWithin(one, [real])) ?? socketIn(real);
      const grant = (what: string): void =>
        void warnings.push(requireConsent(file, name, what, refuse));
      if (HARMLESS_DEVICE.test(real)) continue;
      if (kind === 'special') grant(`${name} gets the socket or device ${source}.`);
      else if (read_only !== true && !isOwn(source))
        throw refuse(
          `${name} can write to ${source}, which lies outside of the project.`,
          'Mount it with :ro, or use a named volume.',
        );
      // Docker makes a folder for a missing path, also with :ro.
      else if (read_only !== true || kind === 'missing' || bind?.selinux) copied.push(real);
      else if (exposed !== undefined && isOwn(source)) copied.push(real);
      else if (exposed !== undefined)
        grant(`${name} gets ${source}, and :ro may not protect ${exposed} in it.`);
      else if (isOwn(source)) onlyRead.push(real);
    }
  }
  // A service that reads a folder has to see what others write below it.
  copied.push(...onlyRead.filter((folder) => copied.some((one) => isWithin(one, [folder]))));
  const isInner = (path: string): boolean =>
    copied.some((other) => other !== path && isWithin(path, [other]));
  return { copied: [...new Set(copied.filter((path) => !isInner(path)))].sort(), warnings };
}

/** Each service has a file in this folder. It lies among the copies, because a container may write only there. */
export const assertionsFolder = ({ copies }: { readonly copies: string }): string =>
  join(copies, '.umpire-assertions');

/** Docker Desktop reports a path of the host behind a prefix, and one of WSL by its hash. `known` are the paths that it may mean. */
function hostPathOf(source: string, known: readonly string[]): string {
  const digest = /\/docker-desktop-bind-mounts\/[^/]+\/([\da-f]{64})$/.exec(source)?.[1];
  return (
    known.find((path) => hash('sha256', path) === digest) ?? source.replace(/^\/host_mnt\//, '/')
  );
}

/**
 * The first mount of a created container through which it could change something that does not belong to the run. `sources` are those
 * of the mounts in the run's Compose file.
 */
export function foreignMount(
  { Mounts }: Pick<Docker.ContainerInspectInfo, 'Mounts'>,
  project: { readonly name: string; readonly copies: string },
  sources: readonly string[] = [],
): string | undefined {
  const known = [assertionsFolder(project), ...sources];
  const isApart = ({ Type, RW, Name = '', Source }: (typeof Mounts)[number]): boolean => {
    if (!RW || Type === 'tmpfs') return true;
    if (Type === 'volume') return Name.startsWith(`${project.name}_`) || /^[\da-f]{64}$/.test(Name);
    const real = realPathOf(hostPathOf(Source, known));
    const kind = kindOf(real);
    return (
      kind === 'special' || (kind !== 'hidden' && isWithin(real, [realPathOf(project.copies)]))
    );
  };
  const mount = Mounts.find((one) => !isApart(one));
  return mount && (mount.Name ?? realPathOf(hostPathOf(mount.Source, known)));
}
