// Prints the public members of Node's modules, globals and objects, each with its type. It calls none of them.
const fs = require('node:fs');
const { builtinModules } = require('node:module');

/** The members of these are data. Reading the two storages needs a flag. */
const DATA = /\.(env|cache|versions|config|features|main|mainModule|children|global|globalThis|\w+Storage)$/;
const lines = [];

function keysOf(object) {
  if ([null, Object.prototype, Function.prototype].includes(object)) return [];
  return [...Reflect.ownKeys(object), ...keysOf(Object.getPrototypeOf(object))];
}

function walk(path, object, depth) {
  if (depth === 0 || Object(object) !== object || Array.isArray(object)) return;
  const isClass = typeof object === 'function';
  for (const key of isClass ? Object.keys(object) : keysOf(object)) {
    const isPublic = typeof key === 'string' ? !/^_|^(constructor|withoutStackTrace)$/.test(key) : /ispose|terator|toPrimitive/.test(key.description);
    const name = `${path}.${String(key)}`;
    if (!isPublic || /(local|session)Storage/.test(name) || object[key] === undefined) continue;
    lines.push(`${name} ${typeof object[key]}`);
    if (!DATA.test(name)) walk(name, object[key], depth - 1);
  }
}

void fs.promises.open(__filename).then((handle) => {
  // The simulation refuses the import of `repl`. That of `domain` changes other objects.
  for (const name of new Set([...builtinModules, 'node:test']))
    if (!/^(_|repl|domain|process)/.test(name)) walk(name, require(name), 2);
  const timers = { timeout: setTimeout(() => {}), immediate: setImmediate(() => {}) };
  const { report } = process;
  const objects = { globalThis, process, report, module, handle, dir: fs.opendirSync('.'), channel: new BroadcastChannel('a').unref() };
  for (const [name, object] of Object.entries({ ...objects, ...timers })) walk(name, object, 1);
  for (const [name, object] of Object.entries({ require, performance, crypto })) walk(name, object, 2);
  console.log(lines.join('\n'));
});
