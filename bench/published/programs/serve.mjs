/** The nodes' half of the glue: it loads the version under test, and offers a program's functions over HTTP. */
import { createServer } from 'node:http';
import { createRequire } from 'node:module';

export { setTimeout as sleep } from 'node:timers/promises';

/** `alias` is the name of the version under test in package.json, and `url` leads to the service. */
export const { PUBLISHED_LIBRARY: alias, SERVICE_URL: url, NODE_ID: nodeId } = process.env;

/** Whether the version under test belongs to this package. */
export const isLibrary = (name) => alias.startsWith(`${name}-`);

/** Loads a package from the place where main.ts installs them. */
export const load = createRequire(
  new URL('../../../node_modules/.cache/published/', import.meta.url),
);

/** The default export of the version under test, whether it is CommonJS or an ES module. */
export const loadDefault = () => load(alias).default ?? load(alias);

/** The entry of a table for the package of the version under test. */
export const ofLibrary = (table) => Object.entries(table).find(([name]) => isLibrary(name))?.[1];

export const log = (error) => console.log(`error: ${error?.message}`);

/** An operation throws this if it certainly did not happen. */
export class Refusal extends Error {}

export function serve(operations) {
  async function answer(request, response) {
    const [, f, value] = request.url.split('/');
    try {
      response.end(JSON.stringify(await operations[f](JSON.parse(decodeURIComponent(value)))));
    } catch (error) {
      response.writeHead(error instanceof Refusal ? 409 : 500).end(String(error?.message));
    }
  }
  const server = createServer((request, response) => void answer(request, response));
  server.listen(Number(process.env.NODE_PORT), process.env.NODE_HOST);
}
