/**
 * Hooks for Node's module loader, which runs them in a thread of its own. With them a file of the user may be
 * TypeScript on every supported Node.js, and `umpire/…` means this very copy of the package.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { InitializeHook, LoadHook, ResolveHook } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transform } from 'sucrase';

export interface HookData {
  /** The modules of this package, by the names and addresses under which users import them. */
  readonly exports: Readonly<Record<string, string>>;
  /** Sources below these addresses have their own loader. */
  readonly own: readonly string[];
}

let known: HookData = { exports: {}, own: [] };

export const initialize: InitializeHook<HookData> = (data) => {
  known = data;
};

export const resolve: ResolveHook = async (specifier, context, next) => {
  const url = known.exports[specifier];
  if (url !== undefined) return { url, format: 'module', shortCircuit: true };
  const { parentURL = '' } = context;
  if (!/^\.\.?\//.test(specifier) || !isForeign(parentURL)) return await next(specifier, context);
  // As bundlers do: `./client` and `./client.js` mean client.ts where only that exists.
  const target = new URL(specifier, parentURL);
  const names = [target.href, `${target.href}.ts`, target.href.replace(/\.js$/, '.ts')];
  const found = names.find((name) => /\.\w+$/.test(name) && existsSync(fileURLToPath(name)));
  return await next(known.exports[found ?? ''] ?? found ?? specifier, context);
};

export const load: LoadHook = async (url, context, next) => {
  if (!/\.m?ts$/.test(url) || !isForeign(url)) return await next(url, context);
  const filePath = fileURLToPath(url);
  const { code } = transform(await readFile(filePath, 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    filePath,
  });
  return { format: 'module', source: code, shortCircuit: true };
};

function isForeign(url: string): boolean {
  return url.startsWith('file:') && !known.own.some((folder) => url.startsWith(folder));
}
