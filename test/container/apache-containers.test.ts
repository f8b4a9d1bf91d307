/** Apache's servers in containers, alone and beside ours. */
import { beforeAll, describe, expect, test } from 'vitest';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { ContainerWorld } from '../../src/harness/world/container/container-world.ts';
import { DockerHost } from '../../src/harness/world/container/docker-host.ts';
import { umpireServer } from '../../src/systems/zookeeper/hosts/image.ts';
import { prepareApacheImage } from '../../src/systems/zookeeper/hosts/image-apache.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import {
  firstOperations,
  lookedOnWires,
  resultsOf,
  runIn,
  SEED,
  settings,
  workloadNamed,
} from '../support/container/same-results.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import { apacheMissing } from '../support/real-servers/apache.ts';

const missing = engineMissing ?? apacheMissing();
const title = missing === undefined ? '' : ` (not here: ${missing})`;

describe.skipIf(missing !== undefined)(`Apache in containers${title}`, () => {
  let sandbox: Sandbox;
  beforeAll(async () => {
    sandbox = await openSandbox();
  });

  test.each(['apache', 'mixed'] as const)(
    'the same plan gives the same results with a system that is %s',
    async (system) => {
      const plan: Plan = { ...firstOperations(25), system };
      const apache = await prepareApacheImage(sandbox.engine.docker, () => {});
      const own = umpireServer(sandbox.images.server);
      const host = await DockerHost.open({
        ...sandbox.options,
        serverOf: (sid) => (system === 'mixed' && sid % 2 === 1 ? own : apache),
      });
      const world = new ContainerWorld({
        system: zookeeper,
        cluster: plan.cluster,
        seed: SEED,
        host,
      });
      const outcome = await runIn(world, plan);
      const expected = runSimulated(plan, workloadNamed('register'), settings);
      expect(resultsOf(outcome)).toEqual(resultsOf(expected));
      const { checks } = outcome.result;
      expect(checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
      expect(checks.map(({ checker }) => checker)).toContain('tree-agreement');
      expect(lookedOnWires(outcome)).toBeGreaterThan(25);
    },
  );
});
