import { expect, onTestFinished, test } from 'vitest';
import { createEnsemble } from '../../../src/api/server.ts';
import { serveControl } from '../../../src/local/control-server.ts';

test('explains each request that it cannot carry out', async () => {
  await using ensemble = await createEnsemble({ servers: 1 });
  const { url, close } = await serveControl(ensemble, 0);
  onTestFinished(close);
  const send = async (path: string, init: RequestInit = {}) => {
    const response = await fetch(url + path, { method: 'POST', ...init });
    return `${response.status} ${await response.text()}`;
  };
  expect(await send('/links')).toMatch(/^200 {"id":1,"connectString":"127/);
  expect(await send('/links/1/delay')).toMatch(/^400 .*ms must be/);
  expect(await send('/links/1/delay', { body: 'ms=1' })).toMatch(/^400 .*JSON object/);
  expect(await send('/links/1/delay', { body: ' '.repeat(70_000) })).toMatch(/^413/);
  expect(await send('/links/1/lose-reply', { body: '{"op":"put"}' })).toMatch(/^400 .*op must be/);
  expect(await send('/links/1/expire-session')).toMatch(/^409 .*no session/);
  expect(await send('/links/1/break')).toMatch(/^404 .*POST \/links\/ID\/cut/);
  expect(await send('/servers/2/kill')).toMatch(/^404 .*no server 2/);
  expect(await send('/servers/1/kill', { headers: { origin: 'null' } })).toMatch(/^403/);
  expect(await send('/links/1', { method: 'DELETE' })).toMatch(/^200/);
  expect(await send('/links/1/cut')).toMatch(/^404 .*no link 1/);
  await expect(serveControl(ensemble, Number(new URL(url).port))).rejects.toThrow(
    'cannot be opened',
  );
});
