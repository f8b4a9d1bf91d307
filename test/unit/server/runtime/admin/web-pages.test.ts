import { once } from 'node:events';
import { request } from 'node:http';
import { hostname } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { whyFromWebPage } from '../../../../../src/server/runtime/net/web-pages.ts';
import { runTestServer, testAdmin } from '../../../../support/real-servers/running-server.ts';

test('the admin server answers probes, and no web page', async () => {
  const server = await runTestServer({ admin: { ...testAdmin, isOpenToAnyHost: true } });
  await vi.waitFor(() => server.url('/commands'), 30_000);
  const ask = async (command, headers, method = 'GET') => {
    const url = `${server.url('/commands')}/${command}`;
    const [answer] = await once(
      request(url, { method, headers: { authorization: 'ip', ...headers } }).end(),
      'response',
    );
    return answer.resume().statusCode;
  };
  const origin = 'http://page.example';
  for (const page of [
    { host: 'page.example', origin },
    { host: 'page.example:8080' },
    { host: `${hostname()}.page.example` },
    { origin },
    { origin: 'null' },
  ])
    expect([
      await ask('snapshot', page),
      await ask('conf', page),
      await ask('restore', page, 'POST'),
    ]).toEqual([403, 403, 403]);
  for (const host of [
    '10.1.2.3:8080',
    '[::1]:8080',
    'LOCALHOST',
    hostname(),
    'zk-0.zk.default.svc.cluster.local.:80',
  ])
    expect(await ask('ruok', { host }), host).toBe(200);
  vi.stubEnv('UMPIRE_ALLOWED_HOSTS', 'a.example, zk.example');
  onTestFinished(() => void vi.unstubAllEnvs());
  // The admin server listens before the server has read its disk, and answers 503 until then.
  await expect.poll(() => ask('snapshot', { host: 'zk.example' })).toBe(200);
  await server.close();
});

test('on another host, only a browser needs a known name', () => {
  const socket = { remoteAddress: '10.0.0.1', localAddress: '10.0.0.2' };
  const from = (agent) => ({ socket, headers: { host: 'zk.example', 'user-agent': agent } });
  expect(whyFromWebPage(from('Prometheus/3.0'))).toBeUndefined();
  expect(whyFromWebPage(from('Mozilla/5.0'))).toContain('UMPIRE_ALLOWED_HOSTS');
  expect(whyFromWebPage(from('Mozilla/5.0'), () => ['zk.example'])).toBeUndefined();
});
