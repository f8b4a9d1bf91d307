/** Processes as the kernel sees them, not as a signal asked for: which belong to a node, and whether they run. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { basename } from 'node:path';

/** Several processes are paused once all of their threads have stopped. */
export type RunState = 'running' | 'paused' | 'dead';

const POLL_MS = 5;
/** A thread that writes to a slow disk stops only when the write is done. */
const TIMEOUT_MS = 5000;

const ROUNDS_PER_TRY = 20;

const signals = { running: 'SIGCONT', paused: 'SIGSTOP', dead: 'SIGKILL' } as const;

export function processState(...pids: readonly number[]): RunState {
  return stateOf(pids.flatMap(letterReader()));
}

function stateOf(letters: readonly string[]): RunState {
  const living = letters.filter((letter) => !/[ZX]/i.test(letter));
  if (living.length === 0) return 'dead';
  return living.every((letter) => /T/i.test(letter)) ? 'paused' : 'running';
}

/** Without /proc, the function answers from one call of `ps`. */
function letterReader(): (pid: number) => string[] {
  if (existsSync('/proc/self/stat')) return threadLetters;
  const rows = psRows();
  return (pid) => rows.filter((row) => row.pid === pid).map(({ letter }) => letter);
}

/**
 * Sends the signal for a state to all listed processes, until the kernel reports that each of them is in it. Lists
 * them again every time, because a process may start others before the signal reaches it. `group` is a process group
 * that gets the signal first. Resolves with false after five seconds, or where no process is left that could be paused
 * or run. The first signals are sent before it returns.
 */
export async function bringTo(
  state: RunState,
  list: () => readonly number[],
  group?: number,
): Promise<boolean> {
  const giveUpMs = performance.now() + TIMEOUT_MS;
  // Those that have lost their parent since they were listed are not listed again.
  const known = new Set(list());
  if (group !== undefined) signal(-group, signals[state]);
  for (let round = 1; ; round++) {
    const lettersOf = letterReader();
    const living = [...known].filter((pid) => stateOf(lettersOf(pid)) !== 'dead');
    const others = living.filter((pid) => stateOf(lettersOf(pid)) !== state);
    if (others.length === 0) return state === 'dead' || living.length > 0;
    if (performance.now() > giveUpMs) return false;
    // A child that stands still between vfork and exec keeps its parent from stopping. Let both go on for a moment.
    if (state === 'paused' && round % ROUNDS_PER_TRY === 0) {
      for (const pid of living) signal(pid, 'SIGCONT');
      await pass();
    }
    for (const pid of living) signal(pid, signals[state]);
    await pass();
    for (const pid of list()) known.add(pid);
  }
}

const pass = (): Promise<void> => new Promise((passed) => setTimeout(passed, POLL_MS));

/** `pid`: a process, or the negative number of a process group. */
function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended since it was listed.
  }
}

/** The pids of all processes on this host, or in the pid namespace of the harness. */
export function allProcesses(): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** The flags with which processes have this file open, as far as /proc shows them. */
export function openFlagsOf(path: string): number[] {
  const { ino } = statSync(path);
  return orNone(allProcesses).flatMap((pid) =>
    orNone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((fd) =>
      orNone(() => {
        const link = `/proc/${pid}/fd/${fd}`;
        // A container has the file at another path. The name is compared first, because a file on a stalled disk would block.
        if (basename(readlinkSync(link)) !== basename(path) || statSync(link).ino !== ino)
          return [];
        const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/fdinfo/${fd}`, 'utf8'));
        return [Number.parseInt(flags?.[1] ?? '0', 8)];
      }),
    ),
  );
}

/** A process may end at any time, or belong to another user. */
function orNone<T>(list: () => T[]): T[] {
  try {
    return list();
  } catch {
    return [];
  }
}

/** A process and all that descend from it, also those that have left its process group. */
export function processTree(root: number): number[] {
  // `pidtree` is asynchronous, but a fault must send its signals before it returns.
  const hasLists = existsSync(`/proc/${process.pid}/task/${process.pid}/children`);
  const rows = hasLists ? undefined : psRows();
  const childrenOf = (parent: number): number[] =>
    rows?.filter((row) => row.parent === parent).map(({ pid }) => pid) ?? listedChildren(parent);
  const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid).flatMap(treeOf)];
  return treeOf(root);
}

function listedChildren(pid: number): number[] {
  const lists = threadsOf(pid).map((thread) => readFile(`${thread}/children`) ?? '');
  return (lists.join(' ').match(/\d+/g) ?? []).map(Number);
}

/** The state letter of each thread, from Linux's /proc. */
function threadLetters(pid: number): string[] {
  return threadsOf(pid).flatMap((thread) => {
    const stat = readFile(`${thread}/stat`);
    // The name before the letter may contain anything, also parentheses.
    return stat === undefined ? [] : [stat.charAt(stat.lastIndexOf(')') + 2)];
  });
}

/** Their directories; none where the process has ended. */
function threadsOf(pid: number): string[] {
  const directory = `/proc/${pid}/task`;
  try {
    return readdirSync(directory).map((thread) => `${directory}/${thread}`);
  } catch {
    return [];
  }
}

/** Undefined if the process or thread has ended since it was listed. */
function readFile(file: string): string | undefined {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return undefined;
  }
}

/** All processes, for platforms without /proc or its lists of children. macOS stops all threads at once, so one letter is enough. */
export function psRows(): {
  readonly pid: number;
  readonly parent: number;
  readonly letter: string;
}[] {
  const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'state='], {
    encoding: 'latin1',
  });
  return Array.from(
    (stdout ?? '').matchAll(/(\d+) +(\d+) +(\S)/g),
    ([, pid, parent, letter = '']) => ({
      pid: Number(pid),
      parent: Number(parent),
      letter,
    }),
  );
}
