/** Publishes a message to the node's own channel in Redis, and answers when its subscriber has heard it. */
import { EventEmitter, once } from 'node:events';
import { alias, load, log, nodeId, serve, url } from './serve.mjs';

const { createClient } = load(alias);
const publisher = createClient({ url }).on('error', log);
const subscriber = createClient({ url }).on('error', log);
await Promise.all([publisher.connect(), subscriber.connect()]);
const heard = new EventEmitter();
await subscriber.subscribe(`node${nodeId}`, (message) => heard.emit(message));

serve({
  async hear(id) {
    // A message may be lost, so the wait for it has an end.
    const arrival = once(heard, `${id}`, { signal: AbortSignal.timeout(2000) });
    await Promise.all([arrival, publisher.publish(`node${nodeId}`, `${id}`)]);
  },
});
