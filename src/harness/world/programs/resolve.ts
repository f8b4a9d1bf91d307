/** Finds the file of a module by Node's rules, and by those of TypeScript as on real nodes. */

import { realpathSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { type Condition, sourceFor } from '../../../build/typescript-sources.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { resolveRequired } from './internals.ts';

const found = new Map<string, string>();

export function resolveModule(specifier: string, from: string, condition: Condition): string {
  const key = `${condition}\0${from}\0${specifier}`;
  const file =
    found.get(key) ??
    sourceFor('before', specifier, from, condition) ??
    search(specifier, from, condition);
  found.set(key, file);
  return file;
}

function search(specifier: string, from: string, condition: Condition): string {
  try {
    if (condition === 'require') return resolveRequired(specifier, from);
    const conditions = new Set(['node', 'import', 'module-sync']);
    const url = moduleResolve(specifier, pathToFileURL(from), conditions);
    return url.protocol === 'file:' && url.search + url.hash === '' ? fileURLToPath(url) : url.href;
  } catch (error) {
    const source = sourceFor('after', specifier, from, condition);
    if (source === undefined) throw error;
    return source;
  }
}

/** The entries of `simulatedModules`, with names without `node:`. Relative paths start at `folder`. */
export function replacements(
  modules: Readonly<Record<string, string | URL>> | undefined,
  folder: string,
): [string, string][] {
  return Object.entries(modules ?? {}).map(([name, given]) => {
    const file = `${given}`.startsWith('file:')
      ? fileURLToPath(given)
      : resolve(folder, `${given}`);
    if (statSync(file, { throwIfNoEntry: false })?.isFile())
      return [name.replace(/^node:/, ''), realpathSync(file)];
    throw new HarnessError(
      'not-simulated',
      `simulatedModules replaces ${name} by ${file}, which is not a file.`,
      'Give the path or the URL of a file.',
      `A relative path starts at ${folder}.`,
    );
  });
}
