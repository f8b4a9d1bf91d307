/** Disk faults in a real world: they are seen from the node's side, and a node that stops for them is not accused. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { defineSystem } from '../../../src/harness/define/define-system.ts';
import { clusterFor } from '../../../src/harness/interfaces/planner.ts';
import type { Injection } from '../../../src/harness/interfaces/world.ts';
import { promised } from '../../../src/harness/support/promised.ts';
import { ProcessWorld } from '../../../src/harness/world/process/process-world.ts';
import { collectExits } from '../../../src/harness/world/shared/listeners.ts';
import { bundledDisk, cannotMount, mountsBelow } from '../../support/disk/disks.ts';

const patiently = { timeout: 60_000 };
const node = 1;

/** One node that runs a shell script, which prints `up` when it is. */
async function startNode(script: string) {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-disk-'));
  const system = defineSystem({
    name: 'shell',
    ports: { none: 1 },
    program: () => ({ command: ['sh', '-ec', script], files: { 'data/id': '1' } }),
    open: () => ({}),
  });
  const world = new ProcessWorld({
    system,
    cluster: clusterFor(system, 1),
    seed: '5eed',
    directory,
    diskProgram: await bundledDisk(),
  });
  let stopped: Promise<string | undefined> | undefined;
  const stop = () => (stopped ??= promised(world.stop()).then(({ error }) => error));
  onTestFinished(async () => {
    await stop();
    rmSync(directory, { recursive: true });
  });
  const path = (name: string): string => join(directory, 'server-1', name);
  const read = (name: string): string =>
    existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '';
  const logged = (line: RegExp) => expect.poll(() => read('server.log'), patiently).toMatch(line);
  const exits = collectExits(world);
  await promised(world.start({ actions: ['power-loss'] }));
  await logged(/up\n$/);
  return {
    world,
    exits,
    stop,
    path,
    read,
    logged,
    inject: (injection: Injection) => promised(world.inject(injection)),
    probe: (probe: 'disk' | 'disk-failure' | 'damage') => promised(world.probe({ probe, node })),
  };
}

const WRITER =
  'echo >>data/log; echo up; until [ -e quit ]; do echo >>data/log; sync data/log; sleep 0.02; done; exit 9';

describe.skipIf(cannotMount)('a real node', () => {
  test('that stops at disk errors is started again, and is accused only of another end', async () => {
    const { exits, inject, probe, logged, path } = await startNode(WRITER);
    for (const failure of ['full', 'write', 'flush'] as const) {
      await inject({ action: 'fail-disk', node, failure });
      expect(await probe('disk-failure')).toMatchObject({ state: failure });
      await logged(/stopped after the injected disk error.*\n$/);
      await inject({ action: 'mend-disk', node });
      expect(await probe('disk-failure')).toMatchObject({ state: 'none' });
      await logged(/\nup\n$/);
    }
    writeFileSync(path('quit'), '');
    await expect.poll(() => exits, patiently).toMatchObject([{ code: 9 }]);
  });

  test('that refuses damaged files gets the intact ones back, and they stay after the run', async () => {
    const { exits, inject, probe, logged, read, stop, path } = await startNode(
      '[ -e good ] || echo precious | tee good >data/f; cmp good data/f; echo up; exec sleep 600',
    );
    for (const damage of ['flip', 'truncate', 'older', 'wipe'] as const) {
      await inject({ action: 'damage', node, damage, seed: 1 });
      expect(await probe('damage')).toMatchObject({ state: 'damaged' });
      await logged(/stopped after the injected disk damage.*\n$/);
      await inject({ action: 'mend-disk', node });
      await logged(/\nup\n$/);
    }
    expect(await stop()).toBeUndefined();
    expect([exits, mountsBelow(path('')), read('data/f')]).toEqual([[], [], 'precious\n']);
  });

  test('is damaged only in the file that a script names', async () => {
    const { world, inject, read } = await startNode(
      '[ -e data/a ] || echo precious | tee data/a data/b data/c data/wal.1; echo up; exec sleep 600',
    );
    const flip = { action: 'damage', node, damage: 'flip' } as const;
    for (const seed of [1, 2, 3]) await inject({ ...flip, seed, file: 'wal' });
    const damaged = ['a', 'b', 'c', 'wal.1'].filter(
      (name) => read(`data/${name}`) !== 'precious\n',
    );
    expect(damaged).toEqual(['wal.1']);
    await inject({ ...flip, seed: 1, file: 'snap' });
    expect(world.machines.disks.whyUnmet({ ...flip, seed: 1 })).toMatch(/path contains "snap"/);
  });

  test('that accepts an older copy keeps it, so that a checker sees the loss', async () => {
    const { world, inject, read, path } = await startNode(
      '[ -e data/f ] || echo old >data/f; echo up; exec sleep 600',
    );
    await promised(world.probe({ probe: 'agreement' }));
    writeFileSync(path('data/f'), 'new');
    await inject({ action: 'damage', node, damage: 'older', seed: 1 });
    await inject({ action: 'mend-disk', node });
    expect(read('data/f')).toBe('old\n');
  });

  test('waits for a slow disk, but its power loss does not', async () => {
    const { inject, probe } = await startNode(WRITER);
    await inject({ action: 'slow-disk', node, delayMs: 100 });
    expect(((await probe('disk')) as { delayMs: number }).delayMs).toBeGreaterThanOrEqual(100);
    await inject({ action: 'slow-disk', node, delayMs: 3_600_000 });
    await inject({ action: 'power-loss', node });
  });

  test('that only writes a pid file at each start is met by no fault', async () => {
    const { world, inject, probe, logged } = await startNode(
      'echo $$ >data/pid; echo up; exec sleep 600',
    );
    const loss = [
      { action: 'power-loss', node },
      { action: 'start', node },
    ] as const;
    world.machines.disks.beginWorkload();
    for (const [fault, heal] of [
      loss,
      loss,
      [
        { action: 'fail-disk', node, failure: 'flush' },
        { action: 'mend-disk', node },
      ],
      [
        { action: 'slow-disk', node, delayMs: 1 },
        { action: 'slow-disk', node, delayMs: 0 },
      ],
    ] as const) {
      await inject(fault);
      await probe('disk');
      await inject(heal);
      await logged(/up\n$/);
      expect(world.machines.disks.whyUnmet(fault)).toMatch(/written nothing|did not flush/);
    }
  });

  test('that ignores an error was met by it, and is owed a restart', async () => {
    const { world, inject, logged } = await startNode(
      'echo up; while echo >>data/log; do sleep 0.02; done; echo ignored; exec sleep 600',
    );
    const full = { action: 'fail-disk', node, failure: 'full' } as const;
    await inject(full);
    await logged(/ignored/);
    await inject({ action: 'mend-disk', node });
    expect([world.machines.disks.whyUnmet(full), world.machines.disks.survivorsOfErrors()]).toEqual(
      [undefined, [node]],
    );
    for (const action of ['kill', 'start'] as const) await inject({ action, node });
    expect(world.machines.disks.survivorsOfErrors()).toEqual([]);
  });
});
