// Node 2 leads while node 1 is silent. Node 1 learns the newest value only a moment after its pause.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [id, other] = process.argv.slice(2);
let [leads, value] = [id === '1', 'null'];
createServer(({ url }, response) => {
  if (url === '/state') return response.end(JSON.stringify({ leads, value }));
  if (!leads) return response.writeHead(421).end();
  if (url !== '/') value = url.slice(1);
  response.end(value);
}).listen(7000);

for (;;) {
  await sleep(300);
  const seen = await fetch(`http://${other}/state`, { signal: AbortSignal.timeout(500) }).then((reply) => reply.json(), () => undefined);
  if (id === '2') leads ||= seen === undefined;
  else leads &&= seen?.leads !== true;
}
