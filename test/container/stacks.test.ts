/** Services from an image that is made of this host's programs. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { packHostBase } from '../../src/harness/world/container/image-base.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import { LISTS, runStack } from '../support/stacks/run.ts';

const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' });
let sandbox: Sandbox;

beforeEach(async ({ skip }) => {
  skip(engineMissing !== undefined, engineMissing);
  sandbox ??= await openSandbox();
});

test('PostgreSQL and Redis run from an image, and come back after their faults', async () => {
  const image = await packHostBase(sandbox.engine.docker, {
    name: `test-${randomUUID()}`,
    needed: ['sh', 'rm', 'locale', 'redis-server', 'redis-check-aof'],
    wanted: [],
    trees: [
      ...['bin/postgres', 'bin/initdb', 'lib/plpgsql.so', 'lib/dict_snowball.so'].map(
        (file) => `/usr/lib/postgresql/*/${file}`,
      ),
      ...['/usr/share/postgresql', '/usr/share/zoneinfo/Etc', '/etc/passwd'],
    ],
  });
  onTestFinished(() => void docker('rmi', image));
  const { output, verified } = await runStack(LISTS, '--workload images --nodes 1', {
    IMAGE: image,
  });
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(['db-power-loss', 'queue-kill']);
});
