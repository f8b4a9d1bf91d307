/**
 * `node --import` this file, and Node.js runs the project's TypeScript. Node.js only removes the types. Vite would read each
 * imported name through a getter, and tsx names each closure at run time. Both slow down simulations and checkers.
 */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

const root = new URL('../../../', import.meta.url);
const manifest = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));

/** Examples import the package by its name, as its users do. They get the sources. */
function exportedSource(specifier) {
  if (specifier.split('/')[0] !== manifest.name) return undefined;
  const types = manifest.exports[specifier.replace(manifest.name, '.')]?.types;
  return types && new URL(types.replace('dist/types/', '').replace('.d.ts', '.ts'), root);
}

function resolve(specifier, context, next) {
  const isSource = /^\.\.?\/.*\.ts$/.test(specifier) && context.parentURL?.startsWith(root.href);
  const url = isSource ? new URL(specifier, context.parentURL) : exportedSource(specifier);
  return url === undefined ? next(specifier, context) : { url: url.href, shortCircuit: true };
}

registerHooks({ resolve });
