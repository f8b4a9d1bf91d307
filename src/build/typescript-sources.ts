/**
 * Translates and finds a user's TypeScript files, for real nodes and for the simulation. The threads and processes of one command
 * share the answers through a folder, so a node that starts again does not load the compiler.
 */
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import process from 'node:process';
import { projectRoot } from './installation.ts';
import { emitFile, type Translated } from './typescript-emit.ts';
import { projectOf } from './typescript-project.ts';

export type Condition = 'import' | 'require';

/** The environment variable with that folder. */
export const TRANSLATIONS = 'UMPIRE_TRANSLATIONS';

/** The imports of Umpire's own sources follow Node's rules. */
const OWN = join(projectRoot, 'src', sep);

export const isTypeScriptFile = (file: string): boolean => /\.([cm]?ts|tsx)$/.test(file);

const answers = new Map<string, unknown>();

function remembered<T>(question: readonly string[], compute: () => T): T {
  const name = createHash('sha256').update(question.join('\0')).digest('hex');
  const folder = process.env[TRANSLATIONS];
  if (!answers.has(name))
    answers.set(name, folder === undefined ? compute() : shared(folder, name, compute));
  return answers.get(name) as T;
}

function shared<T>(folder: string, name: string, compute: () => T): T {
  try {
    return JSON.parse(readFileSync(join(folder, name), 'utf8')) as T;
  } catch {
    // This thread is the first to ask.
  }
  const answer = compute();
  const draft = join(folder, randomUUID());
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(draft, JSON.stringify(answer));
    renameSync(draft, join(folder, name));
  } catch {
    // The disk may be full. Each process then asks the compiler itself.
  }
  return answer;
}

export function translate(file: string): Translated {
  return remembered([file, readFileSync(file, 'utf8')], () => emitFile(file));
}

/** The file that the compiler finds for an import, and whether it belongs to a package. */
function findSource(
  specifier: string,
  from: string,
  condition: Condition,
): { readonly file?: string; readonly isOfPackage?: boolean } {
  const { ts, config } = projectOf(from);
  const { customConditions = [] } = config?.options ?? {};
  const options = {
    ...config?.options,
    ...{ moduleResolution: ts.ModuleResolutionKind.Bundler, module: ts.ModuleKind.ESNext },
    ...{ allowJs: true, resolveJsonModule: true, customConditions: [...customConditions, 'node'] },
  };
  const fileExists = (path: string): boolean =>
    !/\.d\.(\w+\.)?[cm]?ts$/.test(path) && ts.sys.fileExists(path);
  const host = { ...ts.sys, fileExists };
  const find = (mode: typeof ts.ModuleKind.ESNext | typeof ts.ModuleKind.CommonJS) =>
    ts.resolveModuleName(specifier, from, options, host, undefined, undefined, mode).resolvedModule;
  const found =
    (condition === 'require' ? find(ts.ModuleKind.CommonJS) : undefined) ??
    find(ts.ModuleKind.ESNext);
  if (found === undefined) return {};
  const file = resolve(ts.sys.realpath?.(found.resolvedFileName) ?? found.resolvedFileName);
  return { file, isOfPackage: found.isExternalLibraryImport === true };
}

/**
 * The files that an import may mean beside the one of Node's own rules. `before` takes precedence: it is a file of the project
 * that a TypeScript file imports. `after` applies if Node.js finds nothing.
 */
export function sourceFor(
  when: 'before' | 'after',
  specifier: string,
  from: string,
  condition: Condition,
): string | undefined {
  const isAsked = isTypeScriptFile(from) || (when === 'after' && !from.includes('node_modules'));
  // The search for the compiler comes by here too.
  if (!isAsked || from.startsWith(OWN) || /^(node:|file:|data:|typescript$)/.test(specifier))
    return undefined;
  const { file, isOfPackage } = remembered([specifier, from, condition], () =>
    findSource(specifier, from, condition),
  );
  if (when === 'before') return isOfPackage ? undefined : file;
  // JavaScript keeps Node's rules among its own files.
  return isTypeScriptFile(from) || isTypeScriptFile(file ?? '') ? file : undefined;
}

/** Translates a file with all that it imports. That may take longer than a node has for its start. A mistake shows when its file loads. */
export function translateAll(file: string, seen = new Set<string>()): void {
  if (!isTypeScriptFile(file) || seen.has(file)) return;
  seen.add(file);
  try {
    const { imports, isCommonJs } = translate(file);
    for (const specifier of imports)
      translateAll(
        sourceFor('before', specifier, file, isCommonJs ? 'require' : 'import') ?? '',
        seen,
      );
  } catch (error) {
    if (seen.size === 1) throw error;
  }
}
