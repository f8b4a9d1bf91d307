import { expect, test } from 'vitest';
import { zk } from '../../src/client/core/zk.ts';
import { promised } from '../../src/harness/support/promised.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { engineMissing } from '../support/container/sandbox.ts';
import { rigCluster, run, WorldRig } from '../support/harness/world-rig.ts';

test.for(['process', 'container'] as const)(
  'two %s worlds of one process have their own data and their own planted bugs',
  async (name, context) => {
    if (name === 'container' && engineMissing !== undefined) context.skip(engineMissing);
    const deletesWrongVersion = async (zoo: readonly string[]): Promise<boolean> => {
      const cluster = { ...rigCluster, nodes: 1 };
      const plan = { cluster, seed: '5eed', workload: 'register', zoo };
      const rig = new WorldRig(await testbed.makeWorld(name, plan, () => {}));
      try {
        await promised(rig.world.start());
        await expect
          .poll(() => rig.probe({ probe: 'mode', node: 1 }))
          .toMatchObject({ mode: 'standalone' });
        const client = rig.client(1, [1]);
        expect(await run(client, zk.create('/a', new Uint8Array()))).toMatchObject({ ok: true });
        return (await run(client, zk.delete('/a', 7))).ok;
      } finally {
        await rig.stop();
      }
    };
    const zoos = [[], ['delete-ignores-version']];
    expect(await Promise.all(zoos.map(deletesWrongVersion))).toEqual([false, true]);
  },
);
