/** A world of real servers without servers: what their logs show, and its end when the engine has gone away meanwhile. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { WorldEvents } from '../../../../../src/harness/interfaces/world.ts';
import { promised } from '../../../../../src/harness/support/promised.ts';
import type { RealServer } from '../../../../../src/harness/world/real/real-server.ts';
import { RealWorld } from '../../../../../src/harness/world/real/real-world.ts';
import { ServerLog } from '../../../../../src/harness/world/real/server-log.ts';
import { zookeeper } from '../../../../../src/systems/zookeeper/system.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

class LostWorld extends RealWorld {
  readonly name = 'container';
  readonly servers: RealServer[] = [];
  network = {};
  isReleased = false;

  protected async prepare() {
    return { servers: this.servers, network: this.network };
  }

  protected listSupport() {
    return {};
  }

  protected async release() {
    this.isReleased = true;
  }
}

const cluster = {
  ...{ nodes: 3, tickTimeMs: 200, initLimit: 10, syncLimit: 5 },
  ...{ snapCount: 1000, commitLogCount: 500 },
};

/** A started world with one server, whose number is 2. */
async function withServer({ kill = (done) => done(), network = {}, system = zookeeper } = {}) {
  const folder = scratchFolder();
  const log = new ServerLog(join(folder, 'server.log'));
  const tracePath = join(folder, 'trace.ndjson');
  const world = new LostWorld({ system, cluster, seed: '5eed' });
  const start = (done) => done();
  world.network = network;
  world.servers.push({ node: 2, dataDir: folder, tracePath, log, start, kill } as RealServer);
  await promised(world.start());
  return { world, log };
}

function heard(world: RealWorld, type: keyof WorldEvents): unknown[] {
  const events: unknown[] = [];
  world.on(type, (event) => events.push(event));
  return events;
}

test("each step of Apache's servers is told as soon as their log shows it", async () => {
  const { world, log } = await withServer();
  const steps = heard(world, 'logged-step');
  log.add('5455 [QuorumPeer[myid=2]] INFO quorum.Learner - Learner received NEWLEADER message');
  log.add('5456 [QuorumPeer[myid=2]] INFO quorum.Learner - shutdown Follower');
  expect(steps).toEqual([{ node: 2, act: 'NewLeaderReceived' }]);
  await promised(world.stop());
});

test('an engine that is gone is reported as an error, after everything else was released', async () => {
  const wires = () => Promise.reject(new Error('the engine is gone'));
  const { world } = await withServer({ network: { wires } });
  const { error } = await promised(world.stop());
  expect(error).toBe('the engine is gone');
  expect(world.isReleased).toBe(true);
});

test('a server that cannot be killed at the end is reported', async () => {
  const { world } = await withServer({ kill: (done) => done('server 2 is not dead') });
  const { error } = await promised(world.stop());
  expect(error).toBe('server 2 is not dead');
});

test('a log that cannot be written breaks the world, also just before its stop', async () => {
  const { world, log } = await withServer();
  const reasons = heard(world, 'broken');
  mkdirSync(log.path);
  log.add('a line');
  await promised(world.stop());
  expect(reasons).toEqual([expect.stringContaining("a server's log cannot be written")]);
});

test('traffic that cannot be examined is a problem of the run', async () => {
  const usedLinks = () => Promise.reject(new Error('the agent has ended'));
  const system = { ...zookeeper, client: { kind: 'library' } };
  const { world } = await withServer({ network: { usedLinks }, system });
  const problems = heard(world, 'problem');
  const { links } = await promised(world.probe({ probe: 'used-links' }));
  await promised(world.stop());
  expect(links).toBeUndefined();
  expect(problems).toEqual([expect.stringContaining('the agent has ended')]);
});
