/** Slow, lossy and cut links between network namespaces, as the programs in them notice them. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { gapIn } from '../../src/harness/interfaces/primitives.ts';
import { namespaceLinks } from '../../src/harness/world/namespace/link-tools.ts';
import { NamespaceNetwork } from '../../src/harness/world/namespace/namespace-network.ts';

const echo = `
const udp = dgram.createSocket('udp4', (bytes, from) => udp.send(bytes, from.port, from.address));
udp.bind(7000, () => net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7000, () => console.log('up')));`;

const asker = `(async () => {
  const host = process.argv[1], times = [], udp = dgram.createSocket('udp4');
  for (const size of [11, 5000]) {
    const start = performance.now();
    udp.send(Buffer.alloc(size, 7), 7000, host);
    await events.once(udp, 'message');
    times.push(performance.now() - start);
  }
  udp.close();
  const sent = require('crypto').randomBytes(300001), socket = net.connect(7000, host);
  const back = Buffer.concat(await socket.end(sent).toArray());
  console.log(JSON.stringify({ leastMs: Math.min(...times), isWhole: back.equals(sent) }));
})()`;

function commandIn(network: NamespaceNetwork, node: number, script: string): [string, string[]] {
  const [launcher = '', ...args] = network.launcherFor(node);
  return [launcher, [...args, process.execPath, '-e', script, network.addressOf(2)]];
}

/** Node 2 sends back all that it receives. */
async function open(): Promise<NamespaceNetwork> {
  const network = await NamespaceNetwork.open(3);
  const child = spawn(...commandIn(network, 2, echo));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await network.close();
  });
  await once(child.stdout, 'data');
  return network;
}

const patient = { timeout: 20_000 };

test('a slow link delays datagrams, keeps streams whole, and leaves other links alone', async ({
  skip,
}) => {
  const gap = gapIn(namespaceLinks(), 'delay');
  skip(gap !== undefined, gap);
  const network = await open();
  const { delay } = network;
  await delay.set(1, 2, 100);
  await expect
    .poll(() => delay.measure(1, 2), patient)
    .toSatisfy((ms: number) => ms >= 100 && ms < 900);
  const { stdout } = await promisify(execFile)(...commandIn(network, 1, asker), patient);
  expect(JSON.parse(stdout).isWhole).toBe(true);
  expect(JSON.parse(stdout).leastMs).toBeGreaterThanOrEqual(100);
  await expect.poll(() => delay.measure(1, 3), patient).toBeLessThan(100);
  await expect.poll(() => delay.measure(2, 1), patient).toBeLessThan(100);
  await delay.set(1, 2, 0);
  await expect.poll(() => delay.measure(1, 2), patient).toBeLessThan(100);
});

test('a lossy link loses its share of packets, in one direction', async ({ skip }) => {
  const gap = gapIn(namespaceLinks(), 'lose-packets');
  skip(gap !== undefined, gap);
  const { loss } = await open();
  await loss.set(1, 2, 30);
  await expect
    .poll(() => loss.measure(1, 2), patient)
    .toSatisfy((lost: number) => lost > 20 && lost < 40);
  await expect.poll(() => loss.measure(2, 1), patient).toBe(0);
  await expect.poll(() => loss.measure(3, 2), patient).toBe(0);
  await loss.set(1, 2, 0);
  await expect.poll(() => loss.measure(1, 2), patient).toBe(0);
});

test('a cut stalls the open connection of a client until the heal, and peers still pass', async () => {
  const network = await open();
  const socket = connect(7000, network.addressOf(2)).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  await network.clients.setCut(2, true);
  socket.write('x');
  expect(await network.clients.isCut(2)).toBe(true);
  expect(socket.bytesRead).toBe(0);
  await expect.poll(() => network.loss.measure(1, 2), patient).toBe(0);
  await expect.poll(() => network.loss.measure(2, 1), patient).toBe(0);
  await network.clients.setCut(2, false);
  expect(String(await once(socket, 'data'))).toBe('x');
});
