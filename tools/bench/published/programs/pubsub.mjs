/** Publishes a message to the node's own channel, and answers when its subscriber has heard it. */
import { EventEmitter, once } from 'node:events';
import { alias, load, loadDefault, log, ofLibrary } from './library.mjs';

let url;
let channel;
let publish;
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

async function withNats() {
  const { connect, StringCodec } = load(alias);
  const { encode, decode } = StringCodec();
  // By default the client rightly gives up after ten attempts.
  const client = await connect({ servers: new URL(url).host, maxReconnectAttempts: -1 });
  client.closed().then(log);
  client.subscribe(channel, {
    callback: (error, message) => (error ? log(error) : heard.emit(decode(message.data))),
  });
  return (message) => client.publish(channel, encode(message));
}

async function withPgListen() {
  let current;
  function open() {
    const subscriber = loadDefault()({ connectionString: url });
    current = subscriber;
    // The README calls every error fatal and exits. A new subscriber stands for the restart.
    function replace(error) {
      log(error);
      if (current !== subscriber) return;
      current = undefined;
      subscriber.close().catch(log);
      setTimeout(() => void open(), 1000);
    }
    subscriber.events.on('error', replace);
    subscriber.notifications.on(channel, (message) => heard.emit(message));
    return subscriber
      .connect()
      .then(() => subscriber.listenTo(channel))
      .catch(replace);
  }
  await open();
  return async (message) => current?.notify(channel, message);
}

const clients = { mqtt: withMqtt, nats: withNats, 'pg-listen': withPgListen };

export async function start({ id, db }) {
  [url, channel] = [db.url, `node${id}`];
  publish = await (ofLibrary(clients) ?? withRedis)();
}

export async function hear(id) {
  // A message may be lost, so the wait for it has an end.
  const arrival = once(heard, `${id}`, { signal: AbortSignal.timeout(2000) });
  await Promise.all([arrival, publish(`${id}`)]);
}
