/** The modules that share their classes: the exports, the command line, helper programs, and the programs that load a user's files. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import { REQUIRE } from './bundle.ts';
import { projectRoot } from './installation.ts';
import { keptBundle } from './kept-bundles.ts';
import { writePageAssets } from './page-bundle.ts';

interface Manifest {
  readonly name: string;
  readonly peerDependencies: object;
  readonly exports: Readonly<
    Record<string, string | { readonly types: string; readonly default: string }>
  >;
}

export interface ExportedModule {
  /** As users import it, such as `umpire/client`. */
  readonly specifier: string;
  /** The name of its bundle, without `.js`. */
  readonly name: string;
  /** Below the project's root. */
  readonly source: string;
}

const readManifest = (): Manifest =>
  JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')) as Manifest;

export function exportedModules(): ExportedModule[] {
  const manifest = readManifest();
  return Object.entries(manifest.exports).flatMap(([path, target]) => {
    if (typeof target === 'string') return [];
    return {
      specifier: path.replace('.', manifest.name),
      name: basename(target.default, '.js'),
      source: target.types.replace('./dist/types/', '').replace('.d.ts', '.ts'),
    };
  });
}

/** From the name of each bundle to its source. */
export const moduleSources = (): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(exportedModules().map(({ name, source }) => [name, source])),
  umpire: 'src/cli/main.ts',
  'disk-main': 'src/harness/world/fuse/disk-main.ts',
  'file-worker': 'src/jobs/test-file/file-worker.ts',
  'interceptor-main': 'src/harness/world/namespace/interceptor-main.ts',
  'listeners-main': 'src/harness/world/isolation/listeners-main.ts',
  'module-main': 'src/harness/world/module/module-main.ts',
  'node-worker': 'src/systems/maelstrom/node-worker.ts',
  'own-code-main': 'src/jobs/test-file/own-code-main.ts',
  'spec-file-worker': 'src/cli/commands/spec/spec-file-worker.ts',
  'typescript-hooks': 'src/jobs/test-file/typescript-hooks.ts',
});

/** In the bundle of a clone, a module finds the project's files from the address of its source. */
const keepAddresses: Plugin = {
  name: 'keep-addresses',
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const address = JSON.stringify(pathToFileURL(path).href);
      const contents = readFileSync(path, 'utf8').replace(/(?<!['"].*)import\.meta\.url/g, address);
      return { contents, loader: 'ts' };
    });
  },
};

export const cloneBuildOptions = (outdir: string): BuildOptions => ({
  ...{ absWorkingDir: projectRoot, entryPoints: moduleSources(), outdir },
  ...{ bundle: true, splitting: true, platform: 'node', target: 'node26', format: 'esm' },
  external: [...Object.keys(readManifest().peerDependencies), 'esbuild', 'typescript'],
  banner: { js: REQUIRE },
  plugins: [keepAddresses],
  logLevel: 'silent',
});

/** Returns the folder in which a clone has these modules as the package has them in `dist`, unless it cannot keep them. */
export function keptModules(): Promise<string | undefined> {
  return keptBundle('modules', async (folder) => {
    const { build } = await import('esbuild');
    // An error of esbuild does not show whether the disk or a source has caused it.
    const built = await build({ ...cloneBuildOptions(folder), write: false, metafile: true });
    mkdirSync(folder);
    for (const { path, contents } of built.outputFiles) writeFileSync(path, contents);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    return [...Object.keys(built.metafile.inputs), ...writePageAssets(folder)];
  });
}
