/** Names what a replay depends on beside Umpire: Node.js, the locale, real servers, and the packages and files that were read. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

type Versions = Readonly<Record<string, string>>;
type Manifest = Partial<Record<'name' | 'version' | 'type', string>>;

const NONE = 'none';

const manifests = new Map<string, Manifest>();

/** The nearest package.json above a file. */
export function manifestOf(file: string): Manifest {
  const folder = dirname(file);
  if (folder === file) return {};
  const path = join(folder, 'package.json');
  const manifest: Manifest =
    manifests.get(folder) ??
    (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : manifestOf(folder));
  manifests.set(folder, manifest);
  return manifest;
}

/** `sources`: the digests of modules, by path. */
export function versionsOf(
  sources: ReadonlyMap<string, string>,
  servers: ReadonlySet<string> = new Set(),
): Versions {
  const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
  const packages = new Set<string>();
  for (const file of sources.keys()) {
    const root = /^.*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0];
    if (root === undefined) continue;
    const { name, version } = manifestOf(join(root, 'package.json'));
    packages.add(`${name}@${version}`);
  }
  return {
    'Node.js': process.version,
    locale: new Intl.Collator().resolvedOptions().locale,
    packages: [...packages].sort().join(', ') || NONE,
    'program files': hashOf([...sources.values()].sort().join()).slice(0, 12),
    ...(servers.size > 0 && { servers: [...servers].sort().join(', ') }),
  };
}

export interface ChangedVersion {
  readonly name: string;
  /** Such as `was pg@8.1.0, now pg@8.2.0`. */
  readonly change: string;
}

export function changedVersions(stored: Versions = {}, current: Versions = {}): ChangedVersion[] {
  // A stored result also describes its host, on which no trace depends.
  return Object.keys({ ...current, servers: '' })
    .filter((name) => stored[name] !== current[name])
    .map((name) => ({ name, change: describeChange(stored[name], current[name]) }));
}

/** Each argument is a list with commas. Items that are in both lists are left out. */
function describeChange(stored: string | undefined, current = NONE): string {
  if (stored === undefined) return `was not recorded, now ${current}`;
  const onlyIn = (list: string, other: string): string =>
    list
      .split(', ')
      .filter((item) => item !== NONE && !other.split(', ').includes(item))
      .join(', ');
  const removed = onlyIn(stored, current);
  const added = onlyIn(current, stored);
  if (removed === '') return `added ${added}`;
  if (added === '') return `removed ${removed}`;
  return `was ${removed}, now ${added}`;
}
