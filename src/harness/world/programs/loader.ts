/** Gives each guest its own instance of every module, CommonJS or ES, so that a restart forgets all state. */

import { existsSync } from 'node:fs';
import { isBuiltin, createRequire as realRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { UNTRANSLATED } from '../../../build/typescript-project.ts';
import { type Condition, isTypeScriptFile, translate } from '../../../build/typescript-sources.ts';
import { builtin } from './builtins.ts';
import { type Code, type Compiled, commonJs, compileFile, withOwnImport } from './compile.ts';
import { exportedNames } from './exported-names.ts';
import { HOME } from './file-paths.ts';
import { adoptUndeclared, globalObject } from './global-object.ts';
import { guest, outside, perGuest, refuse } from './guest.ts';
import { fetchSource, modulePaths, resolveRequired } from './internals.ts';
import { type Exports, Linked, type Reader } from './linking.ts';
import type { AnyFunction } from './patches.ts';
import { processObject } from './process-object.ts';
import { refusal } from './refusals.ts';
import { resolveModule } from './resolve.ts';

interface CommonModule {
  readonly filename: string;
  exports: unknown;
  loaded: boolean;
  readonly children: CommonModule[];
}

interface Registry {
  readonly required: Record<string, CommonModule>;
  readonly linked: Map<string, Linked>;
  readonly hookedExtensions: Set<string>;
  main?: string;
}

const registry = perGuest((): Registry => {
  const getBuiltinModule = (id: string): unknown =>
    isBuiltin(id) ? requireModule(idOf(id, '', 'require')) : undefined;
  Object.assign(processObject(), { getBuiltinModule });
  return { required: Object.create(null), linked: new Map(), hookedExtensions: new Set() };
});

const isFile = (id: string): boolean =>
  !isBuiltin(id) && typeof guest().site.aliases.get(id) !== 'object';

/** Modules are resolved and compiled from the real files. */
function refuseOnDisk(specifier: string, from: string): void {
  const path =
    specifier.startsWith('.') && from.startsWith(HOME)
      ? join(from.replace(/[^/]*$/, ''), specifier)
      : specifier.replace(/^file:\/\/|\?.*/g, '');
  if (path.startsWith(`${HOME}/`) && ['', '.js', '.json'].some((end) => existsSync(path + end)))
    refuse(`the module ${path} on the simulated disk`);
}

/** A path, or the name of a built-in or shared module. */
function idOf(specifier: string, from: string, condition: Condition): string {
  const alias = guest().site.aliases.get(`${specifier}`.replace(/^node:/, ''));
  // A replacement can import the module that it replaces.
  if (typeof alias === 'string' && alias !== from) return alias;
  refuseOnDisk(`${specifier}`, from);
  return isFile(specifier) ? outside(() => resolveModule(specifier, from, condition)) : specifier;
}

function compiledOf(file: string): Compiled {
  if (file.startsWith('node:'))
    throw Object.assign(new Error(`No such built-in module: ${file}`), {
      code: 'ERR_UNKNOWN_BUILTIN_MODULE',
    });
  if (file.endsWith('.node')) throw guest().denyAddon(file);
  if (file.startsWith('data:')) refuse('a module in a data: URL');
  try {
    const compiled = outside(() => compileFile(file));
    guest().site.noteModule(file, compiled.digest);
    guest().extensions.follow(compiled.changes);
    return compiled;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === UNTRANSLATED) guest().site.fail(message, 'Correct it, or compile the file first.');
    throw error;
  }
}

function instantiate(compiled: Code, file: string): AnyFunction {
  const importLater = async (specifier: unknown, options?: object): Promise<Exports> => {
    await new Promise<void>((wake) => guest().later(wake));
    return await importModule(importedId(`${specifier}`, file, options !== undefined));
  };
  const make = (args: string[]): object => {
    const text = withOwnImport(file, `${Reflect.construct(Function, args)}`);
    return compileFunction(`return ${text}`, ['$mport'])(importLater);
  };
  importLater.Function = new Proxy(Function, {
    construct: (_, args) => make(args),
    apply: (_, __, args) => make(args),
  });
  guest().extensions.watch();
  return compiled.instantiate(globalObject(), globalObject(), importLater);
}

/** Node's own loader does not run, so a hook on it would have no effect. */
const refuseHook = (name: string): never => refuse(`a hook on require (${name})`);

function withoutHooks<T extends object>(name: string, object: T): T {
  return new Proxy(object, { defineProperty: (_, key) => refuseHook(`${name}.${String(key)}`) });
}

/** Template engines register an extension of their own when they load. Such a hook is refused only when a file needs it. */
function extensionTable(builtIn: object): object {
  return new Proxy(
    { ...builtIn },
    {
      defineProperty(table, key, descriptor): boolean {
        if (key in builtIn) refuseHook(`require.extensions.${String(key)}`);
        registry().hookedExtensions.add(String(key));
        return Reflect.defineProperty(table, key, descriptor);
      },
    },
  );
}

