/** The mounts that give the tested programs their own view of the project, of names, and of the host's Unix sockets. */
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { isIP } from 'node:net';
import { join, relative } from 'node:path';
import type { AllowedAddresses } from '../../interfaces/sandbox.ts';
import { runTool } from '../namespace/link-tools.ts';
import { innerAddressOf } from './guarded-network.ts';
import { NAME_SERVER } from './listeners.ts';
import { isWithin } from './project-copy.ts';

/** Binds each file of the arguments over the one that follows it. A socket may have vanished since it was listed. */
const BIND =
  'while [ $# != 0 ]; do mount -n --bind "$1" "$2" || [ ! -e "$2" ] || exit; shift 2; done';

/**
 * The overlay gets short paths, because its options cannot have every character. No mount of the original may remain in the temporary
 * folder, where a program might remove it. The kernel makes a folder in `work` that its owner could not remove.
 */
const OVERLAY = `set -e
cd "$1"
root=$2
mount -n --bind "$root" lower
trap 'umount -n -l lower' EXIT
mount -n -t overlay overlay -o "$3,upperdir=upper,workdir=work" merged
trap - EXIT
umount -n -l lower
chmod 700 work/work
shift 3
for passed; do mount -n --rbind "$passed" "merged/\${passed#"$root"/}"; done
mount -n --move merged "$root"`;

async function bind(launcher: readonly string[], pairs: readonly string[][]): Promise<void> {
  if (pairs.length > 0) await runTool([...launcher, 'sh', '-c', BIND, 'sh', ...pairs.flat()]);
}

/** A command that binds each file over its path in a mount namespace of its own, and then replaces itself by the program that follows it. */
export function withOwnMounts(mounts: ReadonlyMap<string, string>): string[] {
  const script =
    'until [ "$1" = -- ]; do mount -n --bind "$2" "$1" || exit; shift 2; done; shift; exec "$@"';
  return [
    'unshare',
    '--mount',
    '--propagation=slave',
    'sh',
    '-c',
    script,
    'sh',
    ...[...mounts].flat(),
    '--',
  ];
}

/** Makes Umpire the name server, and gives the allowed names their addresses. */
export function mountNames(
  launcher: readonly string[],
  folder: string,
  { tcp }: AllowedAddresses,
): Promise<void> {
  const lines = tcp
    .filter(({ host }) => isIP(host) === 0)
    .map(({ host }) => `${innerAddressOf(host)} ${host}\n`);
  const texts = {
    'resolv.conf': () => `nameserver ${NAME_SERVER}\nsearch .\n`,
    hosts: () => lines.join('') + readFileSync('/etc/hosts', 'utf8'),
  };
  const pairs: string[][] = [];
  for (const [name, text] of Object.entries(texts)) {
    if (!existsSync(`/etc/${name}`)) continue;
    writeFileSync(join(folder, name), text());
    pairs.push([join(folder, name), `/etc/${name}`]);
  }
  return bind(launcher, pairs);
}

/** The paths at which programs listen, such as that of a local database. In a container, /run may also have sockets of the host. */
export function listeningSockets(): string[] {
  const table = readFileSync('/proc/net/unix', 'utf8');
  const mounted = globSync(['/run/{*,.*}', '/run/*/{*,.*}']).filter(realSocketPath);
  return [...(table.match(/(?<=\d )\/.*/g) ?? []), ...mounted];
}

/** Returns undefined if the path leads to no socket. Other programs remove their sockets at any time. */
function realSocketPath(path: string): string | undefined {
  try {
    return statSync(path).isSocket() ? realpathSync(path) : undefined;
  } catch {
    // The tested programs cannot reach this path either.
    return undefined;
  }
}

/** A network namespace does not isolate a socket that has a path. */
export function hideSockets(
  launcher: readonly string[],
  sockets: readonly string[],
  allowed: AllowedAddresses,
): Promise<void> {
  const realPathsOf = (paths: readonly string[]): Set<string> =>
    new Set(paths.flatMap((path) => realSocketPath(path) ?? []));
  const hidden = realPathsOf(sockets).difference(realPathsOf(allowed.sockets));
  return bind(
    launcher,
    Array.from(hidden, (path) => ['/dev/null', path]),
  );
}

/** Whether each mount is read-only, by its path. Of several mounts at one path, the last is visible. */
function mountPoints(): Map<string, boolean> {
  const unescaped = (_: string, code: string): string =>
    String.fromCharCode(Number.parseInt(code, 8));
  const points = new Map<string, boolean>();
  for (const line of readFileSync('/proc/self/mounts', 'utf8').trimEnd().split('\n')) {
    const [, path = '', , options = ''] = line.split(' ');
    points.set(path.replace(/\\(\d{3})/g, unescaped), options.startsWith('ro'));
  }
  return points;
}

export interface OverlayOptions {
  readonly root: string;
  /** An empty folder for the layers. */
  readonly folder: string;
  /** These folders are not covered, even if they lie in the project. */
  readonly passed: readonly string[];
  /** The upper layer of an earlier overlay, whose changes this overlay shows too. */
  readonly changes?: string;
}

/** Returns the folder that receives the changes, or undefined if this project or this kernel allows no overlay. */
export async function mountOverlay(
  launcher: readonly string[],
  { root, folder, passed, changes }: OverlayOptions,
): Promise<string | undefined> {
  const isBelow = (path: string): boolean => path !== root && isWithin(path, root);
  const inner = [...mountPoints()].filter(
    ([path]) => isBelow(path) && !passed.some((one) => isWithin(path, one)),
  );
  // An overlay hides the file systems that are mounted in the project. Only one that nobody can change may show through it.
  if (root === '/' || inner.some(([, isReadOnly]) => !isReadOnly)) return undefined;
  const shown = [...inner.map(([path]) => path).filter(existsSync), ...passed.filter(isBelow)];
  for (const name of ['lower', 'upper', 'work', 'merged']) mkdirSync(join(folder, name));
  chmodSync(join(folder, 'upper'), statSync(root).mode);
  const layers = changes === undefined ? 'lower' : `${relative(folder, changes)}:lower`;
  // Only the host's root may rename a folder of the lower layer.
  for (const option of ['redirect_dir=on', 'userxattr']) {
    const words = [folder, root, `lowerdir=${layers},${option}`, ...shown];
    const isMounted = await runTool([...launcher, 'sh', '-c', OVERLAY, 'sh', ...words]).then(
      () => true,
      () => false,
    );
    if (isMounted) return join(folder, 'upper');
  }
  return undefined;
}
