/** The nodes' half of the glue: it offers a program's functions over HTTP. */
import { createServer } from 'node:http';

export * from './library.mjs';

/** `url` leads to the service. */
export const { SERVICE_URL: url, NODE_ID: nodeId } = process.env;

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
