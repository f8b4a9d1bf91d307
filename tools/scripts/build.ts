/**
 * `npm run build`: `dist`, all of the package that runs. It has no dependencies and no sources beside it.
 *
 *   dist/*.js           the exports and the command line; what they share lies in chunks
 *   dist/types/         declarations of the exports
 *   dist/server/main.js and other programs that workers, processes and containers run: one file each
 *   dist/patches.json   the bugs of the zoo, as changes of those programs
 *   dist/seed.txt       the seed of the first short job, which is a hash of the sources
 *   dist/compiler/      TypeScript's compiler, for projects that have none
 *   dist/libraries/     the libraries that a simulated run loads anew
 *   dist/report/        script and style of the report page
 *   dist/licenses.txt   licenses of the packages that were bundled; the image takes its copy from dist/server
 *   dist/sbom.cdx.json  the same packages with their versions, as a software bill of materials
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type BuildOptions, build, type OutputFile, transform } from 'esbuild';
import manifest from '../../package.json' with { type: 'json' };
import {
  BUILT_PATCHES,
  type BuiltPatch,
  builtProgram,
  bundleServer,
  withConstants,
} from '../../src/build/bundle.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { exportedModules, moduleSources } from '../../src/build/modules.ts';
import { NODE_NEEDED } from '../../src/build/node-version.ts';
import { writePageAssets } from '../../src/build/page-bundle.ts';
import { builtLibrary, SEPARATE_LIBRARIES } from '../../src/build/separate-libraries.ts';
import { BUILT_COMPILER } from '../../src/build/typescript-project.ts';
import { BUILT_SEED, sourcesSeed } from '../../src/build/umpire-version.ts';
import { aimedEntries, patchesOf } from '../../src/systems/zookeeper/zoo.ts';
import { builtPatch } from './built-patch.ts';
import { bundledLibraries, licensesOf, sbomOf } from './bundled-libraries.ts';
import { keepReachable } from './reachable-types.ts';

/** It is built into dist/server, which is the context of docker/server/Dockerfile. */
const IMAGE_CLIENT = 'src/cli/zk-cli.ts';

const COMPILER = join(projectRoot, 'node_modules/typescript/lib/typescript.js');

const PATCHES = patchesOf(aimedEntries());

const programs = [
  IMAGE_CLIENT,
  'src/server/main.ts',
  'src/server/container/main.ts',
  'src/registry/main.ts',
  'src/main-job/testbeds/engine.ts',
  'src/playground/match.ts',
  'src/cli/commands/spec/spec-worker.ts',
  'src/harness/world/container/agent.ts',
  'src/harness/world/container/watchdog-main.ts',
];

const modules = moduleSources();

const forNode = {
  absWorkingDir: projectRoot,
  outdir: 'dist',
  bundle: true,
  splitting: true,
  chunkNames: 'chunk-[hash]',
  platform: 'node',
  target: 'node26',
  format: 'esm',
  // A relative pattern would also match the imports of `src/server/tools`.
  external: [...Object.keys(manifest.peerDependencies), 'esbuild', join(projectRoot, 'tools/*')],
  write: false,
  logLevel: 'warning',
} satisfies BuildOptions;

async function buildExports(inputs: string[]): Promise<void> {
  const { outputFiles, metafile } = await build({
    ...forNode,
    entryPoints: modules,
    metafile: true,
  });
  inputs.push(...Object.keys(metafile.inputs));
  for (const { path, text } of outputFiles.map(withRequire)) write(path, await withConstants(text));
}

/**
 * CommonJS packages inside ES modules ask esbuild's helpers for a `require`. The checkers and models share the
 * helpers, but load no such package, so that they also run in a browser.
 */
const requireForCommonJs = `const require =
  globalThis.process?.getBuiltinModule?.('node:module').createRequire(import.meta.url) ??
  (() => {
    throw new Error('this part of umpire needs Node.js ${NODE_NEEDED} or newer');
  });
`;

function withRequire({ path, text }: OutputFile): { path: string; text: string } {
  const hasHelpers = text.includes('typeof require !== "undefined"');
  return { path, text: hasHelpers ? requireForCommonJs + text : text };
}

