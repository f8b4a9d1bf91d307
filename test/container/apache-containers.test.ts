/** Apache's servers in containers, beside ours. */
import { beforeAll, describe, expect, test } from 'vitest';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { ContainerWorld } from '../../src/harness/world/container/container-world.ts';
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

  test('a mixed ensemble gives the results of the simulation', async () => {
    const plan: Plan = { ...firstOperations(25), system: 'mixed' };
    const apache = await prepareApacheImage(sandbox.engine.docker, () => {});
    const own = umpireServer(sandbox.images.server);
    const host = sandbox.host.withServers({ serverOf: (sid) => (sid % 2 === 1 ? own : apache) });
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
  });
});
