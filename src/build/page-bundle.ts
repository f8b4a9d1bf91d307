/** Bundles the script and the style of a report. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type * as Esbuild from 'esbuild';
import { projectRoot } from './installation.ts';

export interface PageAssets {
  readonly script: string;
  readonly style: string;
}

/** Their files, below the folder of the bundles. */
export const ASSET_FILES: PageAssets = { script: 'report/page.js', style: 'report/page.css' };

const PAGE_SCRIPT = 'src/report/browser/app.ts';

/** `inputs` are the files in the script, as paths from the project's root. */
export function bundlePage(): PageAssets & { readonly inputs: readonly string[] } {
  const { buildSync, transformSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const script = join(projectRoot, PAGE_SCRIPT);
  const built = buildSync({
    absWorkingDir: projectRoot,
    entryPoints: [script],
    bundle: true,
    write: false,
    metafile: true,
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
  const inputs = Object.keys(built.metafile.inputs);
  return { script: built.outputFiles[0]?.text ?? '', style: style.code, inputs };
}

/** Writes both files below `folder`, and returns the inputs of the script. */
export function writePageAssets(folder: string): readonly string[] {
  const { script, style, inputs } = bundlePage();
  mkdirSync(dirname(join(folder, ASSET_FILES.script)), { recursive: true });
  writeFileSync(join(folder, ASSET_FILES.script), script);
  writeFileSync(join(folder, ASSET_FILES.style), style);
  return inputs;
}
