/**
 * The page's script and style. From sources they are bundled by esbuild, once per process and in memory: a report
 * works right after `npm ci`, with nothing to build first. The built package has them as files.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Esbuild from 'esbuild';
import { isBuilt, projectRoot } from '../build/installation.ts';

export interface PageAssets {
  readonly script: string;
  readonly style: string;
}

/** Below the project's root. */
export const builtAssets = {
  script: 'dist/report/page.js',
  style: 'dist/report/page.css',
} as const;

export const PAGE_SCRIPT = 'src/report/browser/app.ts';

let cached: PageAssets | undefined;

export function pageAssets(): PageAssets {
  cached ??= isBuilt ? readBuilt() : bundle();
  return cached;
}

function readBuilt(): PageAssets {
  const read = (file: string): string => readFileSync(join(projectRoot, file), 'utf8');
  return { script: read(builtAssets.script), style: read(builtAssets.style) };
}

function bundle(): PageAssets {
  const { buildSync, transformSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const script = join(projectRoot, PAGE_SCRIPT);
  const built = buildSync({
    entryPoints: [script],
    bundle: true,
    write: false,
    minify: true,
    format: 'iife',
    target: 'es2022',
    charset: 'utf8',
    logLevel: 'silent',
    tsconfigRaw: { compilerOptions: { target: 'es2022', verbatimModuleSyntax: true } },
  });
  const style = transformSync(readFileSync(join(script, '../style.css'), 'utf8'), {
    loader: 'css',
    minify: true,
    charset: 'utf8',
  });
  return { script: built.outputFiles[0]?.text ?? '', style: style.code };
}
