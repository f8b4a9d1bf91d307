/** Failover after Hadoop's ActiveStandbyElector: its bytes, its order of steps, and the elector on real sockets. */
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  ActiveStandbyElector,
  type FailoverTarget,
  readActiveNodeInfo,
  writeActiveNodeInfo,
  ZooKeeper,
} from '../../../src/api/client.ts';
import { createServer, type EmbeddedServer } from '../../../src/api/server.ts';
import {
  leaveBreadcrumb,
  removeBreadcrumb,
  takeActiveLock,
} from '../../../src/client/core/recipes/failover.ts';
import { toBytes, toText, zk } from '../../../src/client/core/zk.ts';
import { FakeEnsemble } from './fake-ensemble.ts';

describe('ActiveNodeInfo', () => {
  // Encoded by protobufjs from the fields of HAZKInfo.proto.
  it.each([
    [
      '0a096d79636c757374657212036e6e311a0f6e6e312e6578616d706c652e636f6d20d43e28d33e',
      ['mycluster', 'nn1', 'nn1.example.com', 8020, 8019],
    ],
    [
      '0a096d79636c757374657212036e6e321a03e5908d20ffff032801',
      ['mycluster', 'nn2', '名', 65535, 1],
    ],
  ] as const)('has the bytes that Hadoop writes: %s', (hex, values) => {
    const [nameserviceId, namenodeId, hostname, port, zkfcPort] = values;
    const info = { nameserviceId, namenodeId, hostname, port, zkfcPort };
    expect(Buffer.from(writeActiveNodeInfo(info)).toString('hex')).toBe(hex);
    expect(readActiveNodeInfo(Buffer.from(hex, 'hex'))).toEqual(info);
  });

  it('is read past unknown fields, and not from other data', () => {
    const info = writeActiveNodeInfo({
      nameserviceId: 'c',
      namenodeId: 'n',
      hostname: 'h',
      port: 1,
      zkfcPort: 2,
    });
    const unknown = [0x30, 0x05, 0x3a, 0x01, 0x61, 0x45, 1, 2, 3, 4, 0x49, 1, 2, 3, 4, 5, 6, 7, 8];
    expect(readActiveNodeInfo(Uint8Array.from([...info, ...unknown]))).toMatchObject({ port: 1 });
    for (let length = 0; length < info.length; length++) {
      expect(readActiveNodeInfo(info.subarray(0, length))).toBeUndefined();
    }
    for (const other of [null, toBytes('hello'), new Uint8Array(40).fill(0xff)]) {
      expect(readActiveNodeInfo(other)).toBeUndefined();
    }
  });
});

describe('the lock of the active process', () => {
  const DIR = '/hadoop-ha';
  const data = (name: string) => toBytes(name) as Uint8Array;

  it('reports the earlier process until that one has removed its breadcrumb', () => {
    const fake = new FakeEnsemble();
    fake.run(1, zk.create(DIR));
    const become = (session: number, name: string) => {
      const lock = fake.run(session, takeActiveLock(zk, DIR, data(name)));
      if (lock !== undefined) fake.run(session, leaveBreadcrumb(zk, lock));
      return lock === undefined ? 'standby' : (toText(lock.earlier ?? null) ?? 'nothing to fence');
    };
    expect(become(1, 'nn1')).toBe('nothing to fence');
    expect(become(2, 'nn2')).toBe('standby');
    expect(become(1, 'nn1')).toBe('nothing to fence');
    fake.expire(1);
    expect(become(2, 'nn2')).toBe('nn1');
    // The first one must not remove the breadcrumb of the second one.
    fake.run(3, removeBreadcrumb(zk, DIR, data('nn1')));
    fake.expire(2);
    expect(become(3, 'nn1')).toBe('nn2');
    fake.run(3, removeBreadcrumb(zk, DIR, data('nn1')));
    fake.expire(3);
    expect(become(4, 'nn2')).toBe('nothing to fence');
  });

  it('is taken once although answers are lost', () => {
    for (let seed = 0; seed < 200; seed++) {
      const fake = new FakeEnsemble({ seed: `lost-${seed}`, lossPerMille: 300 });
      fake.fates = ['ok', 'ok'];
      fake.run(9, zk.create(DIR));
      fake.run(9, zk.create(`${DIR}/ActiveBreadCrumb`, 'nn0'));
      const active: string[] = [];
      for (const session of [1, 2]) {
        const name = `nn${session}`;
        fake.start(
          session,
          (function* () {
            const lock = yield* takeActiveLock(zk, DIR, data(name));
            if (lock === undefined) return;
            expect(toText(lock.earlier ?? null)).toBe('nn0');
            yield* leaveBreadcrumb(zk, lock);
            active.push(name);
          })(),
          ({ error }) => {
            if (error !== undefined) throw error;
          },
        );
      }
      fake.settle();
      expect(active).toHaveLength(1);
      expect(toText(fake.nodes.get(`${DIR}/ActiveBreadCrumb`)?.data ?? null)).toBe(active[0]);
    }
  });
});

