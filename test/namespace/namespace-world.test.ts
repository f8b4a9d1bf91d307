/** Runs only in network namespaces of its own: test/process/namespaces.test.ts starts it there. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import type { NodeProgram } from '../../src/harness/interfaces/node-program.ts';
import type { System } from '../../src/harness/interfaces/system.ts';
import { promised } from '../../src/harness/support/promised.ts';
import { NamespaceNetwork } from '../../src/harness/world/namespace/namespace-network.ts';
import { NamespaceWorld } from '../../src/harness/world/namespace/namespace-world.ts';
import { processState } from '../../src/harness/world/real/process-state.ts';
import { umpireProcesses, zookeeper } from '../../src/systems/zookeeper/system.ts';
import { describeRealWorld } from '../support/contract/real-world-suite.ts';
import { rigCluster, until } from '../support/harness/world-rig.ts';
import { describeRegister, runForReal } from '../support/register/suite.ts';
import { registerWorkload } from '../support/register/system.ts';

let folder = '';
let serverFile = '';
let registerFile = '';
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'umpire-namespace-test-'));
  serverFile = await bundleServer({ outputFile: join(folder, 'server.mjs') });
  registerFile = await bundleServer({
    entryPoint: 'test/support/register/main.ts',
    outputFile: join(folder, 'register.mjs'),
  });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describeRealWorld('namespace world', () => {
  const system = umpireProcesses(serverFile);
  return new NamespaceWorld({ cluster: rigCluster, seed: '5eed', system });
});

describeRegister('namespace', (isHasty) => {
  const workload = registerWorkload({ isHasty, serverFile: registerFile });
  return runForReal(workload, 'namespace', (options) => new NamespaceWorld(options));
});

describe('the network', () => {
  const networks: NamespaceNetwork[] = [];
  const children: ChildProcess[] = [];
  afterEach(async () => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
    await Promise.all(networks.splice(0).map((network) => network.close()));
  });

  async function open(nodes: number): Promise<NamespaceNetwork> {
    const network = await NamespaceNetwork.open(nodes);
    networks.push(network);
    return network;
  }

  type Link = readonly [from: number, to: number];

  function all(nodes: number): readonly Link[] {
    const numbers = Array.from({ length: nodes }, (_, index) => index + 1);
    return numbers.flatMap((from) =>
      numbers.filter((to) => to !== from).map((to): Link => [from, to]),
    );
  }

  async function blockedIn(network: NamespaceNetwork, nodes: number): Promise<readonly Link[]> {
    const states = await Promise.all(
      all(nodes).map(([from, to]) => new Promise((done) => network.probe(from, to, done))),
    );
    return all(nodes).filter((_, index) => states[index] === 'blocked');
  }

  const change = (network: NamespaceNetwork, verb: 'cut' | 'join', links: readonly Link[]) =>
    Promise.all(
      links.map(async ([from, to]) => {
        expect(await new Promise((done) => network[verb](from, to, done))).toBeUndefined();
      }),
    );

  test('each of 72 links can be cut on its own, also as a ring', async () => {
    const network = await open(9);
    expect(await blockedIn(network, 9)).toEqual([]);
    const one: Link = [3, 7];
    await change(network, 'cut', [one]);
    expect(await blockedIn(network, 9)).toEqual([one]);
    await change(network, 'join', [one]);
    const outsideOfRing = all(9).filter(([from, to]) => ![1, 8].includes((to - from + 9) % 9));
    await change(network, 'cut', outsideOfRing);
    expect(await blockedIn(network, 9)).toEqual(outsideOfRing);
    await change(network, 'join', outsideOfRing);
    expect(await blockedIn(network, 9)).toEqual([]);
  });

  test('worlds side by side do not disturb each other', async () => {
    const [first, second] = [await open(2), await open(2)];
    expect(first.addressOf(1)).not.toBe(second.addressOf(1));
    await change(first, 'cut', [[1, 2]]);
    expect(await blockedIn(first, 2)).toEqual([[1, 2]]);
    expect(await blockedIn(second, 2)).toEqual([]);
    await first.close();
    expect(await blockedIn(second, 2)).toEqual([]);
  });

  /** Starts a program of JavaScript on a node. Returns its lines. */
  function run(network: NamespaceNetwork, node: number, program: string): string[] {
    const [command = '', ...args] = network.launcherFor(node);
    const child = spawn(command, [...args, process.execPath, '-e', program]);
    children.push(child);
    const lines: string[] = [];
    child.stdout.on('data', (chunk: Buffer) => lines.push(...chunk.toString().trim().split('\n')));
    return lines;
  }

  test.each([
    [1, 2],
    [2, 1],
  ])(
    'a cut from %i to %i silences an open connection, which goes on after the heal',
    async (from, to) => {
      const network = await open(2);
      const echo = `require('net').createServer((s) => s.pipe(s)).listen(7000, () => console.log('up'))`;
      const server = run(network, 1, echo);
      await until('the server listens', async () => server.length > 0);
      const echoed = run(
        network,
        2,
        `const s = require('net').connect(7000, '${network.addressOf(1)}');
       setInterval(() => s.write('x'), 10);
       s.on('data', () => console.log('echo'));
       s.on('close', () => console.log('closed'));`,
      );
      await until('bytes come back', async () => echoed.length > 5);
      await change(network, 'cut', [[from, to]]);
      // Lines from before the cut may still be on their way. An open link gives one every 10 ms.
      let before = 0;
      await until('no more bytes come back', async () => {
        before = echoed.length;
        await new Promise((passed) => setTimeout(passed, 1000));
        return echoed.length === before;
      });
      // The harness still reaches a node that is cut off.
      const host = network.addressOf(1);
      await new Promise<void>((reached) => connect({ host, port: 7000 }, reached).unref());
      await change(network, 'join', [[from, to]]);
      await until('bytes come back again', async () => echoed.length > before);
      expect(echoed).not.toContain('closed');
    },
  );
});

