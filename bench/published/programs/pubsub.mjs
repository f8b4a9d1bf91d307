/** Publishes a message to the node's own channel, and answers when its subscriber has heard it. */
import { EventEmitter, once } from 'node:events';
import { alias, isLibrary, load, log, nodeId, serve, url } from './serve.mjs';

const channel = `node${nodeId}`;
const heard = new EventEmitter();

async function withRedis() {
  const publisher = load(alias).createClient({ url }).on('error', log);
  const subscriber = publisher.duplicate().on('error', log);
  await Promise.all([publisher.connect(), subscriber.connect()]);
  await subscriber.subscribe(channel, (message) => heard.emit(message));
  return (message) => publisher.publish(channel, message);
}

async function withMqtt() {
  // The guarantee also holds for a persistent session, which needs an id that stays the same.
  const session = { clientId: channel, clean: false };
  const client = load(alias).connect(url.replace('http:', 'mqtt:'), session).on('error', log);
  client.on('message', (_topic, message) => heard.emit(`${message}`));
  await new Promise((resolve, reject) => {
    client.subscribe(channel, (error) => (error ? reject(error) : resolve()));
  });
  return (message) => client.publish(channel, message);
}

const publish = await (isLibrary('mqtt') ? withMqtt() : withRedis());

serve({
  async hear(id) {
    // A message may be lost, so the wait for it has an end.
    const arrival = once(heard, `${id}`, { signal: AbortSignal.timeout(2000) });
    await Promise.all([arrival, publish(`${id}`)]);
  },
});
