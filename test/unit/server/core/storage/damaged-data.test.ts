import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../../src/base/prng.ts';
import { salvageDirectory } from '../../../../../src/server/core/storage/damaged-directory.ts';
import { directoriesOf } from '../../../../../src/server/core/storage/directory.ts';
import {
  encodeEpoch,
  LOG_HEADER_SIZE_BYTES,
  logEntrySizeBytes,
} from '../../../../../src/wire/storage.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';
import { CrashDisk } from '../../../../support/server/crash-disk.ts';
import { TICK_MS, Trio } from '../../../../support/server/damaged-disks.ts';
import { configOf } from '../../../../support/server/scripted-ensemble.ts';
import {
  DATA,
  ModelTarget,
  payloadOf,
  StorageLife,
} from '../../../../support/server/storage-rig.ts';

const LOG = `${DATA}/log.100000001`;
const nothing = (): void => undefined;
const data = Uint8Array.of(7);
const ENTRY_BYTES = logEntrySizeBytes(payloadOf({ zxid: zxidOf(1, 1), data }));
const endOf = (count: number): number => LOG_HEADER_SIZE_BYTES + count * ENTRY_BYTES;

/** A life that has flushed three transactions of the epoch, one by one. */
function written(disk = new CrashDisk(), epoch = 1): StorageLife {
  const life = new StorageLife(disk, { config: { preallocationSizeBytes: 512 } });
  const { storage } = life;
  life.recover();
  storage.saveAcceptedEpoch(epoch, () => storage.saveCurrentEpoch(epoch, nothing));
  life.run();
  for (const zxid of [1, 2, 3].map((counter) => zxidOf(epoch, counter))) {
    storage.append(zxid, payloadOf({ zxid, data }));
    storage.flush();
    life.run();
  }
  return life;
}

const bytesOf = (disk: CrashDisk, path = LOG): Uint8Array => disk.content(path) as Uint8Array;
const flip = (disk: CrashDisk, at: number, path = LOG): void =>
  disk.put(
    path,
    bytesOf(disk, path).map((byte, index) => (index === at ? byte ^ 1 : byte)),
  );
const lossOf = (disk: CrashDisk): string | undefined => {
  const result = new StorageLife(disk).tryRecover();
  return result?.ok === false && result.isLoss ? result.reason : undefined;
};

describe('recovery', () => {
  it('finds a flipped bit anywhere before the last write, directly after a crash', () => {
    const { disk } = written();
    for (let at = LOG_HEADER_SIZE_BYTES; at < endOf(2); at++) {
      flip(disk, at);
      expect(lossOf(disk)).toMatch(/damaged at .* durable up to 0x100000002/);
      flip(disk, at);
    }
  });

  it('takes a bad last write for torn after a crash, and keeps its bytes', () => {
    const { disk } = written();
    flip(disk, endOf(3) - 5);
    const torn = bytesOf(disk).slice(endOf(2), endOf(3));
    expect(new StorageLife(disk).recover().lastZxid).toBe(zxidOf(1, 2));
    expect(disk.content(`/data/aside.1.torn/log.100000001.from-${endOf(2)}`)).toEqual(torn);
  });

  it('takes a bad last write for damage after a clean stop', () => {
    const life = written();
    life.storage.close(nothing);
    life.run();
    flip(life.disk, endOf(3) - 5);
    expect(lossOf(life.disk)).toMatch(/durable up to 0x100000003/);
  });

  it('finds damage in a log without link, seal and witness', () => {
    const { disk } = written();
    disk.drop(`${DATA}/witness`);
    disk.put(LOG, bytesOf(disk).slice(0, endOf(3)).fill(0, 8, 16));
    flip(disk, endOf(1) + 9);
    expect(lossOf(disk)).toMatch(/whole transactions follow/);
  });

  it('finds damage in a log whose witness was removed after a clean stop', () => {
    const life = written();
    life.storage.close(nothing);
    life.run();
    life.disk.drop(`${DATA}/witness`);
    flip(life.disk, endOf(1) + 9);
    expect(lossOf(life.disk)).toMatch(/whole transactions follow/);
  });

  it('finds the lost end of an epoch, which no learner gets either', () => {
    const { disk } = written();
    const life = new StorageLife(written(disk, 2).disk, { config: { snapshotSizeFactor: 100 } });
    life.recover();
    const counts: number[] = [];
    for (const count of [3, 2]) {
      disk.put(LOG, bytesOf(disk).slice(0, endOf(count)));
      life.storage.readHistory(zxidOf(1, 1), (txns) => counts.push(txns.length));
      life.run();
    }
    expect(counts).toEqual([6, 0]);
    expect(lossOf(disk)).toMatch(/continues 0x100000003/);
  });

  it('keeps a promise whose digit has changed, and refuses a raised current epoch', () => {
    const life = written();
    life.storage.saveAcceptedEpoch(3, nothing);
    life.run();
    life.disk.put(`${DATA}/acceptedEpoch`, encodeEpoch(1));
    expect(new StorageLife(life.disk).recover().acceptedEpoch).toBe(3);
    life.disk.put(`${DATA}/currentEpoch`, encodeEpoch(3));
    expect(lossOf(life.disk)).toMatch(/currentEpoch holds 3/);
  });

  it('begins without data only once after `initialize`, with db.autocreate=false', () => {
    const disk = new CrashDisk();
    const starts = () =>
      new StorageLife(disk, { config: { createsDatabase: false } }).tryRecover()?.ok;
    expect([starts(), starts()]).toEqual([false, false]);
    disk.put('/data/initialize', new Uint8Array(0));
    expect([starts(), starts()]).toEqual([true, true]);
    for (const name of disk.names(DATA)) disk.drop(`${DATA}/${name}`);
    expect(starts()).toBe(false);
  });
});

