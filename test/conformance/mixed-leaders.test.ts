/**
 * Two Apache servers and one of ours in one ensemble, with an observer of ours. Each leader is killed with SIGKILL while clients
 * write, and the observer gets a vote and loses it again. Nothing acknowledged may be lost, and all trees must be equal.
 *
 * Version 3.8.0 has a bug that damages the memory of a follower (`brokenSyncsIn`). Leaders of ours must never cause it. Under an
 * Apache leader it may happen. Then the test does what an operator would do: it stops the damaged server, deletes its data, and lets
 * it join again. This loses nothing: before the data is deleted, all other servers serve, so they hold every committed transaction,
 * and no leader is killed until the server serves again.
 */

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZkError, ZooKeeper } from '../../src/api/client.ts';
import { zk } from '../../src/client/core/zk.ts';
import { missingFrom, treeOf, writeUntil } from '../support/real-servers/acknowledged.ts';
import {
  type ApacheServer,
  apacheMissing,
  brokenSyncsIn,
  fourLetterWord,
  freePorts,
  startApache,
  startApacheWith,
} from '../support/real-servers/apache.ts';
import { startUmpire, startUmpireWith, type UmpireServer } from '../support/real-servers/umpire.ts';
import { sized } from '../support/setup/size.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`skipped: mixed ensembles: ${missing}`);

const KILLS = sized(3, 50);
const SUPER = 'DigestAuthenticationProvider.superDigest';
const PASSWORD_DIGEST = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU='; // Of super:test.
const sids = [1, 2, 3, 4];
const isApache = (sid: number): boolean => sid <= 2;

