/**
 * With `observerMasterPort`, observers follow a follower and not the leader. Here the observer is of one kind and its follower of the
 * other. An ensemble of two voters has one follower, so the observer cannot choose another one.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { treeOf } from '../support/real-servers/acknowledged.ts';
import {
  type ApacheServer,
  apacheMissing,
  fourLetterWord,
  freePorts,
  startApache,
} from '../support/real-servers/apache.ts';
import { startUmpire, type UmpireServer, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`skipped: observers of the other kind: ${missing}`);

const [FOLLOWER, LEADER, OBSERVER] = [1, 2, 3];

test.skipIf(missing !== undefined).each([
  { name: 'an Apache observer follows a follower of ours', apache: [LEADER, OBSERVER] },
  { name: 'an observer of ours follows an Apache follower', apache: [FOLLOWER] },
])('$name', async ({ apache }) => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-mixed-observers-'));
  const [observerMasterPort = 0, quorum, election, ...clientPorts] = await freePorts(6);
  const clientPort = (sid: number): number => clientPorts[sid - 1] as number;
  const running = new Map<number, ApacheServer | UmpireServer>();
  const start = async (sid: number): Promise<void> => {
    // All followers have the same observerMasterPort, so each server needs an address of its own.
    const members = [FOLLOWER, LEADER, OBSERVER].map((one) => [
      `server.${one}`,
      `127.0.0.${one + 1}:${quorum}:${election}${one === OBSERVER ? ':observer' : ''}`,
    ]);
    const config = { initLimit: 20, syncLimit: 10, maxSessionTimeout: 60_000, observerMasterPort };
    const options = {
      dir: join(dir, `${sid}`),
      clientPort: clientPort(sid),
      myid: sid,
      config: { ...config, ...Object.fromEntries(members) },
    };
    const isApache = apache.includes(sid);
    const untilServing = false;
    running.set(
      sid,
      isApache ? await startApache(options, { untilServing }) : startUmpire(options),
    );
  };
  const connect = (sid: number): Promise<ZooKeeper> =>
    ZooKeeper.connect(`127.0.0.1:${clientPort(sid)}`, {
      connectTimeoutMs: 60_000,
      sessionTimeoutMs: 60_000,
    });
  try {
    for (const sid of [FOLLOWER, LEADER, OBSERVER]) await start(sid);
    expect(await untilMode(clientPort(LEADER))).toBe('leader');
    expect(await untilMode(clientPort(OBSERVER))).toBe('observer');
    // The leader has no connection of the observer.
    expect(await fourLetterWord(clientPort(LEADER), 'mntr')).toMatch(/^zk_synced_observers\t0$/m);

    const [atLeader, atObserver] = [await connect(LEADER), await connect(OBSERVER)];
    await atObserver.create('/alive', 'while the session lives', { mode: 'ephemeral' });
    await atLeader.create('/changed', 'one');
    await atObserver.setData('/changed', 'two');
    expect(await treeOf(atObserver)).toEqual(await treeOf(atLeader));

    await running.get(OBSERVER)?.stop();
    for (let index = 0; index < 50; index++) await atLeader.create(`/meanwhile-${index}`);
    await start(OBSERVER);
    await atObserver.setData('/changed', 'three');
    const tree = await treeOf(atObserver);
    expect(tree).toEqual(await treeOf(atLeader));
    expect([...tree.keys()]).toContain('/alive');
    for (const client of [atLeader, atObserver]) await client.close();
    rmSync(dir, { recursive: true });
  } finally {
    for (const server of running.values()) await server.stop();
  }
});
