// The processes of an application on queue.mjs. The argument says which one this is.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { ask } from './client.mjs';

const { HOST, PORT, QUEUE_URL, BUG } = process.env;
const { hostname: host, port } = new URL(QUEUE_URL);
const queue = (line) => ask({ host, port }, line);

async function doJobs() {
  for (const id of await queue('LIST waiting')) {
    if (BUG === 'drops-first') await queue(`DROP ${id}`);
    await sleep(100);
    await queue(`DONE ${id}`);
    await queue(`DROP ${id}`);
  }
}

function crash() {
  throw new Error('the worker is broken');
}

const processes = {
  web() {
    createServer((request, response) => {
      queue(`PUT ${request.url.slice(1)}`).then(
        () => response.end(),
        () => response.writeHead(BUG === 'hides-errors' ? 200 : 503).end(),
      );
    }).listen(Number(PORT), HOST);
  },
  async worker() {
    if (BUG === 'crashes') setTimeout(crash, 1000);
    for (;;) {
      await doJobs().catch(() => {});
      await sleep(20);
    }
  },
  script: () => doJobs().catch(() => {}),
};
await processes[process.argv[2]]();
