/**
 * Runs the present program again in namespaces of its own, for the namespace world. Its nodes get network namespaces
 * below that of the harness. The kernel ends all of it with the first process of the pid namespace, so nothing has to be
 * cleaned up, not even after `kill -9`.
 */

import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { exitWith } from '../../../build/early-exit.ts';
import type { WorldName } from '../../interfaces/world.ts';
import type { RunningCluster } from '../../plan/plan.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { installAdvice } from '../../support/install-advice.ts';
import { SCRATCH } from '../../support/temporary-folder.ts';
import { userNamespaceRemedy } from '../../support/user-namespaces.ts';
import { type Obstacle, requireWorld, whyNotOnPlatform } from '../shared/platform.ts';

/** Names the network namespace that was made for the harness. */
const MARK = 'UMPIRE_NAMESPACE';
/** The same for `enterNetwork`. */
const NETWORK_MARK = 'UMPIRE_NETWORK';

/**
 * The first process of the pid namespace. It waits for the program, removes the temporary files and passes on the exit
 * code. If the pipe from the process that started all this ends first, it kills everything. Interrupts are for the
 * program: a shell without a trap would end with code 130 of its own.
 *
 * Memory in /dev/shm is named by process ids, and these begin at 1 in each pid namespace. A killed server leaves a locked
 * semaphore of libfaketime there, on which a server of a later run would wait for ever.
 */
const INIT = `
export ${MARK}="$(readlink /proc/self/ns/net)"
${SCRATCH}="$(mktemp -d -t umpire-XXXXXX)" || exit 5
export ${SCRATCH}
ip link set lo up
[ ! -d /dev/shm ] || mount -t tmpfs tmpfs /dev/shm
trap : INT TERM
(trap '' INT TERM; read -r _ <&3; kill -9 -1) &
"$@" 3<&-
code=$?
# Disks of nodes are still mounted if everything was killed.
umount -a -i -n -c -l -t fuse.umpire 2>/dev/null
# A process that is being killed may still write.
rm -rf "$${SCRATCH}" 2>/dev/null || rm -rf "$${SCRATCH}"
exit $code
`;

/** For the process world, whose watchdogs have to outlive the harness. The harness is killed when the process outside ends. */
const NETWORK_INIT = `export ${NETWORK_MARK}="$(readlink /proc/self/ns/net)"
exec setpriv --pdeathsig KILL -- "$@"`;

/** Does once everything that the world needs. */
const TRIAL = `set -e
ip link set lo up
ip link add trial0 type bridge
ip link add trial1 type veth peer name trial2
unshare --net sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
`;
const TRIAL_TIMEOUT_MS = 10_000;

const relayed = ['SIGINT', 'SIGTERM', 'SIGWINCH'] as const;

function isMarked(variable: string): boolean {
  const mark = process.env[variable];
  return mark !== undefined && mark === readlinkSync('/proc/self/ns/net');
}

/** Whether this process has network namespaces of its own, in which a `NamespaceWorld` can be made. */
export function isInNamespaces(): boolean {
  return isMarked(MARK);
}

/** Also true after `enterNetwork`. */
export const isInOwnNetwork = (): boolean => isMarked(MARK) || isMarked(NETWORK_MARK);

/**
 * Call this first in the main program of a test that uses the namespace world. Outside of the namespaces it runs the same
 * command line again inside of them, passes on signals and ends this process with the exit code. Inside it returns at
 * once. The program has no network there but the nodes of its tests.
 *
 *     import { enterNamespaces, NamespaceWorld } from 'umpire/harness';
 *     await enterNamespaces();
 *
 * Throws HarnessError where this host forbids it.
 */
export async function enterNamespaces(): Promise<void> {
  requireWorld('namespace');
  if (!isInNamespaces()) await enterNewNamespaces();
}