/** They load these packages only for options that Umpire does not use. */
const OPTIONAL_PACKAGES = [
  'socks',
  'snappy',
  'kerberos',
  'gcp-metadata',
  '@aws-sdk/*',
  '@mongodb-js/zstd',
];

async function buildLibraries(inputs: string[]): Promise<void> {
  for (const name of SEPARATE_LIBRARIES) {
    const { metafile } = await build({
      absWorkingDir: projectRoot,
      entryPoints: [name],
      outfile: builtLibrary(name),
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'cjs',
      external: OPTIONAL_PACKAGES,
      // Names stay as they are, because the drivers name their errors after their classes.
      minifyWhitespace: true,
      minifySyntax: true,
      metafile: true,
      logLevel: 'warning',
    });
    inputs.push(...Object.keys(metafile.inputs));
  }
}

/** The compiler looks for the declarations of the language beside itself. */
async function buildCompiler(): Promise<void> {
  const { code } = await transform(readFileSync(COMPILER, 'utf8'), { minify: true });
  write(BUILT_COMPILER, code);
  const library = 'lib.es5.d.ts';
  write(join(BUILT_COMPILER, '..', library), readFileSync(join(COMPILER, '..', library), 'utf8'));
}

/** `inputs` are the files of all bundles. */
function listLibraries(inputs: readonly string[]): void {
  const paths = inputs.map((input) => resolve(projectRoot, input));
  const libraries = bundledLibraries([...paths, COMPILER]);
  const licenses = licensesOf(libraries);
  for (const file of ['dist/licenses.txt', 'dist/server/licenses.txt']) write(file, licenses);
  write('dist/sbom.cdx.json', sbomOf(libraries));
}

async function buildProgram(entryPoint: string, inputs: string[]): Promise<BuiltPatch[]> {
  const file =
    entryPoint === IMAGE_CLIENT ? 'dist/server/container/zk-cli.js' : builtProgram(entryPoint);
  const outputFile = join(projectRoot, file);
  await bundleServer({ entryPoint, outputFile, hasSourceMap: false, inputs });
  const text = readFileSync(outputFile, 'utf8');
  return PATCHES.flatMap((source) => {
    const built = builtPatch(text, readFileSync(join(projectRoot, source.file), 'utf8'), source);
    return built === undefined ? [] : { source, built: { file, ...built } };
  });
}

async function buildPrograms(inputs: string[]): Promise<void> {
  const patches = await Promise.all(programs.map((program) => buildProgram(program, inputs)));
  const changes = patches.flat().filter(({ built }) => built.find !== built.replacement);
  const missing = PATCHES.find((patch) => !changes.some(({ source }) => source === patch));
  if (missing !== undefined) throw new Error(`no program has this code: ${missing.find}`);
  write(BUILT_PATCHES, JSON.stringify(patches.flat()));
}

/** `npm run verify` checks the types. */
async function buildTypes(): Promise<void> {
  const tsc = ['node_modules/typescript-7/bin/tsc', '-p', 'tsconfig.build.json', '--noCheck'];
  const child = spawn(process.execPath, tsc, { cwd: projectRoot, stdio: 'inherit' });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error('the declarations could not be written');
  keepReachable(
    join(projectRoot, 'dist/types'),
    exportedModules().map(({ source }) => source.replace(/\.ts$/, '.d.ts')),
  );
}

/** `file` may be absolute. */
function write(file: string, text: string): void {
  const path = resolve(projectRoot, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

rmSync(join(projectRoot, 'dist'), { recursive: true, force: true });
process.stdout.write('Building the package\n');
// With its default, the garbage collector of esbuild and tsc takes a large part of their time.
process.env.GOGC ??= '400';
const inputs: string[] = [];
await Promise.all([
  buildTypes(),
  buildExports(inputs),
  buildPrograms(inputs),
  buildLibraries(inputs),
  buildCompiler(),
]);
listLibraries([...inputs, ...writePageAssets(join(projectRoot, 'dist'))]);
write(BUILT_SEED, sourcesSeed());
process.stdout.write(
  'Built the package in dist. Next: npm pack, or node dist/server/main.js zoo.cfg\n',
);
