/**
 * The page's script and style. The package and the kept bundles of a clone have them as files. From sources they are bundled once
 * per process.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleFolder } from '../build/installation.ts';
import { ASSET_FILES, bundlePage, type PageAssets } from '../build/page-bundle.ts';

let cached: PageAssets | undefined;

export function pageAssets(): PageAssets {
  cached ??= bundleFolder === undefined ? bundlePage() : readAssets(bundleFolder);
  return cached;
}

function readAssets(folder: string): PageAssets {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  return { script: read(ASSET_FILES.script), style: read(ASSET_FILES.style) };
}
