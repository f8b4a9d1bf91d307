/** `umpire test --connect`: ensembles that run already, with commands that really kill their servers. */

import { spawn } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Permission, ZooKeeper } from '../../src/api/client.ts';
import { programFile } from '../../src/systems/zookeeper/hosts/real-worlds.ts';
import { claim } from '../../src/systems/zookeeper/hosts/running.ts';
import { KEEPER_ENTRY } from '../../src/systems/zookeeper/nodes/test-keeper.ts';
import { runDecided } from '../support/cli/command-line.ts';
import { freePorts } from '../support/real-servers/apache.ts';
import { untilMode } from '../support/real-servers/umpire.ts';
import { sized } from '../support/setup/size.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-connect-'));

interface Ensemble {
  readonly connect: string;
  readonly kill: string;
  readonly start: string;
  stop(): void;
}

/** Servers that outlive the harness, as those of a user do. `start` is also how they are started first. */
async function startEnsemble(name: string, bugs: readonly string[] = []): Promise<Ensemble> {
  const serverFile = await programFile('server', 'src/server/main.ts', bugs);
  const ports = await freePorts(9);
  const ids = [1, 2, 3];
  const members = ids.map((id) => {
    return `server.${id}=127.0.0.1:${ports[id + 2]}:${ports[id + 5]};127.0.0.1:${ports[id - 1]}\n`;
  });
  const home = join(folder, name);
  const start = `cd ${home}/{id} && { ${process.execPath} ${serverFile} zoo.cfg & echo $! > pid; }`;
  for (const id of ids) {
    const own = join(home, `${id}`);
    mkdirSync(join(own, 'data'), { recursive: true });
    writeFileSync(join(own, 'data/myid'), `${id}\n`);
    writeFileSync(
      join(own, 'zoo.cfg'),
      `tickTime=500\ninitLimit=20\nsyncLimit=10\ndataDir=data\n${members.join('')}`,
    );
    const log = openSync(join(own, 'log'), 'a');
    spawn('sh', ['-c', start.replaceAll('{id}', `${id}`)], { stdio: ['ignore', log, log] });
    closeSync(log);
  }
  const clients = ports.slice(0, 3);
  await Promise.all(clients.map((port) => untilMode(port)));
  return {
    connect: clients.map((port) => `127.0.0.1:${port}`).join(','),
    kill: `kill -9 $(cat ${home}/{id}/pid)`,
    start,
    stop() {
      for (const id of ids)
        process.kill(Number(readFileSync(join(home, `${id}/pid`), 'utf8')), 'SIGKILL');
    },
  };
}

let ensemble: Ensemble;
let client: ZooKeeper;
beforeAll(async () => {
  ensemble = await startEnsemble('sound');
  client = await ZooKeeper.connect(ensemble.connect);
});
afterAll(async () => {
  await client?.close();
  ensemble?.stop();
  rmSync(folder, { recursive: true, force: true });
});

const testFor = (connect: string, ...argv: readonly string[]) =>
  runDecided(folder, [
    'test',
    '--connect',
    connect,
    '--seed',
    '5eed',
    '--time-limit',
    sized('3s', '5s'),
    ...argv,
  ]);

const names = async (): Promise<readonly string[]> => (await client.getChildren('/')).children;

test('a sound ensemble passes while its servers are killed, and nothing is left in its tree', async () => {
  const { connect, kill, start } = ensemble;
  const argv = ['--workload', 'register', '--kill', kill, '--start', start];
  const { exitCode, output } = await testFor(connect, ...argv);
  expect(output).toMatch(/PASS .* [1-9]\d* faults? verified/);
  expect(exitCode).toBe(0);
  expect(await names()).toEqual(['zookeeper']);
});

test('a command that does nothing is a harness error', async () => {
  const argv = ['--workload', 'counter', '--kill', 'true {node}'];
  const { exitCode, output } = await testFor(ensemble.connect, ...argv);
  expect(output).toContain('(kill) could not be verified');
  expect(exitCode).toBe(5);
  expect(await names()).toEqual(['zookeeper']);
});

test('servers that number nodes wrongly are found out by their answers', async () => {
  const lying = await startEnsemble('lying', ['sequence-counts-children']);
  try {
    const { exitCode, output } = await testFor(lying.connect, '--workload', 'queue');
    expect(output).toContain('VIOLATION');
    expect(exitCode).toBe(1);
  } finally {
    lying.stop();
  }
});

test('nodes that their makers may not read or delete are removed too', async () => {
  const argv = ['--workload', 'tree', '--nemesis', 'none'];
  const { exitCode, output } = await testFor(ensemble.connect, ...argv);
  expect(output).toContain('PASS');
  expect(exitCode).toBe(0);
  expect(await names()).toEqual(['zookeeper']);

  const clear = await claim(ensemble.connect.split(','), '/umpire-test-4');
  const stranger = { perms: Permission.all, id: { scheme: 'digest', id: 'stranger:x' } };
  const everybody = { perms: Permission.read, id: { scheme: 'world', id: 'anyone' } };
  for (const [name, acl] of Object.entries({ a: [stranger], b: [stranger, everybody] })) {
    await client.create(`/umpire-test-4/data/${name}`);
    await client.create(`/umpire-test-4/data/${name}/child`);
    await client.setAcl(`/umpire-test-4/data/${name}`, [...acl, KEEPER_ENTRY]);
  }
  await clear();
  expect(await names()).toEqual(['zookeeper']);
});

test('a path belongs to one test, which removes what a crashed one left and nothing else', async () => {
  const nodes = ensemble.connect.split(',');
  await client.create('/theirs', 'data');
  await client.create('/theirs/child');
  await expect(claim(nodes, '/theirs')).rejects.toThrow('/theirs holds data that no test has made');
  expect((await client.getChildren('/theirs')).children).toEqual(['child']);
  await expect(claim(nodes, '/no/such')).rejects.toThrow('the node above it does not exist');

  const clear = await claim(nodes, '/umpire-test-1');
  await client.create('/umpire-test-1/data/a');
  // As a crash leaves it: without the session of its test.
  await client.delete('/umpire-test-1/owner');
  await client.create('/umpire-test-mine', 'not made by a test');
  const clearSecond = await claim(nodes, '/umpire-test-2');
  const clearThird = await claim(nodes, '/umpire-test-3');
  const during = ['theirs', 'umpire-test-2', 'umpire-test-3', 'umpire-test-mine', 'zookeeper'];
  expect([...(await names())].sort()).toEqual(during);
  for (const end of [clear, clearSecond, clearThird]) await end();
  expect([...(await names())].sort()).toEqual(['theirs', 'umpire-test-mine', 'zookeeper']);
});