describe('the elector', () => {
  const DIR = '/hadoop-ha/mycluster';
  const events: string[] = [];
  let server: EmbeddedServer;
  beforeAll(async () => {
    server = await createServer();
  });
  afterAll(() => server.close());

  async function join(name: string, more: Partial<FailoverTarget> = {}) {
    const client = await ZooKeeper.connect(server.connectString);
    const note = (what: string) => async () => void events.push(`${name} ${what}`);
    const candidacy = new ActiveStandbyElector(client, DIR).join(toBytes(name) as Uint8Array, {
      fence: async (earlier) => void events.push(`${name} fences ${toText(earlier)}`),
      becomeActive: note('is active'),
      becomeStandby: note('stands by'),
      enterNeutralMode: () => void events.push(`${name} is neutral`),
      ...more,
    });
    return { client, ...candidacy };
  }
  async function happens(...expected: readonly string[]): Promise<void> {
    await expect.poll(() => [...events]).toEqual(expected);
    events.length = 0;
  }

  it('fences after a failure, not after a good end, and lets others try if it cannot', async () => {
    const first = await join('nn1');
    await happens('nn1 is active');
    const reasons: unknown[] = [];
    const second = await join('nn2', {
      fence: async (earlier) => {
        events.push(`nn2 fences ${toText(earlier)}`);
        if (reasons.length === 0) throw new Error('no route to nn1');
      },
      couldNotBecomeActive: (error) => reasons.push(error),
    });
    await happens('nn2 stands by');
    await first.quit({ needsFencing: true });
    await expect.poll(() => reasons).toEqual([new Error('no route to nn1')]);
    await happens('nn2 fences nn1', 'nn2 fences nn1', 'nn2 is active');

    const third = await join('nn3');
    await happens('nn3 stands by');
    await second.quit();
    await happens('nn3 is active');

    await server.kill();
    await happens('nn3 is neutral');
    await server.start();
    await happens('nn3 is active');
    await third.quit();
    await third.ended;
    for (const { client } of [first, second, third]) await client.close();
  });

  it('has a process fenced that became active while it quit', async () => {
    let isQuitting = false;
    const becomeActive = async () => {
      events.push('nn1 begins');
      await expect.poll(() => isQuitting).toBe(true);
      await delay(300);
      events.push('nn1 is active');
    };
    const first = await join('nn1', { becomeActive });
    await happens('nn1 begins');
    isQuitting = true;
    await first.quit();
    const second = await join('nn2');
    await happens('nn1 is active', 'nn2 fences nn1', 'nn2 is active');
    await second.quit({ needsFencing: true });

    const third = await join('nn3', { fence: () => new Promise(() => events.push('nn3 fences')) });
    await happens('nn3 fences');
    await third.quit();
    for (const { client } of [first, second, third]) await client.close();
  });

  it('ends when its client is closed', async () => {
    const only = await join('nn2');
    await happens('nn2 is active');
    await only.client.close();
    await expect(only.ended).rejects.toThrow('the client was closed');
    await happens('nn2 is neutral');
  });
});
