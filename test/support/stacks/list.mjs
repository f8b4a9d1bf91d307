// Keeps a list in a file. With an upstream it passes each request on, and sends it again after a broken connection.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { text } from 'node:stream/consumers';

const [host, port, upstream] = process.argv.slice(2);
const { FIXED, UNFLUSHED, STARTS_ONCE, NEEDS_UPSTREAM } = process.env;
if (STARTS_ONCE && existsSync('data/list')) throw new Error('it starts only once');
appendFileSync('data/list', '');

const ask = (method, path) =>
  new Promise((done, failed) => {
    request(upstream + path, { method }, (reply) => done(text(reply))).on('error', failed).end();
  });

// The first request of a start is not repeated.
if (NEEDS_UPSTREAM) await ask('GET', '/');

async function answer({ method, url }) {
  if (upstream) return await ask(method, url).catch(() => ask(method, url));
  if (method === 'POST') return appendFileSync('data/list', `\n${url.slice(1)};`, { flush: !UNFLUSHED });
  const all = readFileSync('data/list', 'utf8').match(/^\d+(?=;)/gm) ?? [];
  return `[${FIXED ? [...new Set(all)] : all}]`;
}

createServer((asked, response) => {
  answer(asked).then(
    (body) => response.end(body),
    () => response.writeHead(500).end(),
  );
}).listen(Number(port), host);
