/** Unmodified clients of Eureka and Nacos use the registry. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Eureka } from 'eureka-js-client';
import { type Instance, NacosNamingClient } from 'nacos-naming';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { bundleServer } from '../../src/build/bundle.ts';
import { freePorts } from '../support/real-servers/apache.ts';
import { startUmpire, type UmpireServer, untilMode } from '../support/real-servers/umpire.ts';

const SPEED = 30;
const silent = { debug() {}, info() {}, warn() {}, error() {} };
const patient = { timeout: 30_000, interval: 100 };

let file = '';
let port = 0;
let registry: ChildProcess | undefined;

async function start(...options: readonly string[]): Promise<void> {
  const args = [file, '--port', `${port}`, '--speed', `${SPEED}`, ...options];
  registry = spawn(process.execPath, args, { stdio: 'ignore' });
  await vi.waitFor(async () => await ask('/'), patient);
}

/** Resolves with the exit code. */
async function stop(): Promise<number | null> {
  const child = registry;
  if (child === undefined || (child.exitCode ?? child.signalCode) !== null) return null;
  const code = new Promise<number | null>((done) => child.once('exit', done));
  child.kill('SIGTERM');
  return await code;
}

async function ask(path: string, init?: RequestInit): Promise<{ status: number; text: string }> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
  return { status: response.status, text: await response.text() };
}

beforeAll(async () => {
  file = await bundleServer({ entryPoint: 'src/registry/main.ts' });
  [port = 0] = await freePorts(1);
});
afterAll(async () => {
  await stop();
  rmSync(dirname(file), { recursive: true, force: true });
});

test('eureka-js-client registers, finds itself, comes back after a restart, and leaves', async () => {
  onTestFinished(async () => void (await stop()));
  await start();
  const client = new Eureka({
    logger: silent,
    instance: {
      app: 'orders',
      hostName: '10.9.0.1',
      ipAddr: '10.9.0.1',
      port: { $: 80, '@enabled': true },
      vipAddress: 'orders',
      dataCenterInfo: {
        '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
        name: 'MyOwn',
      },
    },
    eureka: {
      host: '127.0.0.1',
      port,
      servicePath: '/eureka/v2/apps/',
      heartbeatInterval: 200,
      registryFetchInterval: 200,
      requestRetryDelay: 50,
    },
  });
  let open = 0;
  const request = client.eurekaRequest.bind(client);
  client.eurekaRequest = (options, answered, attempt) => {
    // A repeated request has the callback of its first attempt.
    if (attempt !== undefined) return request(options, answered, attempt);
    open++;
    request(options, (...answer) => {
      answered(...answer);
      open--;
    });
  };
  await new Promise<void>((done, fail) => client.start((error) => (error ? fail(error) : done())));
  const hosts = () => client.getInstancesByAppId('orders').map(({ hostName }) => hostName);
  await vi.waitFor(() => expect(hosts()).toEqual(['10.9.0.1']), patient);
  // The registry keeps everything in memory: it has forgotten the instance.
  expect(await stop()).toBe(0);
  await start();
  const isListed = async () => expect((await ask('/eureka/apps/orders/10.9.0.1')).status).toBe(200);
  await vi.waitFor(isListed, patient);
  // If a heartbeat arrived after the removal, its 404 would make the client register again.
  clearInterval(client.heartbeat);
  clearInterval(client.registryFetch);
  await vi.waitFor(() => expect(open).toBe(0), patient);
  await new Promise<void>((done, fail) => client.stop((error) => (error ? fail(error) : done())));
  expect((await ask('/eureka/apps/orders/10.9.0.1')).status).toBe(404);
});

describe('nacos-naming', () => {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-nacos-'));
  let zookeeper: UmpireServer | undefined;
  let client: NacosNamingClient;

  beforeAll(async () => {
    const [clientPort = 0] = await freePorts(1);
    zookeeper = startUmpire({ dir: directory, clientPort });
    await untilMode(clientPort);
    await start('--zookeeper', `127.0.0.1:${clientPort}`);
    const logger = silent as unknown as Console;
    const serverList = `127.0.0.1:${port}`;
    client = new NacosNamingClient({ logger, serverList, namespace: 'public' });
    await client.ready();
  });
  afterAll(async () => {
    // Its types lack this function.
    await (client as unknown as { close(): Promise<void> }).close();
    await stop();
    await zookeeper?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  const instanceAt = (ip: string, ephemeral = true): Instance => {
    return { instanceId: '', ip, port: 80, healthy: true, enabled: true, ephemeral };
  };
  const addresses = async (service: string) =>
    (await client.selectInstances(service, undefined, undefined, true, false)).map(({ ip }) => ip);

  test('registers a persistent instance, which outlives the registry', async () => {
    await client.registerInstance('bills', instanceAt('10.9.0.3', false));
    expect(await addresses('bills')).toEqual(['10.9.0.3']);
    await stop();
    await start('--zookeeper', `127.0.0.1:${zookeeper?.clientPort}`);
    expect(await addresses('bills')).toEqual(['10.9.0.3']);
  });

  test('finds an instance that was stored without a namespace, until it registers in another', async () => {
    const stored = {
      app: 'OLD',
      instanceId: '10.9.0.5:80',
      hostName: '10.9.0.5',
      port: { $: 80 },
      nacos: { clusterName: 'east', weight: 1 },
    };
    const zk = await ZooKeeper.connect(`127.0.0.1:${zookeeper?.clientPort}`);
    await zk.create('/umpire-registry/OLD');
    await zk.create('/umpire-registry/OLD/10.9.0.5%3A80', JSON.stringify(stored));
    await zk.close();
    const query =
      'serviceName=old&namespaceId=prod&clusterName=east&ip=10.9.0.5&port=80&ephemeral=false';
    const count = async (given: string): Promise<number> =>
      JSON.parse((await ask(`/nacos/v1/ns/instance/list?${given}`)).text).hosts.length;
    const counts = (): Promise<number[]> => Promise.all(['serviceName=old', query].map(count));
    expect(await counts()).toEqual([1, 1]);
    await ask(`/nacos/v1/ns/instance?${query}`, { method: 'POST' });
    expect(await counts()).toEqual([0, 1]);
    await ask(`/nacos/v1/ns/instance?${query}`, { method: 'DELETE' });
    expect(await counts()).toEqual([0, 0]);
  });

  test('registers an ephemeral instance, which heartbeats keep, and takes it out', async () => {
    await client.registerInstance('orders', instanceAt('10.9.0.2'));
    expect(await addresses('orders')).toEqual(['10.9.0.2']);
    // Both APIs show one list. The client sends its first heartbeat only after up to ten seconds.
    const status = async () => (await ask('/eureka/apps/orders/10.9.0.2:80')).status;
    await vi.waitFor(async () => expect(await status()).toBe(404), patient);
    await vi.waitFor(async () => expect(await status()).toBe(200), patient);
    const silentMs = 30_000 / SPEED;
    await new Promise((done) => setTimeout(done, 2 * silentMs));
    expect(await status()).toBe(200);
    await client.deregisterInstance('orders', instanceAt('10.9.0.2'));
    expect(await status()).toBe(404);
  });

  test('is refused a persistent instance where no ensemble is configured', async () => {
    await stop();
    await start();
    const query = 'serviceName=bills&ip=10.9.0.4&port=80&ephemeral=false';
    const answer = await ask(`/nacos/v1/ns/instance?${query}`, { method: 'POST' });
    expect(answer.status).toBe(400);
    expect(answer.text).toContain('start the registry with --zookeeper');
  });
});
