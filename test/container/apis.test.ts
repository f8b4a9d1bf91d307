/** Nodes in containers reach an api() by its host name, trust its certificate, and get its webhooks. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { baseImage, engineMissing } from '../support/container/sandbox.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

beforeEach(({ skip }) => skip(engineMissing !== undefined, engineMissing));

/** A request sends a mail. The webhook of that mail sends a receipt. The variable shows that the container's own settings stay. */
const PROGRAM = `http.createServer(async ({ url }, reply) => {
  const sent = await fetch('https://api.mail.example' + url, { method: 'POST' }).catch(() => ({ status: 502 }));
  reply.writeHead(process.env.PYTHONPATH.endsWith(':/app') ? sent.status : 500).end();
}).listen(8000)`;

const testFile = (nodes) => `import { defineSystem, defineWorkload } from 'umpire/harness';
import { api } from 'umpire/services';
const routes = { 'POST /mails/:n': ({ params, sendWebhook }) => sendWebhook({}, '/receipts/' + params.n), 'POST /receipts/:n': () => 'ok' };
const system = defineSystem({ ...${JSON.stringify(nodes)}, uses: { mail: api('api.mail.example', routes, { webhook: '/' }) } });
const calls = (route) => ({ calls: 'mail', route, value: ({ params }) => params.n });
export const workload = defineWorkload(system, {
  name: 'mails', pauseMs: 100, catchUpMs: 5000,
  requests: { send: { method: 'POST', path: (id) => '/mails/' + id } },
  invariants: { mails: { exactlyOnce: calls('POST /mails/:n') }, receipts: { atLeastOnce: calls('POST /receipts/:n') } },
});`;

test.for(['an image', 'a Compose file'])('%s', async (kind) => {
  const folder = newFolder();
  const command = ['node', '-e', PROGRAM];
  const node = { image: await baseImage(), environment: { PYTHONPATH: '/app' } };
  const services = { web: { ...node, command, expose: [8000] } };
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services }));
  const nodes =
    kind === 'an image'
      ? { ...node, processes: { web: command } }
      : { compose: 'compose.yaml', nodes: ['web'] };
  writeFileSync(join(folder, 'umpire.mjs'), testFile({ ...nodes, ports: { http: 8000 } }));
  const options = '--nodes 1 --concurrency 2 --nemesis none';
  const { output, exitCode } = await runStack(join(folder, 'umpire.mjs'), options);
  expect([exitCode, output]).toEqual([0, expect.stringContaining('PASS')]);
});
