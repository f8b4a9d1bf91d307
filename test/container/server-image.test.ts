/** The image for users (docker/server). test/long/compose.test.ts starts three of them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { engineMissing } from '../support/container/sandbox.ts';
import { makeServerContext } from '../support/container/server-context.ts';

const title = engineMissing === undefined ? '' : ` (not here: ${engineMissing})`;

function docker(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync('docker', words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`docker ${words.join(' ')}: ${stderr}${stdout}`);
  return stdout.trim();
}

test.skipIf(engineMissing !== undefined)(
  `the image serves without rights, with variables, and stops cleanly${title}`,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'umpire-image-'));
    const name = folder.split('/').at(-1)?.toLowerCase() ?? '';
    const { dockerfile, context, base } = await makeServerContext(folder);
    docker(
      'build',
      '-q',
      '-t',
      name,
      '-f',
      dockerfile,
      '--build-arg',
      `BASE_IMAGE=${base}`,
      context,
    );
    try {
      docker('run', '-d', '--name', name, '-e', 'ZOO_TICK_TIME=700', name);
      const format = '{{json .Config.Healthcheck.Test}}';
      const [, ...check] = JSON.parse(docker('inspect', '-f', format, name)) as string[];
      await expect.poll(() => spawnSync('docker', ['exec', name, ...check]).status).toBe(0);
      const seen = "[process.getuid(), fs.readFileSync('/conf/zoo.cfg', 'utf8')].join()";
      expect(docker('exec', name, 'node', '-p', seen)).toMatch(/^1000,[\s\S]*^tickTime=700$/m);
      docker('stop', '--time', '60', name);
      expect(docker('inspect', '-f', '{{.State.ExitCode}}', name)).toBe('0');
    } finally {
      spawnSync('docker', ['rm', '-fv', name]);
      docker('rmi', name);
      rmSync(folder, { recursive: true, force: true });
    }
  },
);
