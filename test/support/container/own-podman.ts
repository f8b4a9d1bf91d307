/** A Podman service for one test, with its own data and network. Nothing can be pulled there, and all of it ends with the test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { type Engine, findEngine } from '../../../src/harness/world/container/docker.ts';
import { newFolder } from '../stacks/run.ts';

/** A conda environment with `podman`, `aardvark-dns` and `docker-compose`. */
const installation = process.env.UMPIRE_TEST_PODMAN ?? '';

export const podmanMissing =
  installation === '' || process.getuid?.() !== 0
    ? 'it needs root, and UMPIRE_TEST_PODMAN as .ci/prepare sets it'
    : undefined;

export interface OwnPodman {
  readonly engine: Engine;
  /** For a command that uses this engine. */
  readonly environment: Readonly<Record<string, string>>;
  /** In front of a command, it runs that command in the engine's network. */
  readonly enter: readonly string[];
}

/** By default, Podman asks for higher limits than a sandbox may grant. */
const settingsIn = (folder: string): string => `[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
runtime = "${installation}/bin/runc"
helper_binaries_dir = ["${installation}/lib/podman", "${installation}/bin"]
[network]
network_backend = "netavark"
network_config_dir = "${folder}/networks"
`;

/** The shell stays, because the first process of a pid namespace has to reap orphans. */
const SERVE = `ip link set lo up && mount -t tmpfs none /run || exit
  podman --root "$HOME/data" --runroot /run/storage system service --time 0 "$0" & wait`;

export async function startPodman(): Promise<OwnPodman> {
  const folder = newFolder();
  const settings = join(folder, '.config/containers');
  mkdirSync(settings, { recursive: true });
  writeFileSync(join(settings, 'containers.conf'), settingsIn(folder));
  writeFileSync(join(settings, 'policy.json'), '{"default":[{"type":"insecureAcceptAnything"}]}');
  const host = `unix://${folder}/engine.sock`;
  const PATH = `${installation}/bin:${process.env.PATH}`;
  const namespaces = ['--net', '--pid', '--mount-proc', '--kill-child'];
  const service = spawn('unshare', [...namespaces, 'sh', '-c', SERVE, host], {
    env: { PATH, HOME: folder, CONTAINERS_CONF: join(settings, 'containers.conf') },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  service.stderr.on('data', (chunk) => {
    log += chunk;
  });
  const closed = once(service, 'close');
  onTestFinished(async () => {
    service.kill('SIGKILL');
    await closed;
  });
  let found: Engine | string = '';
  await expect
    .poll(async () => {
      found = await findEngine([{ source: 'the test', host }]);
      return typeof found === 'string' ? `${found}\n${log}` : 'it answers';
    })
    .toBe('it answers');
  return {
    engine: found as Engine | string as Engine,
    environment: { PATH, DOCKER_HOST: host, DOCKER_BUILDKIT: '0' },
    enter: ['nsenter', '--net', '--target', `${service.pid}`],
  };
}
