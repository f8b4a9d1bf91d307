/**
 * Cleans up after the harness, even if that is killed with SIGKILL. A shell knows the process groups of servers and a temporary
 * folder. When its pipe from the harness ends, it ends those processes, and removes their shared memory and the folder. Windows
 * has no such shell.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';

/** Matches the lines of /proc/PID/maps that name shared memory. */
const SHARED = ' /(dev/shm/|SYSV)';

/**
 * Servers get two seconds to end by themselves. Their children may have left the group, and may be paused. The removal of the
 * folder is tried again, because other shells unmount the disks in it at the same time.
 */
const SCRIPT = `
folder=$1
groups=""
mapped=""
while read -r verb value; do
  case $verb in
    add) groups="$groups $value" ;;
    remove)
      rest=""
      for group in $groups; do [ "$group" = "$value" ] || rest="$rest $group"; done
      groups="$rest" ;;
    mapped) mapped="$mapped$value\n" ;;
    keep) folder="" ;;
  esac
done
descendants() {
  for child in $(grep -l "^PPid:.$1$" /proc/[0-9]*/status | cut -d/ -f3); do
    echo "$child"
    descendants "$child"
  done
}
signal() {
  result=1
  for group in $groups; do kill "-$1" "-$group" && result=0; done
  return $result
}
children=$(for group in $groups; do descendants "$group"; done)
mapped="$mapped$(for pid in $groups $children; do grep -E '${SHARED}' "/proc/$pid/maps"; done)"
signal TERM
signal CONT
kill -CONT $children
for turn in 1 2 3 4 5 6 7 8 9 10; do signal 0 && sleep 0.2; done
signal KILL
kill -KILL $children
printf '%s\\n' "$mapped" | sh -c "$2"
[ -z "$folder" ] || rm -rf "$folder" || { sleep 2; rm -rf "$folder"; }
`;

function sharedMemoryOf(pid: number): string[] {
  try {
    const lines = readFileSync(`/proc/${pid}/maps`, 'utf8').split('\n');
    return lines.filter((line) => line.match(SHARED));
  } catch {
    // The process has ended, or the host is not Linux.
    return [];
  }
}

export class Watchdog {
  readonly #shell: ChildProcess;
  readonly #hasSharedMemory: boolean;

  /**
   * `removeSharedMemory` is a shell script that runs after the servers have ended. Its input is the lines of /proc/PID/maps
   * for the shared memory that they had mapped. Only the script knows which of it the servers made themselves.
   */
  constructor(folder = '', removeSharedMemory = '') {
    this.#hasSharedMemory = removeSharedMemory !== '';
    this.#shell = spawn('sh', ['-c', SCRIPT, 'watchdog', folder, removeSharedMemory], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    this.#shell.on('error', () => {}).unref();
    (this.#shell.stdin as Socket | null)?.on('error', () => {}).unref();
  }

  /** `group`: the pid of the process that leads it. */
  add(group: number): void {
    this.#shell.stdin?.write(`add ${group}\n`);
  }

  remove(group: number): void {
    this.#shell.stdin?.write(`remove ${group}\n`);
  }

  /** Call this before a kill, because a killed server leaves its shared memory behind. */
  noteSharedMemory(listProcesses: () => readonly number[]): void {
    if (!this.#hasSharedMemory) return;
    for (const line of new Set(listProcesses().flatMap(sharedMemoryOf)))
      this.#shell.stdin?.write(`mapped ${line}\n`);
  }

  /** Ends the processes that are left. The caller removes the folder. */
  close(): void {
    this.#shell.stdin?.end('keep\n');
  }
}
