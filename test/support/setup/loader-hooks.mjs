/**
 * Module hooks that remove the types and change nothing else, so every statement stays in its line. Vite reads each
 * imported name through a getter, and tsx names each closure at run time. Both slow down simulations and checkers.
 */
import { createRequire } from 'node:module';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const root = new URL('../../../', import.meta.url);
const manifest = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));

let bundles = null;

export function initialize(folder) {
  bundles = folder;
}

function findBundle(url) {
  if (bundles === null || !url.startsWith(root.href)) return undefined;
  const bundle = new URL(url.slice(root.href.length).replace(/\.ts$/, '.mjs'), bundles);
  return existsSync(bundle) ? bundle.href : undefined;
}

/** Examples import the package by its name, as its users do. They get the sources. */
function exportedSource(specifier) {
  if (specifier.split('/')[0] !== manifest.name) return undefined;
  const types = manifest.exports[specifier.replace(manifest.name, '.')]?.types;
  return types && new URL(types.replace('dist/types/', '').replace('.d.ts', '.ts'), root);
}

export function resolve(specifier, context, next) {
  const isSource = /^\.\.?\/.*\.ts$/.test(specifier) && context.parentURL?.startsWith(root.href);
  const url = isSource ? new URL(specifier, context.parentURL) : exportedSource(specifier);
  return url === undefined ? next(specifier, context) : { url: url.href, shortCircuit: true };
}

export async function load(url, context, next) {
  if (!/^file:.*\.ts(\?|$)/.test(url)) return next(url, context);
  const bundle = findBundle(url);
  if (bundle !== undefined) {
    return { format: 'module', source: `export * from ${JSON.stringify(bundle)}`, shortCircuit: true };
  }
  return { format: 'module', source: await compile(fileURLToPath(url)), shortCircuit: true };
}

async function compile(filePath) {
  const text = readFileSync(filePath, 'utf8');
  // Node.js 20 has no `using`, and sucrase does not translate it.
  if (/^\s*(await )?using \w+ =/m.test(text)) {
    const options = { loader: 'ts', target: 'node20', sourcemap: 'inline', sourcefile: filePath };
    return (await require('esbuild').transform(text, options)).code;
  }
  return require('sucrase').transform(text, {
    transforms: ['typescript'],
    disableESTransforms: true,
    keepUnusedImports: true,
    filePath,
  }).code;
}