/** As `enterNamespaces`, but it never returns, also if this process has such namespaces already. */
export async function enterNewNamespaces(): Promise<never> {
  const obstacle = whyNoNamespaces();
  if (obstacle !== undefined) {
    throw new HarnessError(
      'no-namespaces',
      'This host cannot give the nodes network namespaces of their own.',
      obstacle.remedy,
      obstacle.why,
    );
  }
  return await runAgain(unshared(unshareOptions(), INIT), {
    // The last one is the pipe that ends with this process.
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
    env: withSystemPrograms(),
  });
}

/** Runs the same command line again with a network and mounts of its own, but with the process ids of the host. */
export const enterNetwork = (): Promise<never> =>
  runAgain(unshared(networkOptions(), NETWORK_INIT));

const unshared = (options: readonly string[], init: string): string[] => [
  'unshare',
  ...options,
  'sh',
  '-c',
  init,
  'sh',
];

/** Runs the same command line again behind `launcher`, and ends this process with its exit code. */
export function runAgain(launcher: readonly string[], options: SpawnOptions = {}): Promise<never> {
  const own = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const [program = '', ...args] = [...launcher, ...own];
  const child = spawn(program, args, {
    stdio: 'inherit',
    ...options,
    // In a group of its own, so that a signal from the terminal arrives once.
    detached: true,
  });
  return relay(child);
}

/** Never resolves: this process ends with the other. */
function relay(child: ChildProcess): Promise<never> {
  for (const signal of relayed) {
    process.removeAllListeners(signal);
    process.on(signal, () => {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    });
  }
  return new Promise((_, failed) => {
    child.on('error', failed);
    child.on('exit', (code, signal) =>
      exitWith(code ?? 128 + constants.signals[signal ?? 'SIGKILL']),
    );
  });
}

/** A command calls this as soon as it knows its world, before it starts or stores anything. */
export async function enterWorld(world: WorldName, running?: RunningCluster): Promise<void> {
  requireWorld(world, running);
  if (world === 'namespace') await enterNamespaces();
}

/** Only root may make namespaces without a user namespace, in which an ordinary user is root. */
function networkOptions(): readonly string[] {
  const user = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  return [...user, '--net', '--mount'];
}

function unshareOptions(): readonly string[] {
  return [...networkOptions(), '--mount-proc', '--pid', '--fork', '--kill-child'];
}

/** The path of an ordinary user lacks the folders in which `ip` and many servers are. */
export function withSystemPrograms(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
}

let tried: { readonly obstacle: Obstacle | undefined } | undefined;

/** Tries it out, once. Undefined if the namespace world works. */
export function whyNoNamespaces(): Obstacle | undefined {
  const ofPlatform = whyNotOnPlatform('namespace');
  if (ofPlatform !== undefined) return ofPlatform;
  tried ??= { obstacle: findObstacle() };
  return tried.obstacle;
}

function findObstacle(): Obstacle | undefined {
  if (process.platform !== 'linux') {
    return {
      why: `network namespaces exist only on Linux; this is ${process.platform}`,
      remedy: 'use Linux, or --world process',
    };
  }
  const why = tryInNamespaces(TRIAL);
  return why === undefined ? undefined : { why, remedy: remedyFor(why) };
}

/** Runs a shell script in new namespaces. Returns its complaint if it fails. */
export function tryInNamespaces(script: string): string | undefined {
  const { error, status, stderr } = spawnSync(
    'unshare',
    [...unshareOptions(), 'sh', '-c', script],
    {
      encoding: 'utf8',
      timeout: TRIAL_TIMEOUT_MS,
      env: withSystemPrograms(),
    },
  );
  if (status === 0) return undefined;
  return error?.message ?? (stderr.trim() || `exit code ${status}`);
}

function remedyFor(why: string): string {
  if (why.includes('ENOENT')) return installAdvice('util-linux and iproute2');
  if (why.includes('ETIMEDOUT')) return 'try again when this host is less busy';
  if (why.includes('not found')) return installAdvice('iproute2');
  return `without root they need user namespaces: ${userNamespaceRemedy()}`;
}
