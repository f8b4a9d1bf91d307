/** A second engine, and the path that users take: without UMPIRE_BASE_IMAGE, the images are built on the Dockerfile's base. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodePackage, packHostBase } from '../../src/harness/world/container/image-base.ts';
import { podmanMissing, startPodman } from '../support/container/own-podman.ts';
import { example, runStack } from '../support/stacks/run.ts';

test('on Podman with the default base, clients in Python reach a leader that is cut off, and get a stale read', async ({
  skip,
}) => {
  skip(podmanMissing !== undefined, podmanMissing);
  // Podman does one thing at a time, which takes long on a busy host.
  vi.stubEnv('UMPIRE_ENGINE_TIMEOUT_MS', '120000');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { engine, environment, enter } = await startPodman();
  const { docker } = engine;
  const packed = docker.getImage(await packHostBase(docker, nodePackage));
  await packed.tag({ repo: 'node', tag: '26-slim' });

  const { output } = await runStack(
    example('compose/stale-leader.ts'),
    '--nemesis partition-one --concurrency 3',
    { ...environment, UMPIRE_BASE_IMAGE: undefined },
    enter,
  );
  expect(output).toMatch(/building umpire-tools:\w+ from node:26-slim/);
  expect(output).not.toContain('packed from this host');
  expect(output).toContain('Not linearizable');
  expect(await docker.listContainers({ all: true })).toEqual([]);
});
