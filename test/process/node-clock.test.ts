/** Clock faults of this project's servers, which need no libfaketime, and of other programs. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { zk } from '../../src/client/core/zk.ts';
import type { System } from '../../src/harness/interfaces/system.ts';
import { promised } from '../../src/harness/support/promised.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { faketimeClock } from '../../src/harness/world/real/clock-fault.ts';
import { nodeClock } from '../../src/harness/world/real/node-clock.ts';
import { umpireProcesses } from '../../src/systems/zookeeper/system.ts';
import { rigCluster, run, until, WorldRig } from '../support/harness/world-rig.ts';
import { openServerBundle } from '../support/process/server-bundle.ts';

const DAY_MS = 86_400_000;
const bundle = await openServerBundle();
afterAll(() => bundle.remove());

const daysAhead = (wallMs: number): number => Math.round((wallMs - Date.now()) / DAY_MS);

test('every way to ask Date for the time is moved, and given dates are not', () => {
  const directory = join(bundle.directory(), 'with a space');
  mkdirSync(directory, { recursive: true });
  const clock = nodeClock(directory);
  clock.set({ offsetMs: 3 * DAY_MS, ratePerMille: 1000, ageMs: 0 });
  const script = `JSON.stringify({
    moved: [Date.now(), +new Date(), Date.parse(Date()), +new (class extends Date {})()],
    kept: [+new Date(5), fs.statSync('.').mtime instanceof Date, process.noDeprecation],
  })`;
  const env = clock.environment({ NODE_OPTIONS: '--no-deprecation' });
  const text = execFileSync(process.execPath, ['-p', script], { env, encoding: 'utf8' });
  const { moved, kept } = JSON.parse(text) as { moved: number[]; kept: unknown[] };
  expect(moved.map(daysAhead)).toEqual([3, 3, 3, 3]);
  expect(kept).toEqual([5, true, true]);
});

test('Intl and Temporal.Now are moved too', (context) => {
  const clock = nodeClock(bundle.directory());
  clock.set({ offsetMs: 3 * DAY_MS, ratePerMille: 1000, ageMs: 0 });
  const script = `globalThis.Temporal ? JSON.stringify([
    Temporal.Now.instant().epochMilliseconds, Temporal.Now.zonedDateTimeISO().epochMilliseconds,
    Date.parse(Temporal.Now.plainDateTimeISO('UTC').toString() + 'Z'),
    Date.parse(new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'medium' }).format()),
  ]) : 'null'`;
  const flags = 'Temporal' in globalThis ? [] : ['--harmony-temporal'];
  const options = { env: clock.environment(), encoding: 'utf8' } as const;
  const moved = JSON.parse(execFileSync(process.execPath, [...flags, '-p', script], options));
  if (moved === null) context.skip('this Node.js has no Temporal');
  expect(moved.map(daysAhead)).toEqual([3, 3, 3, 3]);
});

test('libfaketime moves the clock of another program', (context) => {
  const clock = faketimeClock(bundle.directory()) ?? context.skip('libfaketime is not installed');
  clock.set({ offsetMs: 3 * DAY_MS, ratePerMille: 1000, ageMs: 0 });
  const seconds = execFileSync('date', ['+%s'], { env: clock.environment(), encoding: 'utf8' });
  expect(daysAhead(1000 * Number(seconds))).toBe(3);
});

test('offset and rate outlast a restart, reach the data, and heal', async () => {
  const own = umpireProcesses(bundle.serverFile);
  const system: System = {
    ...own,
    nodes: {
      ...own.nodes,
      program(...args) {
        const program = own.nodes.program(...args);
        return { ...program, environment: { ...program.environment, LD_PRELOAD: '' } };
      },
    },
  };
  const cluster = { ...rigCluster, nodes: 1 };
  const rig = new WorldRig(new ProcessWorld({ cluster, seed: '5eed', system }));
  const awaitOffset = (isRight: (offsetMs: number) => boolean): Promise<void> =>
    until('the probe sees the offset', async () =>
      isRight((await rig.probe({ probe: 'clock', node: 1 })).wallOffsetMs),
    );
  try {
    await promised(rig.world.start());
    await rig.inject({ action: 'set-clock', node: 1, offsetMs: -2 * DAY_MS, ratePerMille: 10_000 });
    await awaitOffset((offsetMs) => offsetMs < -DAY_MS);
    await rig.inject({ action: 'kill', node: 1 });
    await rig.inject({ action: 'start', node: 1 });
    await awaitOffset((offsetMs) => offsetMs < -DAY_MS);
    const before = rig.events.find(({ wallMs }) => daysAhead(wallMs) === -2);
    const after = rig.events.at(-1);
    if (before === undefined || after === undefined) throw new Error('the server wrote no events');
    expect((after.wallMs - before.wallMs) / (after.now - before.now) / 10).toBeCloseTo(1, 0);

    const client = rig.client(1, [1]);
    await run(client, zk.create('/a', new Uint8Array()));
    const isPast = expect.toSatisfy((ctime: bigint) => daysAhead(Number(ctime)) === -2);
    expect(await run(client, zk.getData('/a'))).toMatchObject({
      value: { stat: { ctime: isPast } },
    });

    await rig.inject({ action: 'set-clock', node: 1, offsetMs: 0 });
    await awaitOffset((offsetMs) => Math.abs(offsetMs) < 50);
  } finally {
    await rig.stop();
  }
});
