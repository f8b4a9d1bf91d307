/**
 * Hooks for Node's two module loaders. With them a file of the user may use all of TypeScript, and `umpire/…` means this very
 * copy of the package.
 */
import { channel } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import Module, { isBuiltin, type LoadHookSync, type ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { withOriginalPlaces } from '../../build/source-maps.ts';
import { isTypeScriptFile, sourceFor, translate } from '../../build/typescript-sources.ts';

export interface HookData {
  /** The address of this module. */
  readonly url: string;
  /** The modules of this package, by the names and addresses under which users import them. */
  readonly exports: Readonly<Record<string, string>>;
  /** Sources below these addresses have their own loader. */
  readonly own: readonly string[];
}

let known: HookData = { url: '', exports: {}, own: [] };

function isForeign(url: string): boolean {
  return url.startsWith('file:') && !known.own.some((folder) => url.startsWith(folder));
}

/** `install` handles each `require` itself. */
const isRequire = ({ conditions }: { conditions: Iterable<string> }): boolean =>
  [...conditions].includes('require');

const resolve: ResolveHookSync = (specifier, context, next) => {
  if (isRequire(context)) return next(specifier, context);
  const url = known.exports[specifier];
  if (url !== undefined) return { url, format: 'module', shortCircuit: true };
  const { parentURL = '' } = context;
  if (isBuiltin(specifier) || !isForeign(parentURL)) return next(specifier, context);
  const source = (when: 'before' | 'after'): string | undefined => {
    const file = sourceFor(when, specifier, fileURLToPath(parentURL), 'import');
    return file && pathToFileURL(file).href;
  };
  const first =
    source('before') ??
    (/^\.\.?\//.test(specifier) ? new URL(specifier, parentURL).href : specifier);
  try {
    return next(known.exports[first] ?? first, context);
  } catch (error) {
    const second = source('after');
    if (second === undefined) throw error;
    return next(second, context);
  }
};

const load: LoadHookSync = (url, context, next) => {
  if (isRequire(context)) return next(url, context);
  const file = isForeign(url) ? fileURLToPath(url) : '';
  const asModule = (source: string) => ({ format: 'module', source, shortCircuit: true }) as const;
  if (file.endsWith('.json') && context.importAttributes.type === undefined) {
    const value: unknown = JSON.parse(new TextDecoder().decode(readFileSync(file)));
    return asModule(importedForm(file, Array.isArray(value) ? [] : Object.keys(value ?? {}), []));
  }
  if (!isTypeScriptFile(file)) return next(url, context);
  const { code, isCommonJs, names, stars } = translate(file);
  if (!isCommonJs) return asModule(code);
  if (names.length + stars.length === 0) return { format: 'commonjs', shortCircuit: true };
  return asModule(importedForm(file, names, stars));
};

/** It gets a message when a translated CommonJS file assigns one of its exports. */
const ASSIGNED = 'umpire:assigned';

/** An ES module with the exports of a required file. Node.js could not find their names, and would not follow their changes. */
function importedForm(file: string, names: readonly string[], stars: readonly string[]): string {
  const path = JSON.stringify(file);
  const hasDefault = names.includes('default') && /\.tsx?$/.test(file);
  const named = names.filter((name) => name !== 'default').map((name) => JSON.stringify(name));
  return [
    "import { subscribe } from 'node:diagnostics_channel';",
    "import { createRequire } from 'node:module';",
    `const all = createRequire(${path})(${path});`,
    `const first = all${hasDefault ? '.default' : ''}; export { first as default };`,
    ...named.map((name, at) => `let $${at}; export { $${at} as ${name} };`),
    `const copy = () => { ${named.map((name, at) => `$${at} = all[${name}];`).join(' ')} };`,
    `copy(); subscribe('${ASSIGNED}', copy);`,
    ...stars.map((specifier) => `export * from ${JSON.stringify(specifier)};`),
  ].join('\n');
}

interface Required {
  readonly filename?: string | null;
  exports: object;
  _compile(code: string, file: string, format: string): void;
}

/** The documented hooks cannot replace the `exports` of a module before it runs. */
const commonJs = Module as unknown as {
  _resolveFilename(specifier: string, parent?: Required, ...rest: unknown[]): string;
  readonly _extensions: Record<string, (module: Required, file: string) => void>;
};

const assigned = channel(ASSIGNED);
const announcing: ProxyHandler<object> = {
  set(exports, name, value): boolean {
    const isSet = Reflect.set(exports, name, value);
    assigned.publish(name);
    return isSet;
  },
};

/** Adds the hooks to this thread. Its stacks then show the places of the sources. */
export function install(data: HookData): void {
  known = data;
  Module.registerHooks({ resolve, load });
  const isOfUser = (file: string): boolean => isForeign(pathToFileURL(file).href);
  const { _resolveFilename: resolveFilename, _extensions: extensions } = commonJs;
  commonJs._resolveFilename = (specifier, parent, ...rest) => {
    const url = known.exports[specifier];
    if (url !== undefined) return fileURLToPath(url);
    const from = parent?.filename;
    const source = (when: 'before' | 'after'): string | undefined =>
      from && !isBuiltin(specifier) && isOfUser(from)
        ? sourceFor(when, specifier, from, 'require')
        : undefined;
    try {
      return resolveFilename.call(Module, source('before') ?? specifier, parent, ...rest);
    } catch (error) {
      const second = source('after');
      if (second === undefined) throw error;
      return second;
    }
  };
  for (const ending of ['.ts', '.tsx', '.cts', '.mts']) {
    const usual = extensions[ending];
    extensions[ending] = (module, file) => {
      if (usual !== undefined && !isOfUser(file)) return usual(module, file);
      const { code, isCommonJs, hasVariables } = translate(file);
      if (isCommonJs && hasVariables) module.exports = new Proxy(module.exports, announcing);
      module._compile(code, file, isCommonJs ? 'commonjs' : 'module');
    };
  }
  // Packages that load a folder of plugins ask this before they import TypeScript.
  Object.defineProperty(process.features, 'typescript', {
    value: 'transform',
    enumerable: true,
    configurable: true,
  });
  Error.prepareStackTrace = withOriginalPlaces(Error.prepareStackTrace);
}
