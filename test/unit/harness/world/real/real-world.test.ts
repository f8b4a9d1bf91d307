/** A world of real servers without servers: what their logs show, and its end when the engine has gone away meanwhile. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RealServer } from '../../../../../src/harness/world/real/real-server.ts';
import { RealWorld } from '../../../../../src/harness/world/real/real-world.ts';
import { ServerLog } from '../../../../../src/harness/world/real/server-log.ts';
import { zookeeper } from '../../../../../src/systems/zookeeper/system.ts';

class LostWorld extends RealWorld {
  readonly name = 'container';
  readonly servers: RealServer[] = [];
  isReleased = false;

  protected async prepare() {
    const network = {
      cut: () => {},
      join: () => {},
      probe: () => {},
      wires: () => Promise.reject(new Error('the engine is gone')),
    };
    return { servers: this.servers, network };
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

test("each step of Apache's servers is told as soon as their log shows it", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-real-world-'));
  const log = new ServerLog(join(folder, 'server.log'));
  const world = new LostWorld({ system: zookeeper, cluster, seed: '5eed' });
  const [start, kill] = [(done: () => void) => done(), (done: () => void) => done()];
  world.servers.push({
    ...{ sid: 2, dataDir: folder, tracePath: join(folder, 'none'), log, start, kill },
  } as unknown as RealServer);
  const steps: unknown[] = [];
  world.onLoggedStep((node, act) => steps.push([node, act]));
  await new Promise<void>((started) => world.start(() => started()));
  log.add('5455 [QuorumPeer[myid=2]] INFO quorum.Learner - Learner received NEWLEADER message');
  log.add('5456 [QuorumPeer[myid=2]] INFO quorum.Learner - shutdown Follower');
  expect(steps).toEqual([[2, 'NewLeaderReceived']]);
  await new Promise((stopped) => world.stop(stopped));
  rmSync(folder, { recursive: true });
});

test('an engine that is gone is reported as an error, after everything else was released', async () => {
  const world = new LostWorld({ system: zookeeper, cluster, seed: '5eed' });
  world.start(() => {});
  await new Promise((prepared) => setImmediate(prepared));
  const error = await new Promise((stopped) => world.stop((_, why) => stopped(why)));
  expect(error).toBe('the engine is gone');
  expect(world.isReleased).toBe(true);
});
