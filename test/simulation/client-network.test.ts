/** The probe that verifies how a client's network is. */
import { expect, test } from 'vitest';
import { perform } from '../../src/base/task.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { SimulationWorld } from '../../src/harness/world/simulation/simulation-world.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { register } from '../../workloads/register/workload.ts';

test('a network that fails for moments is seen as such, also if a new process replaces the client', () => {
  const plan = generatePlan({
    ...{ seed: 'c11e47', nemesis: [], nodes: 3, workload: register },
    ...{ concurrency: 1, timeLimitMs: 1000, world: 'simulation' },
  });
  const world = new SimulationWorld({ plan, system: zookeeper });
  const open = (label: string) =>
    world.connect({ id: 1, servers: [1], sessionTimeoutMs: 4000, label });
  const probe = (meanwhile = (): unknown => undefined): string => {
    let seen = '';
    perform(world.probe({ probe: 'network', client: 1 }), ({ state }) => {
      seen = state;
    });
    meanwhile();
    world.drive(() => seen !== '');
    return seen;
  };
  // No server runs, so the client sends nothing that would lose its connection again.
  open('first');
  perform(world.inject({ action: 'disconnect', client: 1, everyMs: 400 }), () => {});
  expect(probe(() => open('second'))).toBe('unstable');
  perform(world.inject({ action: 'connect', client: 1 }), () => {});
  expect(probe()).toBe('open');
});
