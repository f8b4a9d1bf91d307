/**
 * One esbuild bundle of the server, optionally with a bug from the zoo patched into a copy of its sources.
 * Production code has no switches for bugs: the patch changes the source text before compiling.
 */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { isBuilt, projectRoot } from './installation.ts';

/** `find` must occur exactly once in `file`, a path below the project's root with `/`. */
export interface SourcePatch {
  readonly file: string;
  readonly find: string;
  readonly replacement: string;
  /** True if the bundle need not have the file. */
  readonly isOptional?: boolean;
}

export interface BundleOptions {
  readonly patches?: readonly SourcePatch[];
  /** Default: the server's main. A path below the project's root. */
  readonly entryPoint?: string;
  /** Default: a new file in the system's temporary directory. */
  readonly outputFile?: string;
  /** Default: true. The map takes a third of the time. */
  readonly hasSourceMap?: boolean;
  /** Gets the paths of the files that are read, from the project's root. */
  readonly inputs?: string[];
}

/** CommonJS packages inside an ES module need a `require` for Node's own modules. */
export const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module';" +
  'const require = createRequireOfBundle(import.meta.url);';

/**
 * Returns the path of a file that `node` runs without node_modules. From sources it is bundled now. The built
 * package has no sources, but the bundles of `builtPrograms`.
 */
export async function bundleServer(options: BundleOptions = {}): Promise<string> {
  const { patches = [], entryPoint = 'src/server/main.ts', hasSourceMap = true } = options;
  const outputFile =
    options.outputFile ?? join(mkdtempSync(join(tmpdir(), 'umpire-bundle-')), 'main.mjs');
  if (isBuilt) {
    mkdirSync(dirname(outputFile), { recursive: true });
    writeFileSync(outputFile, readBuiltProgram(entryPoint, patches));
    return outputFile;
  }
  const { build } = await import('esbuild');
  const applied = new Set<SourcePatch>();
  const { outputFiles, metafile } = await build({
    absWorkingDir: projectRoot,
    entryPoints: [entryPoint],
    // The text does not depend on its place, so it can be copied.
    outfile: 'main.mjs',
    sourceRoot: `${pathToFileURL(resolve(projectRoot)).href}/`,
    bundle: true,
    platform: 'node',
    target: 'node26',
    sourcemap: hasSourceMap && 'inline',
    sourcesContent: false,
    write: false,
    metafile: true,
    logLevel: 'silent',
    format: 'esm',
    banner: { js: REQUIRE },
    plugins: patches.length === 0 ? [] : [patchPlugin(patches, applied)],
  });
  for (const patch of patches) {
    if (applied.has(patch) || patch.isOptional === true) continue;
    throw new Error(`the patched file ${patch.file} is not in the bundle`);
  }
  mkdirSync(dirname(outputFile), { recursive: true });
  for (const { text } of outputFiles) writeFileSync(outputFile, await withConstants(text));
  options.inputs?.push(...Object.keys(metafile.inputs));
  return outputFile;
}

const DECLARATION = /^var ([\w$]+)( = )?/gm;

/**
 * Declares the constants of all modules with `const` again. esbuild writes `var`, and has no option for that. V8 then reads
 * a constant from memory whenever it is used, so that a write of the server needs 10 % more instructions, and a multi 20 %.
 * The values stay in their columns, for the source map.
 */
export async function withConstants(text: string): Promise<string> {
  const { transform } = await import('esbuild');
  const names = Array.from(text.matchAll(DECLARATION), ([, name]) => name as string);
  const repeated = names.toSorted().filter((name, index, sorted) => name === sorted[index - 1]);
  const variables = new Set(repeated);
  const declared = (): string =>
    text.replace(DECLARATION, (declaration, name: string, value?: string) =>
      value === undefined || variables.has(name) ? declaration : `const ${name}=`,
    );
  // For each constant that the program assigns again, esbuild gives a warning with its name.
  const { warnings } = await transform(declared(), { logLevel: 'silent', logLimit: 0 });
  for (const { id, text: warning } of warnings) {
    if (id === 'assign-to-constant') variables.add(/"(.+)"/.exec(warning)?.[1] ?? '');
  }
  return declared();
}

/** A patch of the sources, and the same change in a program that was built from them. */
export interface BuiltPatch {
  readonly source: SourcePatch;
  readonly built: SourcePatch;
}

/** `src/server/main.ts` is built as `dist/server/main.js`. */
export function builtProgram(entryPoint: string): string {
  return entryPoint.replace(/^src\//, 'dist/').replace(/\.ts$/, '.js');
}

export const BUILT_PATCHES = 'dist/patches.json';

function readBuiltProgram(entryPoint: string, patches: readonly SourcePatch[]): string {
  const file = builtProgram(entryPoint);
  const text = readFileSync(join(projectRoot, file), 'utf8');
  if (patches.length === 0) return text;
  const known = JSON.parse(readFileSync(join(projectRoot, BUILT_PATCHES), 'utf8')) as BuiltPatch[];
  const translated = patches.flatMap((patch) => {
    const found = known.find(
      ({ source, built }) =>
        built.file === file &&
        source.file === patch.file &&
        source.find === patch.find &&
        source.replacement === patch.replacement,
    );
    if (found !== undefined || patch.isOptional === true) return found?.built ?? [];
    throw new Error(`the patched file ${patch.file} is not in the bundle`);
  });
  return applyPatches(text, translated);
}

/** Throws if a text to find is missing or occurs more than once. */
export function applyPatches(source: string, patches: readonly SourcePatch[]): string {
  let patched = source;
  for (const { file, find, replacement } of patches) {
    const first = patched.indexOf(find);
    if (first === -1) throw new Error(`a text to patch is not in ${file}: ${find}`);
    if (patched.indexOf(find, first + 1) !== -1) {
      throw new Error(`a text to patch stands more than once in ${file}: ${find}`);
    }
    patched = patched.slice(0, first) + replacement + patched.slice(first + find.length);
  }
  return patched;
}

export function patchPlugin(patches: readonly SourcePatch[], applied: Set<SourcePatch>): Plugin {
  return {
    name: 'source-patches',
    setup(pluginBuild) {
      pluginBuild.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = relative(projectRoot, path).split(sep).join('/');
        const own = patches.filter((patch) => patch.file === file);
        if (own.length === 0) return undefined;
        const contents = applyPatches(readFileSync(path, 'utf8'), own);
        for (const patch of own) applied.add(patch);
        return { contents, loader: 'ts' };
      });
    },
  };
}