function canResolve(specifier: string, from: string): boolean {
  try {
    outside(() => resolveModule(specifier, from, 'require'));
    return true;
  } catch {
    return false;
  }
}

/** Resolves the argument of `require`, and refuses a file that needs a hook. Node.js tries the extensions of hooks after its own. */
function idWithoutHook(specifier: string, from: string): string {
  const refuseWhere = (needsHook: (extension: string) => boolean): void => {
    const extension = [...registry().hookedExtensions].find(needsHook);
    if (extension !== undefined) refuseHook(`require.extensions.${extension}`);
  };
  let id: string;
  try {
    id = idOf(specifier, from, 'require');
  } catch (error) {
    refuseWhere((extension) => canResolve(specifier + extension, from));
    throw error;
  }
  refuseWhere((extension) => id.endsWith(extension));
  return id;
}

const moduleClass = perGuest((): object => {
  const own = Object.assign(refusal('new Module'), builtin('module'));
  const Module = withoutHooks('Module', own);
  Object.assign(own, {
    ...{ Module, createRequire, _cache: registry().required, _nodeModulePaths: modulePaths },
    _extensions: extensionTable(Reflect.get(own, '_extensions') as object),
    prototype: withoutHooks('Module.prototype', { require: refusal('Module.prototype.require') }),
    syncBuiltinESMExports(): void {
      for (const [id, module] of registry().linked) if (isBuiltin(id)) module.run();
    },
  });
  return Module;
});

function createRequire(from: string | URL): AnyFunction {
  const path = `${from}`.startsWith('file:') ? fileURLToPath(from) : `${from}`;
  // Node.js also puts this name behind a folder.
  const file = /[\\/]$/.test(path) ? join(path, 'noop.js') : path;
  const { required, main = '' } = registry();
  const resolve = (specifier: string, options?: { paths?: string[] }): string =>
    options?.paths === undefined
      ? idOf(specifier, file, 'require')
      : outside(() => resolveRequired(specifier, file, options));
  resolve.paths = (specifier: string): string[] | null =>
    outside(() => realRequire(file).resolve.paths(specifier));
  const require = (specifier: string): unknown => {
    try {
      return requireModule(idWithoutHook(specifier, file), file);
    } catch (error) {
      guest().failIfOwn(error);
      throw error;
    }
  };
  const extensions: unknown = Reflect.get(moduleClass(), '_extensions');
  return Object.assign(require, { resolve, cache: required, main: required[main], extensions });
}

export function requireModule(id: string, from = ''): unknown {
  if (isBuiltin(id)) {
    const name = id.replace('node:', '');
    return name === 'module' ? moduleClass() : builtin(name);
  }
  if (!isFile(id)) return guest().site.aliases.get(id);
  const known = registry().required[id];
  if (known !== undefined) return known.exports;
  const compiled = compiledOf(id);
  if (compiled.shape === undefined) return runCommonJs(compiled, id, from);
  const linked = link(id);
  if (linked.awaits()) {
    const error = new Error(`require() cannot load ${id}, which has top-level await`);
    throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' });
  }
  void linked.evaluate();
  const namespace = linked.namespace();
  const needsMark = 'default' in namespace && !('__esModule' in namespace);
  const marked = needsMark
    ? linked.makeNamespace({ __esModule: { enumerable: true, value: true } })
    : namespace;
  const exports = namespace['module.exports'] ?? marked;
  registry().required[id] = { filename: id, exports, loaded: true, children: [] };
  return exports;
}

function runCommonJs(compiled: Code, file: string, from: string): unknown {
  const { required } = registry();
  const module: CommonModule = { filename: file, exports: {}, loaded: false, children: [] };
  required[file] = module;
  required[from]?.children.push(module);
  const isMain = file === registry().main;
  if (isMain) Object.assign(processObject(), { mainModule: module });
  const require = createRequire(file);
  Object.assign(module, {
    id: isMain ? '.' : file,
    path: dirname(file),
    paths: modulePaths(dirname(file)),
    parent: isMain ? null : required[from],
    constructor: moduleClass(),
    isPreloading: false,
    load: refusal('module.load'),
    require,
  });
  try {
    instantiate(compiled, file).call(
      module.exports,
      module.exports,
      require,
      module,
      file,
      dirname(file),
    );
  } catch (error) {
    delete required[file];
    throw error;
  }
  adoptUndeclared();
  module.loaded = true;
  return module.exports;
}

const lexed = new WeakMap<Compiled, readonly string[]>();

/** The names that a file which is no ES module offers on a real node. Undefined if it offers all that it has when it has run. */
function namesOf(file: string, compiled: Compiled): readonly string[] | undefined {
  // A replacement stands for a module that may be of another kind.
  if ([...guest().site.aliases.values()].includes(file)) return undefined;
  if (file.endsWith('.json')) return guest().options.isPlainNode === true ? [] : undefined;
  if (isTypeScriptFile(file)) {
    const { names, stars } = outside(() => translate(file));
    return names.length + stars.length > 0 ? names : undefined;
  }
  const names = lexed.get(compiled) ?? outside(() => exportedNames(file));
  lexed.set(compiled, names);
  return names;
}

