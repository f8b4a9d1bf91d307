/** Mounts a FUSE device, so that the mount never outlives the harness, and finds out whether this host allows it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { endianness } from 'node:os';
import { text } from 'node:stream/consumers';

export const FUSE_DEVICE = '/dev/fuse';
const CAP_SYS_ADMIN = 1n << 21n;

/** The shell unmounts when its pipe from the harness ends. Force ends the connection also while files are open. */
const GUARD = `
trap '' INT TERM HUP PIPE
mount -i -n -t fuse.umpire -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions,nosuid,nodev,noatime umpire "$1" || exit
exec 3<&-
echo
read -r _
umount -i -n -c -f -l "$1"
`;

/** `directory`: without symbolic links. `launcher` enters the mount namespace. Resolves with the function that unmounts. */
export async function mount(
  device: number,
  directory: string,
  launcher: readonly string[] = [],
): Promise<() => Promise<void>> {
  const [program, ...args] = [...launcher, 'sh', '-c', GUARD, 'sh', directory];
  const guard = spawn(program, args, {
    stdio: ['pipe', 'pipe', 'pipe', device],
    detached: true,
  });
  guard.stdin?.on('error', () => {});
  const ended = Promise.all([
    once(guard, 'close'),
    text(guard.stderr as NodeJS.ReadableStream),
  ]).then(([[code], complaint]) => {
    if (code !== 0) throw new Error(`the disk at ${directory} failed: ${complaint.trim()}`);
  });
  await Promise.race([once(guard.stdout as NodeJS.ReadableStream, 'data'), ended]);
  return () => {
    guard.stdin?.end();
    return ended;
  };
}

/** Why this user cannot have disks in any world, and what helps. */
export function whyNoFuse(
  device = FUSE_DEVICE,
): { readonly why: string; readonly remedy: string } | undefined {
  if (process.platform !== 'linux' || endianness() !== 'LE') {
    return { why: 'disk faults need FUSE of a little-endian Linux', remedy: 'use such a host' };
  }
  try {
    closeSync(openSync(device, 'r+'));
    return undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'EACCES'
      ? {
          why: `${device} is closed to this user`,
          remedy: `run as root, or: sudo chmod 666 ${device}`,
        }
      : {
          why: `${device} cannot be opened (${code})`,
          remedy: 'sudo modprobe fuse; a container needs --privileged',
        };
  }
}

export const NO_RIGHT_TO_MOUNT = 'this user may not mount disks outside of the namespace world';

/** Why this process cannot mount a disk. */
export function whyNoMount(): string | undefined {
  const obstacle = whyNoFuse();
  if (obstacle !== undefined) return `${obstacle.why}; ${obstacle.remedy}`;
  const [, rights = '0'] =
    /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'latin1')) ?? [];
  return (BigInt(`0x${rights}`) & CAP_SYS_ADMIN) === 0n ? NO_RIGHT_TO_MOUNT : undefined;
}
