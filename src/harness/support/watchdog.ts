/**
 * Cleans up after the harness, even if that is killed with SIGKILL. A shell knows the process groups of servers and a temporary
 * folder. When its pipe from the harness ends, it ends those processes and removes the folder. Windows has no such shell.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/**
 * Servers get two seconds to end by themselves, because a killed database leaves its shared memory behind. The removal is tried
 * again, because other shells unmount the disks in the folder at the same time.
 */
const SCRIPT = `
folder=$1
groups=""
while read -r verb group; do
  rest=""
  for other in $groups; do [ "$other" = "$group" ] || rest="$rest $other"; done
  groups="$rest"
  [ "$verb" = add ] && groups="$groups $group"
  [ "$verb" = keep ] && folder=""
done
signal() {
  result=1
  for group in $groups; do kill "-$1" "-$group" 2>/dev/null && result=0; done
  return $result
}
signal TERM
signal CONT
for turn in 1 2 3 4 5 6 7 8 9 10; do signal 0 && sleep 0.2; done
signal KILL
[ -z "$folder" ] || rm -rf "$folder" || { sleep 2; rm -rf "$folder"; }
`;

export class Watchdog {
  readonly #shell: ChildProcess;

  constructor(folder = '') {
    this.#shell = spawn('sh', ['-c', SCRIPT, 'watchdog', folder], {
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

  /** Ends the processes that are left. The caller removes the folder. */
  close(): void {
    this.#shell.stdin?.end('keep\n');
  }
}
