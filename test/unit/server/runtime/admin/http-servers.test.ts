import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/api/client.ts';
import {
  testAdmin as admin,
  runTestServer,
} from '../../../../support/real-servers/running-server.ts';

const host = '127.0.0.1';
const metrics = { host, port: 0, hasProcess: true };

describe('over HTTP', () => {
  let server: Awaited<ReturnType<typeof runTestServer>>;
  let client: ZooKeeper;

  beforeAll(async () => {
    server = await runTestServer({ admin, metrics });
    client = await ZooKeeper.connect(server.connectString);
    await client.create('/a', 'x');
    await client.getData('/a');
  });
  afterAll(async () => {
    await client.close();
    await server.close();
  });

  const command = async (name: string): Promise<Record<string, unknown>> =>
    (await (await fetch(`${server.url('/commands')}/${name}`)).json()) as Record<string, unknown>;

  test('the list links to every command, and each answers without an error', async () => {
    const list = await (await fetch(server.url('/commands'))).text();
    const names = [...list.matchAll(/href="\/commands\/(\w+)"/g)].map(([, name = '']) => name);
    expect(names.length).toBeGreaterThan(15);
    expect(names).toEqual(expect.arrayContaining(['restore', 'snapshot']));
    for (const name of names.filter((one) => one !== 'restore' && one !== 'snapshot')) {
      const error = name === 'leader' ? 'server is not initialized' : null;
      expect(await command(name)).toMatchObject({ command: name, error });
    }
  });

  test('a command has short names; an unknown one is an error in the answer', async () => {
    expect(await command('srvr')).toMatchObject({ command: 'server_stats', node_count: 6 });
    expect(await command('nope')).toEqual({ command: 'nope', error: 'Unknown command: nope' });
  });

  test('metrics are in the format of Prometheus', async () => {
    await command('stat_reset');
    await client.setData('/a', 'y');
    const answer = await fetch(server.url('/metrics'));
    expect(answer.headers.get('content-type')).toContain('text/plain; version=0.0.4');
    const text = await answer.text();
    expect(text).toMatch(/^znode_count 6$/m);
    expect(text).toMatch(/^updatelatency_count 1$/m);
    expect(text).toMatch(/^process_cpu_seconds_total [\d.]+$/m);
    const types = new Set<string>();
    for (const line of text.trimEnd().split('\n')) {
      const type = /^# TYPE ([a-z]\w*) (?:gauge|counter|summary)$/.exec(line)?.[1];
      if (type === undefined) {
        const name = /^([a-z]\w*?)(?:_count|_sum|\{quantile="[\d.]+"\})? [\d.]+$/.exec(line)?.[1];
        expect(
          [...types].some((known) => line.startsWith(known)),
          `${line} of ${name}`,
        ).toBe(true);
      } else {
        expect(types).not.toContain(type);
        types.add(type);
      }
    }
  });

  test('other paths and methods are refused', async () => {
    const { origin } = new URL(server.url('/commands'));
    expect((await fetch(`${origin}/other`)).status).toBe(404);
    expect((await fetch(server.url('/commands'), { method: 'DELETE' })).status).toBe(405);
  });
});

test('without its port the admin server is missing, but without that for metrics the server ends', async () => {
  const other = createServer().listen(0, host);
  await new Promise((resolve) => other.once('listening', resolve));
  const { port } = other.address() as AddressInfo;
  const server = await runTestServer({ admin: { ...admin, port } });
  const client = await ZooKeeper.connect(server.connectString);
  await client.close();
  expect(server.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  await server.close();

  const unmonitored = await runTestServer({ metrics: { ...metrics, port } });
  expect(await unmonitored.ended).toBe(14);
  await unmonitored.close();
  other.close();
});
