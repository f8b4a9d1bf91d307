/** Names a process, so that another one can tell later whether it has ended. */
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';

/** Pids and start times can be compared only within one boot and one pair of namespaces. Without /proc the host's name stands in. */
function placeOfPids(): string {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim();
    return `${boot} ${namespaceOf('pid')} ${namespaceOf('time')}`;
  } catch {
    return hostname();
  }
}

function namespaceOf(kind: string): string {
  try {
    return readlinkSync(`/proc/self/ns/${kind}`);
  } catch {
    return '';
  }
}

/** `start` is in clock ticks since the boot: pids are reused, but pairs with it are not. */
function statOf(pid: number): { readonly state?: string; readonly start?: string } {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] as string, start: fields[19] as string };
  } catch {
    return {};
  }
}

export function ownerOf(pid: number): string {
  return `${placeOfPids()}/${pid}/${statOf(pid).start ?? ''}`;
}

/** A process of another machine, boot or pid namespace cannot be seen from here, so its state is `unknown`. */
export function ownerState(owner: string): 'alive' | 'dead' | 'unknown' {
  const [place, pid, started] = owner.split('/');
  if (place !== placeOfPids()) return 'unknown';
  const { state, start } = statOf(Number(pid));
  if (start !== undefined) return start === started && state !== 'Z' ? 'alive' : 'dead';
  try {
    process.kill(Number(pid), 0);
    return 'alive';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM' ? 'alive' : 'dead';
  }
}
