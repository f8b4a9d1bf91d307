/** What the packet filters see of the traffic, and what their heals do to connections. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { NamespaceNetwork } from '../../src/harness/world/namespace/namespace-network.ts';

const patient = { timeout: 20_000 };

async function open() {
  const network = await NamespaceNetwork.open(2);
  onTestFinished(() => network.close());
  await network.breaks.prepare();
  /** Resolves after the first output of the script, with a function that returns all of it. */
  const run = async (node, script) => {
    const [launcher, ...args] = network.launcherFor(node);
    const child = spawn(launcher, [...args, process.execPath, '-e', script]);
    onTestFinished(() => void child.kill('SIGKILL'));
    let output = '';
    await once(
      child.stdout.on('data', (chunk) => (output += chunk)),
      'data',
    );
    return () => output;
  };
  const dial = async (port) => {
    const socket = connect(port, network.addressOf(2)).on('error', () => {});
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    socket.write('a');
    await once(socket, 'data');
    return socket;
  };
  return { network, run, dial };
}

const echoAt = (port) => `net.createServer((socket) =>
  socket.on('error', () => console.log('reset')).pipe(socket)).listen(${port}, () => console.log('up'))`;

test('traffic counts at any port, and probes do not', async () => {
  const { network, run } = await open();
  await run(2, echoAt(61_616));
  await network.delay.measure(1, 2);
  expect(await network.usedLinks()).toEqual([]);
  await run(1, `net.connect(61616, '${network.addressOf(2)}', () => console.log('up'))`);
  expect(await network.usedLinks()).toContainEqual([1, 2]);
});

test('the proxies leave the ports of the node alone, and take their connections', async () => {
  const { network, run, dial } = await open();
  await run(2, `${echoAt(61_100)}; ${echoAt(61_101)}`);
  await dial(61_100);
  await network.breaks.set(2, { how: 'fragment', percent: 100, sides: ['clients'] });
  const socket = await dial(61_100);
  socket.write('in pieces');
  await expect.poll(() => network.breaks.hasBroken(2), patient).toBe(true);
  await dial(61_101);
});

test('the heal of half-open resets both ends, although neither has anything to send', async () => {
  const { network, run, dial } = await open();
  // The fault meets a probe of keep-alive, which has no data that could be sent again.
  const output = await run(
    2,
    echoAt(7000).replace('socket.on', 'socket.setKeepAlive(true, 1000).on'),
  );
  const socket = await dial(7000);
  await network.breaks.set(2, { how: 'half-open', percent: 100, sides: ['clients'] });
  await expect.poll(() => network.breaks.hasBroken(2), patient).toBe(true);
  const newer = await dial(7000);
  await network.breaks.set(2, undefined);
  await expect.poll(() => socket.errored?.code, patient).toBe('ECONNRESET');
  await expect.poll(output, patient).toContain('reset');
  newer.write('b');
  expect(String(await once(newer, 'data'))).toBe('b');
});

test('connections of clients and of nodes are listed until their retransmission arrives', async () => {
  const { network, run, dial } = await open();
  await run(2, echoAt(7000));
  const host = network.addressOf(2);
  await run(
    1,
    `const peer = net.connect(7000, '${host}', () => console.log('up')).resume(); setInterval(() => peer.write('a'), 50)`,
  );
  const socket = await dial(7000);
  await network.clients.setCut(2, true);
  await new Promise((done) => network.cut(1, 2, done));
  socket.write('b');
  const senders = async () =>
    [...(await network.retransmissions())].flatMap(([ends, count]) =>
      count > 0 ? ends.split(':')[0] : [],
    );
  await expect
    .poll(senders, patient)
    .toEqual(expect.arrayContaining([network.addressOf(1), network.harnessAddress]));
  await network.clients.setCut(2, false);
  await new Promise((done) => network.join(1, 2, done));
  await expect.poll(senders, { timeout: 60_000 }).toEqual([]);
});