describe('a node', () => {
  /** ZooKeeper's clients are not used here. */
  const systemOf = (program: NodeProgram): System => ({
    ...zookeeper,
    nodes: {
      kind: 'program',
      clock: { kind: 'unreadable', why: 'it reports no clock' },
      program: () => program,
    },
  });

  async function withWorld(
    program: NodeProgram,
    work: (lines: readonly string[], world: NamespaceWorld) => Promise<void>,
  ): Promise<void> {
    const cluster = { ...rigCluster, nodes: 1 };
    const world = new NamespaceWorld({ cluster, seed: '5eed', system: systemOf(program) });
    const lines: string[] = [];
    world.on('output', ({ line }) => lines.push(line));
    try {
      await promised(world.start());
      await work(lines, world);
    } finally {
      await promised(world.stop());
    }
  }

  test('is paused and killed with all its processes, also those that left its group', async () => {
    const script = 'echo WARN $$ >&2; setsid sh -c "echo WARN \\$\\$ >&2; sleep 60; true" & wait';
    await withWorld({ command: ['sh', '-c', script] }, async (lines, world) => {
      await until('both have said their pids', async () => lines.length === 2);
      const pids = lines.map((line) => Number(line.replace('WARN ', '')));
      const inject = (action: 'pause' | 'resume' | 'kill') =>
        promised(world.inject({ action, node: 1 }));
      await inject('pause');
      expect(pids.map((pid) => processState(pid))).toEqual(['paused', 'paused']);
      await inject('resume');
      expect(pids.map((pid) => processState(pid))).toEqual(['running', 'running']);
      await inject('kill');
      expect(pids.map((pid) => processState(pid))).toEqual(['dead', 'dead']);
    });
  });

  test('has no library preloaded where its clock cannot be moved', async () => {
    const command = ['sh', '-c', 'echo "WARN $LD_PRELOAD." >&2; sleep 60'];
    await withWorld({ command }, async (lines) => {
      await until('it has said its environment', async () => lines.length === 1);
      expect(lines).toEqual(['WARN .']);
    });
  });

  test('that refuses to run as root runs as an ordinary user, and owns its files', async () => {
    const script = 'echo "WARN $(id -u) $(stat -c %u data)" >&2; sleep 60';
    await withWorld({ command: ['sh', '-c', script], refusesRoot: true }, async (lines) => {
      await until('it has said its user', async () => lines.length === 1);
      expect(lines).toEqual(['WARN 65534 65534']);
    });
  });

  const initdb = spawnSync('sh', ['-c', 'ls /usr/lib/postgresql/*/bin/initdb'], {
    encoding: 'utf8',
  }).stdout.trim();
  if (initdb === '') console.warn('PostgreSQL is not installed: it is not tried as a node');
  test.skipIf(initdb === '')('can be PostgreSQL, which refuses to run as root', async () => {
    const command = [
      'sh',
      '-c',
      `${initdb} --no-sync -D data/pg >&2 && echo WARN done >&2; sleep 60`,
    ];
    await withWorld({ command, refusesRoot: true }, async (lines) => {
      await until('a database has been made', async () =>
        lines.some((line) => line === 'WARN done'),
      );
    });
  });
});
