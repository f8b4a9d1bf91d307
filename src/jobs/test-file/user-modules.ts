/** Lets this process, its workers and its children load the modules of a user, also in TypeScript. */
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleFolder, projectRoot } from '../../build/installation.ts';
import { exportedModules } from '../../build/modules.ts';
import { originalOf, pathOf } from '../../build/source-maps.ts';
import { TRANSLATIONS } from '../../build/typescript-sources.ts';
import { collectAssertions, forbidBroken } from '../../harness/define/own-assertions.ts';
import type { Assertion } from '../../harness/output/assertion-line.ts';
import { placesIn } from '../../harness/output/places.ts';
import { temporaryFolder } from '../../harness/support/bundles.ts';
import { UsageError } from '../summary/errors.ts';
import { type HookData, install } from './typescript-hooks.ts';

const addressOf = (path: string): string => pathToFileURL(resolve(projectRoot, path)).href;
const sources = [bundleFolder ?? 'dist', 'src', 'spec'].map((folder) => `${addressOf(folder)}/`);

/** The address of one of `moduleSources`, as this process runs it. */
function moduleAddress(source: string, name = basename(source, '.ts')): string {
  return addressOf(bundleFolder === undefined ? source : join(bundleFolder, `${name}.js`));
}

export function isOwnModule(url: string): boolean {
  return sources.some((folder) => url.startsWith(folder));
}

/** Call it before a thread or a process is started. */
function shareTranslations(): void {
  process.env[TRANSLATIONS] ??= join(temporaryFolder(), 'translations');
}

let isRegistered = false;

/** From now on this process can import TypeScript, and `umpire/…` is this very copy of the package. */
export function useTypeScript(): void {
  if (isRegistered) return;
  isRegistered = true;
  shareTranslations();
  install(typeScriptHooks());
}

/** Returns the exports of a user's file. `code` is that of the error if the file cannot be loaded. */
export async function importUserFile(
  path: string,
  code: string,
): Promise<Readonly<Record<string, unknown>>> {
  useTypeScript();
  const assertions: Assertion[] = [];
  const end = collectAssertions(assertions);
  try {
    const module = await import(pathToFileURL(resolve(path)).href);
    forbidBroken(assertions);
    return module;
  } catch (thrown) {
    throw new UsageError({
      code,
      what: `${path} cannot be loaded.`,
      why: whyBroken(thrown),
      next: 'Correct it and run the command again.',
    });
  } finally {
    end();
  }
}

/** The message, and the place in the user's file where the stack names one. */
export function whyBroken(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  // Node.js puts the place of a missing export in front of the stack.
  const [, file, line] = /^(file:.+):(\d+)\n/.exec(thrown.stack ?? '') ?? [];
  const head = file === undefined ? [] : [{ file: pathOf(file), line: Number(line), column: 1 }];
  const places = [
    ...head.map((one) => originalOf(one) ?? one),
    ...placesIn(thrown.stack?.split('\n') ?? []),
  ];
  const place = places.find(({ file }) => !/[\\/]node_modules[\\/]/.test(file));
  const isInside = thrown.message.includes('.ts') || place === undefined;
  return isInside ? thrown.message : `${thrown.message} (${place.file}:${place.line})`;
}

/** Node.js with the same abilities, for a program of the user. */
export function typeScriptLauncher(): readonly string[] {
  shareTranslations();
  const data = typeScriptHooks();
  const text = `import { install } from ${JSON.stringify(data.url)}; install(${JSON.stringify(data)});`;
  const imports = [
    // Without a bundle the hooks themselves are TypeScript.
    ...(bundleFolder === undefined ? [import.meta.resolve('tsx')] : []),
    `data:text/javascript,${encodeURIComponent(text)}`,
  ];
  return [process.execPath, ...imports.flatMap((module) => ['--import', module])];
}

export function typeScriptHooks(): HookData {
  const exports = exportedModules().flatMap(({ specifier, name, source }) =>
    // In a clone, a file may also import an entry point by its path.
    [specifier, addressOf(source)].map((key) => [key, moduleAddress(source, name)] as const),
  );
  const folders = bundleFolder === undefined ? ['src', 'spec', 'workloads'] : [];
  return {
    url: moduleAddress('src/jobs/test-file/typescript-hooks.ts'),
    exports: Object.fromEntries(exports),
    own: folders.map((folder) => `${addressOf(folder)}/`),
  };
}

/** Writes the module with which a worker runs the user's code, and returns its path. `entryPoint` exports `serve(source)`. */
export function workerModule(
  source: object,
  entryPoint = 'src/jobs/test-file/file-worker.ts',
): string {
  const loaded = (url: string): string => `(await import(${JSON.stringify(url)}))`;
  const text = [
    ...(bundleFolder === undefined
      ? [`${loaded(import.meta.resolve('tsx/esm/api'))}.register();`]
      : []),
    `await ${loaded(moduleAddress(entryPoint))}.serve(${JSON.stringify(source)});`,
  ].join('\n');
  const name = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const file = join(temporaryFolder(), `worker-${name}.mjs`);
  // Another worker may be reading the file.
  if (!existsSync(file)) writeFileSync(file, text);
  return file;
}
