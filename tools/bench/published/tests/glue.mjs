/** The tests' half of the glue: nodes that run a file of `programs`, and operations that call its functions over HTTP. */
import { fileURLToPath } from 'node:url';
import { defineSystem, Refused } from 'umpire/harness';
import { alias, environment, folder, isLibrary } from '../programs/library.mjs';

export { isLibrary, ofLibrary } from '../programs/library.mjs';

/** Whether the version under test is a Python library. */
export const isPython = isLibrary('conda');

const pathOf = (file) => fileURLToPath(new URL(`../programs/${file}`, import.meta.url));

/** The command that runs a file of `programs`. */
export const commandOf = (name) => [process.execPath, pathOf(`${name}.mjs`)];

/**
 * The same for a Python program. The flags keep out the user's own packages, caches of bytecode and buffers of output. `-E` would also
 * keep out the variables with which a simulation supplies bytecode and preempts threads.
 */
const pythonCommandOf = (name) => [
  fileURLToPath(new URL(`${alias}/bin/python`, folder)),
  '-Bsu',
  pathOf(`${name}.py`),
];

/** Nodes that run the program `name`, beside the service `db` if there is one. `more` adds members to the system. */
export const systemOf = (name, db, more) =>
  defineSystem({
    name,
    ports: { http: 7000 },
    uses: db ? { db } : {},
    program: ({ id, host, ports }, _all, used) => ({
      command: (isPython ? pythonCommandOf : commandOf)(name),
      environment: {
        ...environment,
        PYTHONPATH: '',
        SERVICE_URL: db ? used.db.url : '',
        REDIS_URL: more?.uses?.redis ? used.redis.url : '',
        NODE_ID: `${id}`,
        NODE_HOST: host,
        NODE_PORT: `${ports.http}`,
      },
    }),
    open: (node) => node,
    ...more,
  });

export async function call({ host, ports }, { f, value = null }) {
  const path = `${f}/${encodeURIComponent(JSON.stringify(value))}`;
  const response = await fetch(`http://${host}:${ports.http}/${path}`, { method: 'POST' });
  const text = await response.text();
  if (!response.ok) throw response.status === 409 ? new Refused(text) : new Error(text);
  return text === '' ? undefined : JSON.parse(text);
}

export const remote = (...names) => Object.fromEntries(names.map((name) => [name, call]));
