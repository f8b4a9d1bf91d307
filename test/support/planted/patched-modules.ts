/**
 * Loads patched sources without a bundle. A bundle and its cold start cost more than a second for each patch. Here each file is
 * compiled once. A patch evaluates only its own files and their importers again, so V8 keeps its compiled code.
 */
import { readFileSync } from 'node:fs';
import { createRequire, stripTypeScriptTypes } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { type AnyNode, type Identifier, type ImportDeclaration, type Property, parse } from 'acorn';
import { applyPatches, type SourcePatch } from '../../../src/build/bundle.ts';
import { projectRoot } from '../../../src/build/installation.ts';

/** Returns the exports. */
type Evaluate = (require: (specifier: string) => object, meta: object) => object;

interface Module {
  readonly evaluate: Evaluate;
  readonly exports: object;
  /** The files that it imports. */
  readonly imports: readonly string[];
}

const requirePackage = createRequire(import.meta.url);

const nameOf = (node: AnyNode): string => (node as Identifier).name;

/** An import becomes a constant. That is enough, because the sources have no cycles and never assign an export again. */
function importOf({ specifiers }: ImportDeclaration, module: string): string {
  const constants = specifiers.map((one) => {
    if (one.type === 'ImportNamespaceSpecifier') return `const ${one.local.name} = ${module};`;
    const value = one.type === 'ImportSpecifier' ? `${module}.${nameOf(one.imported)}` : module;
    return `const ${one.local.name} = ${value};`;
  });
  return `${module};${constants.join('')}`;
}

/** The properties that a statement adds to the exports. */
function exportsOf(node: AnyNode, module: string | undefined): string[] {
  if (node.type === 'ExportAllDeclaration') {
    return [node.exported ? `${nameOf(node.exported)}: ${module}` : `...${module}`];
  }
  if (node.type !== 'ExportNamedDeclaration') return [];
  const { declaration, specifiers } = node;
  if (declaration?.type === 'VariableDeclaration') {
    return declaration.declarations.flatMap(({ id }) =>
      id.type === 'ObjectPattern'
        ? id.properties.map((one) => nameOf((one as Property).value))
        : nameOf(id),
    );
  }
  if (declaration) return [declaration.id.name];
  const owner = module === undefined ? '' : `${module}.`;
  return specifiers.map(({ local, exported }) => `${nameOf(exported)}: ${owner}${nameOf(local)}`);
}

/** Turns a module into a function. Its lines keep their numbers. */
function compile(path: string, patches: readonly SourcePatch[]): Evaluate {
  const source = stripTypeScriptTypes(applyPatches(readFileSync(path, 'utf8'), patches));
  const exports: string[] = [];
  let [code, done] = ["'use strict';", 0];
  for (const node of parse(source, { ecmaVersion: 'latest', sourceType: 'module' }).body) {
    if (!/^(Im|Ex)port/.test(node.type)) continue;
    const module = 'source' in node && node.source ? `$$require(${node.source.raw})` : undefined;
    const end = ('declaration' in node && node.declaration?.start) || node.end;
    code += source.slice(done, node.start);
    if (node.type === 'ImportDeclaration') code += importOf(node, `${module}`);
    code += source.slice(node.start, end).replace(/[^\n]/g, '');
    exports.push(...exportsOf(node, module));
    done = end;
  }
  code += `${source.slice(done)}\nreturn { ${exports} };`;
  const body = code.replaceAll('import.meta', '$$$$meta');
  return compileFunction(body, ['$$require', '$$meta'], { filename: path }) as Evaluate;
}

/** The modules of the present code, by their paths. */
const present = new Map<string, Module>();

function evaluated(path: string, evaluate: Evaluate, load: (path: string) => Module): Module {
  const imports = new Set<string>();
  const require = (specifier: string): object => {
    if (!specifier.startsWith('.')) return requirePackage(specifier) as object;
    const file = join(dirname(path), specifier);
    imports.add(file);
    return load(file).exports;
  };
  const exports = evaluate(require, { url: pathToFileURL(path).href, dirname: dirname(path) });
  return { evaluate, exports, imports: [...imports] };
}

const loadPresent = (path: string): Module =>
  present.getOrInsertComputed(path, () => evaluated(path, compile(path, []), loadPresent));

/** Returns the exports of `entries`, which are files below the project's root, as one object. */
export function importWith<Exports>(
  patches: readonly SourcePatch[],
  ...entries: string[]
): Exports {
  const modules = new Map<string, Module>();
  const load = (path: string): Module => modules.getOrInsertComputed(path, make);
  const make = (path: string): Module => {
    const own = patches.filter(({ file }) => join(projectRoot, file) === path);
    if (own.length > 0) return evaluated(path, compile(path, own), load);
    const known = loadPresent(path);
    const isSame = known.imports.every((file) => load(file) === present.get(file));
    return isSame ? known : evaluated(path, known.evaluate, load);
  };
  const exports = entries.map((entry) => load(join(projectRoot, entry)).exports);
  const unused = patches.find(({ file }) => !modules.has(join(projectRoot, file)));
  if (unused !== undefined) {
    throw new Error(`${entries[0]} does not load ${unused.file}. Correct the name of the file.`);
  }
  return Object.assign({}, ...exports);
}
