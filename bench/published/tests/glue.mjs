/** The tests' half of the glue: nodes that run a file of `programs`, and operations that call its functions over HTTP. */
import { fileURLToPath } from 'node:url';
import { defineSystem, Refused } from 'umpire/harness';

const { PUBLISHED_LIBRARY } = process.env;
if (!PUBLISHED_LIBRARY) {
  throw new Error('Set PUBLISHED_LIBRARY to an alias of bench/published/package.json.');
}

/** Whether the version under test belongs to this package. */
export const isLibrary = (name) => PUBLISHED_LIBRARY.startsWith(`${name}-`);

/** The entry of a table for the package of the version under test. */
export const ofLibrary = (table) => Object.entries(table).find(([name]) => isLibrary(name))?.[1];

/** The command that runs a file of `programs`. */
export const commandOf = (name) => [
  process.execPath,
  fileURLToPath(new URL(`../programs/${name}.mjs`, import.meta.url)),
];

/** Nodes that run the program `name`, beside the service `db` if there is one. `more` adds members to the system. */
export const systemOf = (name, db, more) =>
  defineSystem({
    name,
    ports: { http: 7000 },
    uses: db ? { db } : {},
    program: ({ id, host, ports }, _all, used) => ({
      command: commandOf(name),
      environment: {
        PUBLISHED_LIBRARY,
        SERVICE_URL: db ? used.db.url : '',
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