/** An import has the value that the export had when the module ended. Getters wait for their first use, because some print warnings. */
function linkCommonJs(module: Linked, id: string, compiled?: Compiled): void {
  const values = new Map<string, Reader>();
  const offer = (names: Iterable<string>): void => {
    for (const name of names) module.readers.set(name, () => values.get(name)?.());
  };
  const names = compiled && namesOf(id, compiled);
  module.run = () => {
    const exports = requireModule(id) as Exports;
    for (const [name, { value, get, enumerable }] of Object.entries(
      Object.getOwnPropertyDescriptors(exports ?? {}),
    ))
      if (enumerable === true || names !== undefined)
        values.set(name, get || isTypeScriptFile(id) ? () => exports[name] : () => value);
    // TypeScript that is written as an ES module keeps its own default export, as on real nodes.
    if (!(/\.tsx?$/.test(id) && values.has('default'))) values.set('default', () => exports);
    if (names === undefined) offer(values.keys());
    else values.set('module.exports', () => exports);
  };
  if (compiled === undefined) void module.evaluate();
  else if (names === undefined) module.isOpen = true;
  else offer(['default', ...names]);
  if (compiled !== undefined && isTypeScriptFile(id))
    module.stars = outside(() => translate(id)).stars;
}

/** The `id` of an import. Without the hooks of Umpire or tsx, Node.js imports JSON only with its attribute. */
function importedId(specifier: string, from: string, hasAttributes: boolean): string {
  const id = idOf(specifier, from, 'import');
  if (hasAttributes || !id.endsWith('.json') || guest().options.isPlainNode !== true) return id;
  const error = new TypeError(
    `Module "${pathToFileURL(id)}" needs an import attribute of "type: json"`,
  );
  throw Object.assign(error, { code: 'ERR_IMPORT_ATTRIBUTE_MISSING' });
}

/** The `id` of an ES module may be a URL with a query, which makes another instance. */
function link(id: string): Linked {
  const { linked, main } = registry();
  const known = linked.get(id);
  if (known !== undefined) return known;
  const file = id.startsWith('file:') ? fileURLToPath(id) : id;
  const compiled = isFile(file) ? compiledOf(file) : undefined;
  const module = new Linked(compiled?.shape, (specifier) =>
    link(importedId(specifier, file, compiled?.shape?.typed.includes(specifier) ?? true)),
  );
  linked.set(id, module);
  if (compiled?.shape === undefined) {
    linkCommonJs(module, file, compiled);
    return module;
  }
  const url = file === id ? pathToFileURL(id).href : id;
  const resolve = (specifier: string): string => {
    if (isBuiltin(specifier)) return specifier.replace(/^(node:)?/, 'node:');
    if (specifier.startsWith('.')) return new URL(specifier, url).href;
    return isFile(specifier) ? pathToFileURL(idOf(specifier, file, 'import')).href : specifier;
  };
  const meta = { url, filename: file, dirname: dirname(file), resolve };
  if ('main' in import.meta) Object.assign(meta, { main: id === main });
  const exchange = (exports: [string, Reader][]): Reader[] => {
    for (const [name, reader] of exports) module.readers.set(name, reader);
    try {
      return module.link();
    } catch (error) {
      // An asynchronous generator would turn it into a rejection.
      module.outcome = { error };
      return [];
    }
  };
  const steps = instantiate(compiled, file)(exchange, meta) as Iterator<void>;
  steps.next();
  if (module.outcome !== undefined && 'error' in module.outcome) throw module.outcome.error;
  module.run = () => {
    guest().extensions.watch();
    return steps.next();
  };
  return module;
}

export async function importModule(id: string): Promise<Exports> {
  // The generator of a module with top-level await takes one promise reaction to reach its `yield`.
  const module = await Promise.resolve(link(id));
  await module.evaluate();
  return module.namespace();
}

/** Does what `node FILE` does. */
export function runMain(path: string): void {
  const file = idOf(path, path, 'require');
  registry().main = file;
  if (compiledOf(file).shape === undefined) requireModule(file);
  else {
    const owner = guest();
    owner.awaitsMain = true;
    // Node evaluates an ES module in a promise reaction, so that its promises come before its ticks.
    Promise.resolve(file)
      .then(importModule)
      .catch((error: unknown) => owner.uncaught(error, 'uncaughtException'))
      .finally(() => {
        owner.awaitsMain = false;
      });
  }
}

const FETCH_FILE = 'node:internal/deps/undici/undici';
let compiledFetch: Code | undefined;

/** Node's `fetch` has one pool of connections and one timer, so each guest needs its own instance. */
export const fetchModule = perGuest((): Exports => {
  compiledFetch ??= outside(() => commonJs(FETCH_FILE, fetchSource()));
  return runCommonJs(compiledFetch, FETCH_FILE, '') as Exports;
});
