/** Lets this process, its workers and its children load the modules of a user, also in TypeScript. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isBuilt, projectRoot } from '../../build/installation.ts';
import { temporaryFolder } from '../../harness/runner/bundles.ts';
import type { TestParams } from '../../systems/maelstrom/params.ts';
import type { HookData } from './typescript-hooks.ts';

const sources = ['dist/', 'src/'].map((folder) => pathToFileURL(join(projectRoot, folder)).href);

export function isOwnModule(url: string): boolean {
  return sources.some((folder) => url.startsWith(folder));
}

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<
    Record<string, string | { readonly types: string; readonly default: string }>
  >;
}

let isRegistered = false;

/** From now on this process can import TypeScript, and `umpire/…` is this very copy of the package. */
export function useTypeScript(): void {
  if (isRegistered) return;
  isRegistered = true;
  const { url, data } = typeScriptHooks();
  register(url, { data });
}

/** Node.js with the same abilities, for a program of the user. */
export function typeScriptLauncher(): readonly string[] {
  const { url, data } = typeScriptHooks();
  const text =
    "import { register } from 'node:module';" +
    `register(${JSON.stringify(url)}, { data: ${JSON.stringify(data)} });`;
  const imports = [
    // In a clone the hooks themselves are TypeScript.
    ...(isBuilt ? [] : [import.meta.resolve('tsx')]),
    `data:text/javascript,${encodeURIComponent(text)}`,
  ];
  return [process.execPath, ...imports.flatMap((module) => ['--import', module])];
}

export function typeScriptHooks(): { readonly url: string; readonly data: HookData } {
  const url = (path: string): string => pathToFileURL(join(projectRoot, path)).href;
  const manifest = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')) as Manifest;
  const exports = Object.entries(manifest.exports).flatMap(([name, target]) => {
    if (typeof target === 'string') return [];
    const source = target.types.replace('./dist/types/', '').replace('.d.ts', '.ts');
    return [[name.replace('.', manifest.name), url(isBuilt ? target.default : source)] as const];
  });
  const data: HookData = {
    exports: Object.fromEntries(exports),
    own: isBuilt ? [] : ['src/', 'spec/', 'workloads/'].map(url),
  };
  return {
    url: url(isBuilt ? 'dist/typescript-hooks.js' : 'src/pipeline/systems/typescript-hooks.ts'),
    data,
  };
}

/** A node of `umpire/node` in a test of Maelstrom. */
export interface SimulatedNode {
  /** The absolute path of its module. */
  readonly module: string;
  readonly workload: string;
  readonly params: TestParams;
  /** The moments at which each message is shown. */
  readonly logged: readonly ('send' | 'recv')[];
}

/** `file` is the absolute path of a test file. */
export type WorkerSource = { readonly file: string } | SimulatedNode;

/** Writes the module with which a worker simulates the user's code, and returns its path. */
export function workerModule(source: WorkerSource): string {
  const worker = isBuilt ? 'dist/file-worker.js' : 'src/pipeline/systems/file-worker.ts';
  const loaded = (url: string): string => `(await import(${JSON.stringify(url)}))`;
  const text = [
    ...(isBuilt ? [] : [`${loaded(import.meta.resolve('tsx/esm/api'))}.register();`]),
    `await ${loaded(pathToFileURL(join(projectRoot, worker)).href)}.serve(${JSON.stringify(source)});`,
  ].join('\n');
  const name = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const file = join(temporaryFolder(), `worker-${name}.mjs`);
  // Another worker may be reading the file.
  if (!existsSync(file)) writeFileSync(file, text);
  return file;
}
