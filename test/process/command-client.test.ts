/** Clients that are programs of their own. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ClientProcess } from '../../src/harness/define/command-client.ts';
import { defineSystem } from '../../src/harness/define/define-system.ts';
import { Refused } from '../../src/harness/define/refused.ts';
import { endingOf } from '../../src/harness/history/outcome.ts';
import { startClientProgram } from '../../src/harness/world/real/client-program.ts';
import { example, newFolder } from '../support/stacks/run.ts';

const system = defineSystem({ compose: 'a.yaml', nodes: ['a'], client: { command: ['a'] } });
const { errorOf } = system.client;

async function open(command: string[], request = {}) {
  const watchdog = { add: vi.fn(), remove: vi.fn() };
  const place = { folder: example('compose'), watchdog, assertions: { path: devNull, end() {} } };
  const site = {
    start: (program, events) => startClientProgram(program, events, place),
    print: vi.fn(),
    problem: vi.fn(),
  };
  const client = await ClientProcess.open({ command }, request, site);
  onTestFinished(() => client.close());
  return { client, site, watchdog };
}

const answering = (script: string) =>
  open(['sh', '-c', `read line; echo '{"type":"ok"}'; read line; ${script}`]);

test('an answer keeps large numbers, and other lines are output', async () => {
  const { client, site } = await answering(
    `echo hello; echo '{"type":"ok","value":9007199254740993}'`,
  );
  expect(`${await client.invoke({ f: 'read' })}`).toBe('9007199254740993');
  expect(site.print).toHaveBeenCalledWith('hello');
});

test.each([
  [`echo '{"type":"fail","error":"full"}'`, { code: 'full', isDefinite: true, isAnswered: true }],
  [`echo '{"type":"info","error":"lost"}'`, { code: 'lost', isDefinite: false }],
  ['echo oops >&2; exit 3', { code: 'the client exited (code 3): oops', isDefinite: false }],
])('%s ends the operation', async (script, error) => {
  const { client } = await answering(script);
  expect(await client.invoke({ f: 'read' }).catch(errorOf)).toEqual(error);
});

test.each([
  '{"type":"OK"}',
  '{"type":"ok","result":1}',
  '{"type":"ok","error":"no"}',
  '{type: ok}',
  '{"type":"ok"}\n{"type":"ok"}',
])('%j is a mistake of the test', async (text) => {
  const { client, site } = await answering(`echo '${text}'`);
  await client.invoke({ f: 'read' }).catch(errorOf);
  await expect.poll(() => site.problem).toHaveBeenCalledOnce();
});

test.each([
  ['ECONNREFUSED', false],
  ['timeout', true],
])('only a code of the network says that no server answered: %s', async (text, isAnswered) => {
  const { client } = await answering(`echo '{"type":"fail","error":"${text}"}'`);
  const error = await client.invoke({ f: 'read' }).catch((thrown) => thrown);
  expect(endingOf({ ok: false, error }, true, errorOf)).toEqual({
    type: 'fail',
    error: text,
    isAnswered,
  });
});

test('a silent client is killed with its children', async () => {
  const { client, watchdog } = await answering('sleep 600 & sleep 600');
  const answer = client.invoke({ f: 'read' });
  client.close();
  await expect(answer).rejects.toThrow('SIGKILL');
  expect(watchdog.remove.mock.calls).toEqual(watchdog.add.mock.calls);
});

test('a missing program is named', async () => {
  await expect(open(['no-such-client'])).rejects.toThrow('no-such-client cannot be started');
});

test.each(['Python', 'Go'])('the sample in %s gives ok, fail and info', async (language) => {
  const server = createServer((request, response) => {
    if (request.url === '/lost') request.socket.destroy();
    else request.pipe(response.writeHead(request.url === '/x' ? 200 : 421));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address();
  const built = join(newFolder(), 'client');
  if (language === 'Go')
    execFileSync('go', ['build', '-o', built, example('compose/client.go')], {
      env: { ...process.env, GOCACHE: newFolder() },
    });
  const node = {
    host: '127.0.0.1',
    ports: { client: port },
    dial: { client: `127.0.0.1:${port}` },
  };
  const { client } = await open(language === 'Go' ? [built] : ['python3', 'client.py'], { node });
  expect(await client.invoke({ f: 'write', key: 'x', value: 7 })).toBe(7);
  await expect(client.invoke({ f: 'read', key: 'other' })).rejects.toThrow(Refused);
  expect(await client.invoke({ f: 'read', key: 'lost' }).catch(errorOf)).toMatchObject({
    isDefinite: false,
  });
});