it('a truncation warns, and keeps what it cuts', () => {
  const life = written();
  const cut = bytesOf(life.disk).slice(endOf(1), endOf(3));
  life.storage.truncate(zxidOf(1, 1), nothing);
  life.run();
  const kept = `/data/aside.1.truncated/log.100000001.from-${endOf(1)}`;
  expect(life.logged).toEqual([{ level: 'warn', message: expect.stringContaining(kept) }]);
  expect(life.disk.content(kept)).toEqual(cut);
});

it('a salvage can be repeated after a power loss at each step', () => {
  const config = { ...configOf(1, 0), dataDir: '/data', dataLogDir: '/data' };
  const salvage = (disk: CrashDisk, steps: number): boolean => {
    const sequence = salvageDirectory(directoriesOf(config), new ModelTarget(), {
      config,
      log: nothing,
    });
    let turn = sequence.next();
    for (let step = 0; step < steps && !turn.done; step++)
      turn = sequence.next(disk.execute(turn.value));
    return turn.done === true;
  };
  for (let steps = 0, isDone = false; !isDone; steps++) {
    const { disk } = written();
    flip(disk, endOf(2) - 5);
    const damaged = bytesOf(disk);
    isDone = salvage(disk, steps);
    disk.crash('random', new Prng(steps));
    if (!isDone && lossOf(disk) !== undefined) salvage(disk, 1000);
    expect(new StorageLife(disk).recover().lastZxid).toBe(zxidOf(1, 1));
    const kept = disk.below('/data').map((name) => disk.content(`/data/${name}/log.100000001`));
    expect(kept).toContain(damaged);
  }
});

describe('a member with a damaged log', () => {
  /** Servers 1 and 2 have acknowledged writes without server 3. All are down. */
  function damagedFirst(seed: number): Trio {
    const trio = new Trio(new Prng(seed));
    trio.start(1, 2);
    trio.awaitServing(1, 2);
    trio.write(1, 3);
    trio.losePower(1, 2);
    flip(trio.disk(1), 40, '/1/version-2/log.100000001');
    return trio;
  }
  const witnessOf = (trio: Trio): string =>
    new TextDecoder().decode(bytesOf(trio.disk(1), '/1/version-2/witness'));

  it('forms no quorum after a power loss at any flush of its healing, and keeps its promise', () => {
    for (let flushes = 1; ; flushes++) {
      const trio = damagedFirst(flushes);
      trio.start(1, 2, 3);
      trio.interrupt(1, flushes, () => trio.awaitServing(1));
      trio.losePower(1, 2, 3);
      expect(witnessOf(trio)).not.toContain('acceptedEpoch=0');
      trio.start(1, 3);
      trio.pass(2 * TICK_MS);
      if (trio.ensemble.core(3).roleName === 'looking') continue;
      expect(trio.ensemble.transcript.join('\n')).toMatch(/2 → 1 {2}INFORM 0x200000001 type=-1/);
      trio.expectWhole(1, 3);
      return;
    }
  });

  it('does not heal from a leader that has lost its quorum, and does not keep it in office', () => {
    const trio = damagedFirst(1);
    const { ensemble } = trio;
    trio.start(2, 3);
    trio.awaitServing(2, 3);
    trio.start(1);
    // The third server fails at its next flush, which is that of the barrier.
    expect(trio.interrupt(3, 1, () => trio.awaitServing(1))).toBe(true);
    trio.losePower(3);
    trio.pass(30 * TICK_MS);
    expect(ensemble.transcript.join('\n')).toMatch(
      /OBSERVERINFO \S+ sid=-1001.*2 → 1 {2}UPTODATE/s,
    );
    expect([ensemble.core(1).roleName, ensemble.core(2).roleName]).toEqual(['looking', 'looking']);
    expect(witnessOf(trio)).toContain('health=healing');
    trio.start(3);
    trio.expectWhole(1, 2, 3);
  });
});
