/** Sends a list of texts to a server that echoes them, and answers with what came back. */
import { isLibrary, loadDefault, log, serve, url } from './serve.mjs';

function withIoredis() {
  const Redis = loadDefault();
  const redis = new Redis(url).on('error', log);
  return async (texts) => {
    if (texts.length === 1) return [await redis.echo(texts[0])];
    const results = await redis.pipeline(texts.map((text) => ['echo', text])).exec();
    for (const [error] of results) if (error) throw error;
    return results.map(([, reply]) => reply);
  };
}

function withNodeFetch() {
  const fetch = loadDefault();
  return async (texts) => (await fetch(url, { method: 'POST', body: JSON.stringify(texts) })).json();
}

serve({ echo: isLibrary('node-fetch') ? withNodeFetch() : withIoredis() });
