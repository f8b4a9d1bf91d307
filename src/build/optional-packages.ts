/**
 * Packages that an installed Umpire does not include, such as Docker's libraries. They are optional peer dependencies of
 * any version, because npm would refuse a project that has another one. So their versions are checked here, on use.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { projectRoot } from './installation.ts';

type OptionalPackage = 'bullmq' | 'dockerode' | 'ioredis' | 'testcontainers';

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

function manifestIn(folder: string): Manifest {
  const file = join(folder, 'package.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : {};
}

/** Undefined if the package is missing. Its `exports` may hide package.json, so the search begins at its main file. */
function installedVersion(name: string, from: string): string | undefined {
  let path: string;
  try {
    path = createRequire(from).resolve(name);
  } catch {
    return undefined;
  }
  for (; path !== dirname(path); path = dirname(path)) {
    const manifest = manifestIn(path);
    if (manifest.name === name) return manifest.version;
  }
  return undefined;
}

/** Undefined if each package, as the module `from` finds it, is in the range `^X.Y.Z` that Umpire is tested with. */
export function whyNotUsable(
  names: readonly OptionalPackage[],
  from: string = import.meta.url,
): { readonly why: string; readonly remedy: string } | undefined {
  const { devDependencies = {} } = manifestIn(projectRoot);
  const problems = names.flatMap((name) => {
    const oldest = devDependencies[name]?.slice(1) ?? '';
    const [major] = oldest.split('.');
    const found = installedVersion(name, from);
    if (found?.startsWith(`${major}.`) && found.localeCompare(oldest, 'en', { numeric: true }) >= 0)
      return [];
    const why =
      found === undefined
        ? `${name} is not installed`
        : `${name} ${found} is installed, but Umpire needs ${oldest} or a later ${major}.x`;
    return { why, wanted: `${name}@${major}`, found };
  });
  if (problems.length === 0) return undefined;
  const apart = problems.some(({ found }) => found !== undefined)
    ? ' (if your project needs its version, install Umpire in a folder of its own)'
    : '';
  return {
    why: problems.map(({ why }) => why).join('; '),
    remedy: `npm install ${problems.map(({ wanted }) => wanted).join(' ')}${apart}`,
  };
}