test.skipIf(missing !== undefined)(`${KILLS} leaders of either kind die`, async () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-mixed-leaders-'));
  const ports = await freePorts(12);
  const running = new Map<number, ApacheServer | UmpireServer>();
  const clientPort = (sid: number): number => ports[sid - 1] as number;
  const line = (sid: number, role: string): string =>
    `127.0.0.1:${ports[sid + 3]}:${ports[sid + 7]}:${role};127.0.0.1:${clientPort(sid)}`;
  const config = {
    ...{ initLimit: 60, syncLimit: 20, reconfigEnabled: 'true', standaloneEnabled: 'false' },
    ...Object.fromEntries(
      sids.map((sid) => [`server.${sid}`, line(sid, sid === 4 ? 'observer' : 'participant')]),
    ),
  };
  const start = async (sid: number): Promise<void> => {
    const home = join(dir, `${sid}`);
    const facts = { dir: home, clientPort: clientPort(sid), dataDir: join(home, 'data') };
    const systemProperties = { [`zookeeper.${SUPER}`]: PASSWORD_DIGEST };
    const wait = { untilServing: false };
    // A change of the members has rewritten the file.
    const file = join(home, 'zoo.cfg');
    const isNew = !existsSync(file);
    if (isApache(sid)) {
      const options = { ...facts, config, myid: sid, systemProperties };
      const started = isNew ? startApache(options, wait) : startApacheWith(file, options, wait);
      running.set(sid, await started);
    } else if (isNew) {
      const own = { ...config, [SUPER]: PASSWORD_DIGEST };
      running.set(sid, startUmpire({ ...facts, myid: sid, config: own }));
    } else running.set(sid, startUmpireWith(file, facts));
  };
  const restart = async (sid: number): Promise<void> => {
    await running.get(sid)?.stop();
    await start(sid);
  };
  const modeOf = async (sid: number): Promise<string | undefined> =>
    /^Mode: (\w+)/m.exec(await fourLetterWord(clientPort(sid), 'srvr').catch(() => ''))?.[1];
  /** Waits until these servers serve. Returns the leader. */
  const untilServing = async (all = sids): Promise<number> => {
    let modes: (string | undefined)[] = [];
    const isDone = (): boolean => !modes.includes(undefined) && modes.includes('leader');
    await expect
      .poll(
        async () => {
          modes = await Promise.all(all.map(modeOf));
          return isDone();
        },
        { timeout: 180_000, interval: 200, message: `no ensemble in ${dir}` },
      )
      .toBe(true);
    return all[modes.indexOf('leader')] as number;
  };
  /** How much of the log of each Apache server was read. */
  const readTo = new Map<number, number>();
  let damagedCount = 0;
  const isDamaged = (sid: number): boolean => {
    const log = (running.get(sid) as ApacheServer).log();
    const found = brokenSyncsIn(log.slice(readTo.get(sid)));
    readTo.set(sid, log.length);
    for (const { leaderPort, exception } of found) {
      const leader = ports.indexOf(leaderPort) - 3;
      console.log(`server ${sid} lost leader ${leader} while it joined: ${exception}`);
      expect(isApache(leader), 'only leaders of Apache may cause it').toBe(true);
    }
    damagedCount += found.length;
    return found.length > 0;
  };
  /** Returns the leader. */
  const replaceDamaged = async (leader: number): Promise<number> => {
    const damaged = sids.filter((sid) => isApache(sid) && isDamaged(sid));
    for (const sid of damaged) {
      await running.get(sid)?.stop();
      await untilServing(sids.filter((other) => other !== sid));
      const data = join(dir, `${sid}`, 'data');
      rmSync(data, { recursive: true });
      mkdirSync(data);
      writeFileSync(join(data, 'myid'), `${sid}\n`);
      await start(sid);
      await untilServing();
    }
    return damaged.length === 0 ? leader : await replaceDamaged(await untilServing());
  };
  const changeRole = async (role: string): Promise<void> => {
    const client = await ZooKeeper.connect(servers, { connectTimeoutMs: 60_000 });
    await client.addAuth('digest', 'super:test');
    const joining = `server.4=${line(4, role)}`;
    const isRefused = (error: unknown): boolean =>
      error instanceof ZkError && ['ReconfigInProgress', 'NewConfigNoQuorum'].includes(error.code);
    await expect
      .poll(
        async () => {
          await client.run(zk.reconfig({ joining })).catch((error: unknown) => {
            if (!isRefused(error)) throw error;
          });
          return new TextDecoder().decode((await client.getConfig()).data ?? undefined);
        },
        { timeout: 60_000, interval: 500 },
      )
      .toContain(joining);
    await client.close();
  };

  const servers = sids.map((sid) => `127.0.0.1:${clientPort(sid)}`).join();
  const ending = new AbortController();
  const leaders: number[] = [];
  try {
    for (const sid of sids) await start(sid);
    await untilServing();
    const folders = ['/a', '/b', '/c', '/d'];
    const first = await ZooKeeper.connect(servers, { connectTimeoutMs: 60_000 });
    for (const folder of folders) await first.create(folder);
    await first.close();
    const writers = folders.map((folder) => writeUntil(servers, folder, ending.signal, 15));
    const haveBothLed = (): boolean => leaders.some(isApache) && !leaders.every(isApache);
    for (let kill = 1; kill <= KILLS || (!haveBothLed() && kill <= 50); kill++) {
      let leader = await replaceDamaged(await untilServing());
      // Otherwise Apache's servers would seldom join a leader of their own kind.
      if (isApache(leader) && leaders.filter(isApache).length % 4 === 0) {
        await restart(leader === 1 ? 2 : 1);
        leader = await replaceDamaged(await untilServing());
      }
      leaders.push(leader);
      if (kill === Math.ceil(KILLS / 3)) await changeRole('participant');
      if (kill === Math.ceil((2 * KILLS) / 3)) await changeRole('observer');
      await restart(leader);
    }
    await replaceDamaged(await untilServing());
    ending.abort();
    const acknowledged = await Promise.all(writers);
    const trees = [];
    for (const sid of sids) {
      const client = await ZooKeeper.connect(`127.0.0.1:${clientPort(sid)}`);
      trees.push(await treeOf(client));
      await client.close();
    }
    const count = acknowledged.reduce((sum, { size }) => sum + size, 0);
    console.log(
      `leaders ${leaders.join(' ')}; ${count} nodes written; followers that failed under an Apache leader: ` +
        `${damagedCount}; files in ${dir}`,
    );
    for (const [index, tree] of trees.entries()) {
      const lost = acknowledged.flatMap((writes) => missingFrom(tree, writes));
      expect(lost, `server ${index + 1} has lost acknowledged writes`).toEqual([]);
      expect(tree, `servers 1 and ${index + 1} differ`).toEqual(trees[0]);
    }
    expect(count).toBeGreaterThan(20 * KILLS);
    expect(haveBothLed()).toBe(true);
    rmSync(dir, { recursive: true });
  } finally {
    ending.abort();
    for (const server of running.values()) await server.stop();
  }
});
