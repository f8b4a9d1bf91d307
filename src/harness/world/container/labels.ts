/**
 * Everything that this project creates in a Docker engine has labels: its run, and the process (and boot)
 * that owns the run. Any run may remove objects whose owner is dead.
 */
import { readFileSync } from 'node:fs';
import { processState } from '../real/process-state.ts';

/** On containers and networks: the run. */
export const RUN_LABEL = 'umpire.run';
export const OWNER_LABEL = 'umpire.owner';
/** On images. */
export const IMAGE_LABEL = 'umpire.image';

/** Boot id of this kernel; a constant if it cannot be read. */
function readBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim();
  } catch {
    return 'unknown';
  }
}

/** Field 22 of /proc/<pid>/stat, in clock ticks since boot: pids are reused, pairs with it are not. */
function startTicks(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
  } catch {
    return undefined;
  }
}

export function ownerOf(pid: number): string {
  return `${readBootId()}/${pid}/${startTicks(pid) ?? ''}`;
}

/** A process of an earlier boot is dead; so are a zombie and a process whose pid has another start. */
export function isOwnerAlive(owner: string): boolean {
  const [bootId, pid = '', start] = owner.split('/');
  if (bootId !== readBootId()) return false;
  const ticks = startTicks(Number(pid));
  if (ticks !== undefined || bootId !== 'unknown')
    return ticks === start && processState(Number(pid)) !== 'dead';
  try {
    process.kill(Number(pid), 0);
    return true;
  } catch {
    return false;
  }
}
