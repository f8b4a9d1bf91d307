/**
 * Module hooks that remove the types and change nothing else, so every statement stays in its line. Vite reads each
 * imported name through a getter, and tsx names each closure at run time. Both slow down simulations and checkers.
 */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const root = new URL('../../../', import.meta.url);
const manifest = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));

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

export function load(url, context, next) {
  if (!/^file:.*\.ts(\?|$)/.test(url)) return next(url, context);
  return { format: 'module', source: compile(fileURLToPath(url)), shortCircuit: true };
}

const cache = fileURLToPath(new URL('node_modules/.cache/umpire-tests/', root));
const hash = (text) => createHash('sha1').update(text).digest('hex');
/** These two files decide how a source is translated. */
const translator = hash(
  [import.meta.url, new URL('package-lock.json', root)].map((url) => readFileSync(new URL(url))).join(),
);

/** Each process loads the same sources. So the cache has one file for each path, which ends with a hash of its source. */
function compile(filePath) {
  const text = readFileSync(filePath, 'utf8');
  if (!filePath.startsWith(fileURLToPath(root))) return translate(filePath, text);
  const [file, key] = [cache + hash(filePath), hash(translator + text)];
  const kept = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (kept.endsWith(key)) return kept.slice(0, -key.length);
  const code = translate(filePath, text);
  const draft = `${file}.${randomUUID()}`;
  try {
    mkdirSync(cache, { recursive: true });
    writeFileSync(draft, code + key);
    renameSync(draft, file);
  } catch {
    // Some tests run as another user, or with a full disk. They work without the cache.
  }
  return code;
}

function translate(filePath, text) {
  return require('sucrase').transform(text, {
    transforms: ['typescript'],
    disableESTransforms: true,
    keepUnusedImports: true,
    filePath,
  }).code;
}
