/** A large application takes hundreds of megabytes, and a run restarts it dozens of times. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { outside } from '../../../src/harness/world/programs/guest.ts';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { written } from '../../support/programs/written.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');
const heapMb = () =>
  outside(() => {
    collect();
    return process.memoryUsage().heapUsed / 1e6;
  });

test('a killed process frees its memory, despite its timers, connections and subscriptions', async () => {
  const file = written(`const big = new Array(5e6).fill(1.5);
    setInterval(() => big.length, 3_600_000);
    require('diagnostics_channel').subscribe('news', () => big.length);
    require('http').createServer(() => big.length).listen(80);
    require('http').get('http://127.0.0.1').on('error', () => big.length);`);
  const [{ value: growthMb }] = await simulate({}, async (sim) => {
    const program = sim.spawn(file);
    await sim.sleep(100);
    const firstMb = heapMb();
    for (let count = 0; count < 6; count++) {
      await program.kill();
      program.start();
      await sim.sleep(100);
    }
    return heapMb() - firstMb;
  });
  // One process takes 40 MB.
  expect(growthMb).toBeLessThan(100);
});
