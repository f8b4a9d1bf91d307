/** The worlds that this operating system cannot have. Commands, the worlds themselves and `doctor` all ask here. */

import type { WorldName } from '../../interfaces/world.ts';
import type { RunningCluster } from '../../plan/plan.ts';
import { HarnessError } from '../../support/harness-error.ts';

export interface Obstacle {
  readonly why: string;
  readonly remedy: string;
}

const LACKING_ON_WINDOWS = {
  process: 'Windows has no signals and process groups with which to pause and kill nodes',
  namespace: 'Windows has no network namespaces',
  container: 'containers share paths and sockets with the harness, and those of Windows do not fit',
  running: 'Windows has no sh for the commands of --kill, --start, --pause and --resume',
} as const satisfies Record<Exclude<WorldName, 'simulation'>, string>;

/** Undefined if the world can work here. A running cluster needs nothing unless it has commands for faults. */
export function whyNotOnPlatform(world: WorldName, running?: RunningCluster): Obstacle | undefined {
  if (process.platform !== 'win32' || world === 'simulation') return undefined;
  if (world === 'running' && Object.keys(running?.commands ?? {}).length === 0) return undefined;
  return {
    why: LACKING_ON_WINDOWS[world],
    remedy: 'Run Umpire in WSL (Windows Subsystem for Linux), or use --world simulation.',
  };
}

/** Throws a HarnessError if the world cannot work here. */
export function requireWorld(world: WorldName, running?: RunningCluster): void {
  const obstacle = whyNotOnPlatform(world, running);
  if (obstacle === undefined) return;
  const message = `The ${world} world does not work on Windows.`;
  throw new HarnessError('not-on-this-platform', message, obstacle.remedy, obstacle.why);
}
