/** Compiles a module once into a function that each start of a program evaluates anew. Lines keep their numbers, but not those of TypeScript. */

import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { compileFunction, runInThisContext } from 'node:vm';
import { parse } from 'es-module-lexer';
import { untranslated } from '../../../build/typescript-project.ts';
import { isTypeScriptFile, translate } from '../../../build/typescript-sources.ts';
import { isInspected } from '../../support/inspector.ts';
import { EsModule, type ModuleShape } from './es-module.ts';
import { changedLater } from './extensions.ts';
import type { AnyFunction } from './patches.ts';
import { manifestOf } from './versions.ts';

export interface Compiled {
  /** Undefined for CommonJS. */
  readonly shape?: ModuleShape;
  /**
   * Takes the values of `SCOPE`. For CommonJS it returns Node's usual wrapper. For an ES module it returns a generator
   * function, whose first step links the module and whose second step evaluates it.
   */
  readonly instantiate: (...scope: unknown[]) => AnyFunction;
  readonly digest: string;
  /** The built-in objects that it may change after it has loaded. */
  readonly changes: readonly object[];
}

export type Code = Pick<Compiled, 'shape' | 'instantiate'>;

const SCOPE = ['global', 'globalThis', '$mport'];
const utf8 = new TextDecoder();
const cache = new Map<string, { readonly stamp: string; readonly compiled: Compiled }>();

export function compileFile(file: string): Compiled {
  const { mtimeMs, size } = statSync(file);
  const stamp = `${mtimeMs}/${size}`;
  const cached = cache.get(file);
  if (cached?.stamp === stamp) return cached.compiled;
  const source = utf8.decode(readFileSync(file)).replace(/^#!.*/, '');
  // The options of the compiler are a part of the program.
  const plain = isTypeScriptFile(file) ? translate(file).code.replace(/^#!.*/, '') : source;
  const digest = createHash('sha256').update(plain).digest('hex');
  try {
    const compiled = { ...compile(file, source, plain), digest, changes: changedLater(plain) };
    cache.set(file, { stamp, compiled });
    return compiled;
  } catch (error) {
    throw explained(error, file, source);
  }
}

function compile(file: string, source: string, plain: string): Code {
  if (file.endsWith('.json'))
    return commonJs(
      file,
      `try { module.exports = JSON.parse(${JSON.stringify(source)}) } catch (error) { error.message = __filename + ': ' + error.message; throw error }`,
    );
  const code = withOwnImport(file, plain) + (isInspected() ? sourceMapOf(file, source) : '');
  if (isTypeScriptFile(file))
    return translate(file).isCommonJs ? commonJs(file, code) : esModule(file, code);
  if (file.endsWith('.cjs')) return commonJs(file, code);
  const isModule =
    file.endsWith('.mjs') || manifestOf(file).type === 'module' || code.includes('$mport_meta');
  if (isModule) return esModule(file, code);
  try {
    return commonJs(file, code);
  } catch {
    // Node also detects an ES module by its syntax.
    return esModule(file, code);
  }
}

function wrap(filename: string, head: string, body: string): Compiled['instantiate'] {
  // Packages hide `import()` from compilers in the text of a function.
  const hidesImport = /\bFunction\([^()]*\bimport\s*\(/.test(body);
  const start = `${hidesImport ? 'const { Function } = $mport; ' : ''}${head}`;
  if (isInspected()) return forDebugger(filename, `${start} ${body}\n}`);
  const code = `${start}\n${body}\n}`;
  return compileFunction(code, SCOPE, { filename, lineOffset: -1 }) as Compiled['instantiate'];
}

/**
 * After a garbage collection, V8 may find no places for breakpoints in the code of `compileFunction`, so a debugger gets an ordinary
 * script. Debuggers do not agree on what an offset means for a source map. Without one, only the columns of the first line are wrong.
 */
function forDebugger(filename: string, code: string): Compiled['instantiate'] {
  return runInThisContext(`(function (${SCOPE.join(', ')}) { ${code} })`, { filename });
}

/** A debugger shows the file as it was written. JavaScript gets the map of equal lines, unless it has one of its own. */
function sourceMapOf(file: string, source: string): string {
  if (/^\/\/# sourceMappingURL=/m.test(source)) return '';
  const mappings: string = isTypeScriptFile(file)
    ? JSON.parse(translate(file).map).mappings
    : `AAAA${';AACA'.repeat(source.split('\n').length - 1)}`;
  const sources = [pathToFileURL(file).href];
  const map = JSON.stringify({
    version: 3,
    sources,
    sourcesContent: [source],
    names: [],
    mappings,
  });
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

export function commonJs(file: string, code: string): Code {
  const head = 'return function (exports, require, module, __filename, __dirname) {';
  return { instantiate: wrap(file, head, code) };
}

/** Replaces `import()` and `import.meta` with names of the same length. */
export function withOwnImport(file: string, source: string): string {
  if (!/\bimport\s*[(./]/.test(source)) return source;
  let code = source;
  for (const { type, importStart: start, end } of parse(source, file)[0]) {
    if (type !== 'dynamic' && type !== 'import-meta') continue;
    const name = type === 'import-meta' ? '$mport_meta'.padEnd(end - start) : '$mport';
    code = code.slice(0, start) + name + code.slice(start + name.length);
  }
  return code;
}

function esModule(file: string, source: string): Code {
  const { shape, head, body } = new EsModule(source, isInspected());
  return { shape, instantiate: wrap(file, head, body) };
}

function explained(error: unknown, file: string, source: string): unknown {
  if (!(error instanceof SyntaxError) || file.endsWith('.json')) return error;
  if (file.endsWith('.jsx')) return untranslated(file, 'only a .tsx file may have JSX');
  if (!isTypeScriptFile(file) && /(^|[(,{])\s*@[\w$]/m.test(source))
    return untranslated(file, 'only TypeScript may have decorators');
  return error.message.includes(file) ? error : new SyntaxError(`${error.message} in ${file}`);
}
