/** Finds the compiler and the options that apply to a user's TypeScript file. */
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import type TypeScript from 'typescript';
import { isBuilt, projectRoot } from './installation.ts';

export type Compiler = typeof TypeScript;

export interface Project {
  readonly ts: Compiler;
  /** Undefined without a tsconfig.json. */
  readonly config: TypeScript.ParsedCommandLine | undefined;
}

/** The package has its own compiler here, for projects that have none with an API. */
export const BUILT_COMPILER = 'dist/compiler/typescript.cjs';
/** The code of the error for a file that cannot be translated. It also passes between threads. */
export const UNTRANSLATED = 'ERR_UMPIRE_UNTRANSLATED';

/** A file that cannot be read or found, and mistakes in its JSON. Unknown options may belong to a newer compiler. */
const FATAL_IN_CONFIG = /^(1\d{3}|5083|6053|18000)$/;

export function untranslated(file: string, why: string): Error {
  return Object.assign(new Error(`${file} cannot be translated: ${why}`), { code: UNTRANSLATED });
}

export function describeDiagnostic(ts: Compiler, found: TypeScript.Diagnostic): string {
  const { file, start = 0, messageText } = found;
  const place = file && ` (${file.fileName}:${file.getLineAndCharacterOfPosition(start).line + 1})`;
  return ts.flattenDiagnosticMessageText(messageText, ' ').replace(/\.$/, '') + (place ?? '');
}

/** The project's own compiler comes first, because the defaults of the options differ between versions. Version 7 has no API. */
function compilerFor(file: string): Compiler {
  try {
    const own = createRequire(file)('typescript') as Compiler;
    if (/^[56]\./.test(own.version)) return own;
  } catch {
    // The project has none.
  }
  const require = createRequire(import.meta.url);
  return require(isBuilt ? join(projectRoot, BUILT_COMPILER) : 'typescript') as Compiler;
}

const projects = new Map<string, Project>();

function projectAt(ts: Compiler, path: string, file: string): Project {
  const known = projects.get(path);
  if (known !== undefined) return known;
  const refuse = (found: TypeScript.Diagnostic): never => {
    throw untranslated(file, `${path} has a mistake: ${describeDiagnostic(ts, found)}`);
  };
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: refuse };
  const config = ts.getParsedCommandLineOfConfigFile(path, undefined, host);
  for (const found of config ? ts.getConfigFileParsingDiagnostics(config) : [])
    if (FATAL_IN_CONFIG.test(`${found.code}`)) refuse(found);
  projects.set(path, { ts, config });
  return { ts, config };
}

/** The nearest tsconfig.json applies, unless only one of its references lists the file. Installed packages have none. */
export function projectOf(file: string): Project {
  const ts = compilerFor(file);
  const isInstalled = /[\\/]node_modules[\\/]/.test(file);
  const path = isInstalled ? undefined : ts.findConfigFile(dirname(file), ts.sys.fileExists);
  if (path === undefined) return { ts, config: undefined };
  const nearest = projectAt(ts, path, file);
  const lists = ({ config }: Project): boolean =>
    config?.fileNames.some((name) => resolve(name) === file) === true;
  if (lists(nearest)) return nearest;
  const referenced = (nearest.config?.projectReferences ?? []).map((reference) =>
    projectAt(ts, ts.resolveProjectReferencePath(reference), file),
  );
  return referenced.find(lists) ?? nearest;
}
