/** Hashes the sources behind a claim, so that saved findings of older models are noticed. */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import type { chapters } from '../../../../spec/claims/index.ts';
import type { models } from '../../../../spec/models/index.ts';
import { projectRoot } from '../../../build/installation.ts';

/** Hash of everything that the findings of a claim depend on, given the models that it asks. */
export type HashSources = (claim: string, models: readonly string[]) => string;

/**
 * Works in a clone only. Comments, formatting and local names do not change a hash. Each file is hashed with all
 * that it imports, but a chapter without the list of all models: otherwise any model would change every claim.
 */
export async function hashClaimSources(): Promise<HashSources> {
  const { build } = await import('esbuild');
  const files = ['spec/claims/ledger', 'spec/models'].flatMap(sourcesBelow);
  const { outputFiles } = await build({
    absWorkingDir: projectRoot,
    entryPoints: files,
    outdir: 'hashed',
    outbase: '.',
    bundle: true,
    minify: true,
    format: 'esm',
    external: ['*/models/index.ts'],
    write: false,
    logLevel: 'silent',
  });
  const hashes = new Map(
    outputFiles.map(({ path, contents }) => {
      const file = relative(join(projectRoot, 'hashed'), path)
        .replaceAll(sep, '/')
        .replace(/\.js$/, '.ts');
      return [file, createHash('sha256').update(contents).digest('hex')] as const;
    }),
  );
  const { chapters, models, modules } = await load(files);
  const fileOf = new Map<unknown, string | undefined>(
    modules.flatMap((module, index) => Object.values(module).map((one) => [one, files[index]])),
  );
  return (claim, asked) => {
    const chapter = chapters.find(({ claims }) => claims.some(({ id }) => id === claim));
    const parts = [chapter, ...[...asked].sort().map((name) => models.get(name))];
    const hash = createHash('sha256');
    for (const part of parts) hash.update(`${hashes.get(fileOf.get(part) ?? '')}\n`);
    return hash.digest('hex').slice(0, 16);
  };
}

function sourcesBelow(directory: string): string[] {
  return readdirSync(join(projectRoot, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `${directory}/${name.replaceAll('\\', '/')}`);
}

interface Loaded {
  readonly chapters: typeof chapters;
  readonly models: typeof models;
  /** The exports of each file. */
  readonly modules: readonly object[];
}

/** Loads the sources as one module, because the bundle of a clone has other copies of them and cannot import TypeScript. */
async function load(files: readonly string[]): Promise<Loaded> {
  const contents = [
    "export { chapters } from './spec/claims/index.ts';",
    "export { models } from './spec/models/index.ts';",
    ...files.map((file, index) => `import * as m${index} from './${file}';`),
    `export const modules = [${files.map((_, index) => `m${index}`)}];`,
  ].join('\n');
  const { outputFiles } = await (await import('esbuild')).build({
    stdin: { contents, resolveDir: projectRoot },
    ...{ bundle: true, format: 'esm', write: false, logLevel: 'silent' },
  });
  return await import(`data:text/javascript,${encodeURIComponent(outputFiles?.[0]?.text ?? '')}`);
}
