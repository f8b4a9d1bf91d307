/** Declarations that users can see: what the exports name, directly or not. */
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

/** The compiler writes the imports of inferred types with double quotes. */
const IMPORT = /(?<!['"])\b(?:from\s+|import\s*\(?\s*)['"]([^'"]+)['"]/g;

/**
 * Removes the files of `folder` that `entries` do not import, directly or through others. Throws if a file that
 * stays imports a package, because an installed Umpire has no other packages beside it.
 */
export function keepReachable(folder: string, entries: readonly string[]): void {
  const kept = new Set<string>();
  const waiting = entries.map((entry) => resolve(folder, entry));
  for (let file = waiting.pop(); file !== undefined; file = waiting.pop()) {
    if (kept.has(file)) continue;
    kept.add(file);
    const code = readFileSync(file, 'utf8').replace(/\/\*[\s\S]*?\*\//g, '');
    for (const [, specifier = ''] of code.matchAll(IMPORT)) {
      if (specifier.startsWith('.')) {
        waiting.push(resolve(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts')));
      } else if (!specifier.startsWith('node:')) {
        throw new Error(`the types of an export need ${specifier}: ${relative(folder, file)}`);
      }
    }
  }
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const path = join(folder, name);
    if (statSync(path).isFile() && !kept.has(path)) rmSync(path);
  }
}
