/** The image for users (docker/server). compose.test.ts starts three of them. */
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
      const variables = [
        'ZOO_TICK_TIME=700',
        'ZOO_4LW_COMMANDS_WHITELIST=ruok',
        'JVMFLAGS=-Dzookeeper.extendedTypesEnabled=true',
      ];
      // The server finds a zoo.cfg that exists, as if it were mounted. Until it runs, `status` fails.
      const script = ['sh', '-c', 'zkServer.sh status || exec zkServer.sh start-foreground'];
      docker(
        'run',
        '-d',
        '--name',
        name,
        ...variables.flatMap((one) => ['-e', one]),
        name,
        ...script,
      );
      const format = '{{json .Config.Healthcheck.Test}}';
      const [, ...check] = JSON.parse(docker('inspect', '-f', format, name)) as string[];
      await expect.poll(() => spawnSync('docker', ['exec', name, ...check]).status).toBe(0);
      const seen = "[process.getuid(), fs.readFileSync('/conf/zoo.cfg', 'utf8')].join()";
      expect(docker('exec', name, 'node', '-p', seen)).toMatch(/^1000,[\s\S]*^tickTime=700$/m);
      expect(docker('exec', name, 'zkServer.sh', 'status')).toMatch(/^Mode: standalone$/m);
      // A published port reaches the container's own address, and not its loopback.
      const address = docker(
        'inspect',
        '-f',
        '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
        name,
      );
      const ask = `fetch('http://${address}:8080/commands/ruok').then((one) => console.log(one.status))`;
      expect(docker('exec', name, 'node', '-e', ask)).toBe('200');
      // Only the flag allows a TTL.
      const create = ['zkCli.sh', '-server', '127.0.0.1:2181', 'create', '-t', '9000', '/a'];
      expect(docker('exec', name, ...create)).toContain('/a');
      docker('stop', '--time', '60', name);
      expect(docker('inspect', '-f', '{{.State.ExitCode}}', name)).toBe('0');
    } finally {
      spawnSync('docker', ['rm', '-fv', name]);
      docker('rmi', name);
      rmSync(folder, { recursive: true, force: true });
    }
  },
);
