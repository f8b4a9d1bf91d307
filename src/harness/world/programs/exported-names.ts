/** The names that an ES module can import from a CommonJS file. Node.js finds them in the text, so it misses those that are computed. */
import Module, { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

interface Loaded {
  readonly exports: { readonly all: object };
  _compile(source: string, file: string, format: 'module'): void;
}

let asked = 0;

/** Asks Node's own loader. The file does not run, because the cache of `require` says that it has run already. */
export function exportedNames(file: string): readonly string[] {
  const { cache } = createRequire(file);
  const before = cache[file];
  cache[file] = Object.assign(new Module(file), { filename: file, loaded: true });
  try {
    // A query keeps the answer apart from a real import of the file.
    const url = `${pathToFileURL(file)}?names=${++asked}`;
    const asking = new Module('') as unknown as Loaded;
    asking._compile(
      `export * as all from ${JSON.stringify(url)};`,
      `${file}.${asked}.mjs`,
      'module',
    );
    return Object.keys(asking.exports.all);
  } finally {
    if (before === undefined) delete cache[file];
    else cache[file] = before;
  }
}
