/** Windows is only pretended here. test/process/windows.test.ts tests the commands. */
import { beforeEach, expect, test, vi } from 'vitest';
import { promised } from '../../../../../src/harness/support/promised.ts';
import { ContainerWorld } from '../../../../../src/harness/world/container/container-world.ts';
import { enterNamespaces } from '../../../../../src/harness/world/namespace/enter.ts';
import { NamespaceWorld } from '../../../../../src/harness/world/namespace/namespace-world.ts';
import { ProcessWorld } from '../../../../../src/harness/world/process/process-world.ts';
import { RunningWorld } from '../../../../../src/harness/world/running/running-world.ts';
import { NodeProcessWorld } from '../../../../../src/systems/maelstrom/world/process-world.ts';
import { zookeeper } from '../../../../../src/systems/zookeeper/system.ts';

beforeEach(() => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
});

const refusal = {
  code: 'not-on-this-platform',
  advice: expect.stringMatching(/WSL.*--world simulation/),
};
const options = { system: zookeeper, cluster: { nodes: 1 }, seed: '1' };
const running = { nodes: ['127.0.0.1:1'], commands: {} };

test.each([ProcessWorld, NamespaceWorld, ContainerWorld, NodeProcessWorld, RunningWorld])(
  'on Windows, %o cannot be made',
  (World) => {
    const all = { ...options, running: { ...running, commands: { kill: 'true' } } };
    expect(() => Reflect.construct(World, [all])).toThrow(expect.objectContaining(refusal));
  },
);

test('on Windows, namespaces cannot be entered', async () => {
  await expect(enterNamespaces()).rejects.toMatchObject(refusal);
});

test('on Windows, a running cluster without commands can be tested', async () => {
  const world: RunningWorld = Reflect.construct(RunningWorld, [{ ...options, running }]);
  expect(world.name).toBe('running');
  await promised(world.stop());
});
