/** Observes with strace which paths a program uses, and describes their state, so that a later command can tell whether any has changed. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';

/** `listed` stands for the names in a folder. `found` stands for the content of a file, or for the fact that there is none. */
export type Read = readonly [how: 'found' | 'listed', path: string];

/**
 * strace runs beside the program, which keeps its process id. Each thread gets a log of its own. Paths are in hexadecimal, and each
 * descriptor is followed by its path.
 */
const STRACE = [
  ...['strace', '--daemonize', '--follow-forks', '--seccomp-bpf', '--output-separately'],
  ...['-ttt', '-qq', '-xx', '-y', '--signal=none'],
  '--trace=%file,?getdents,getdents64,fchdir,?fork,?vfork,clone,?clone3',
];
const CALL = /^([\d.]+) (\w+)\((.*)\) += (\S+)/;
/** A path, after the descriptor of the folder from which it counts, if there is one. */
const PATH = /(?:<([\\x\da-f]*)>, )?"([\\x\da-f]*)"/g;
const FIRST_DESCRIPTOR = /^\d+<([\\x\da-f]*)>/;
const STARTS_THREAD = /^(v?fork|clone3?)$/;
/** These calls have two paths. In all others, a second text is a result or an argument. */
const HAS_TWO_PATHS = /^(rename|link|symlink)/;
const REPLACES = /^(creat|mkdir|mknod|unlink|rmdir|rename|symlink)/;
const OPENS_TO_WRITE = /O_WRONLY|O_TRUNC|O_EXCL/;
/** These describe the machine and the process itself. */
const OF_KERNEL = /^\/(proc|sys|dev)(\/(?!shm\/)|$)/;

export const traced = (log: string, command: readonly string[]): string[] => [
  ...STRACE,
  `--output=${log}`,
  '--',
  ...command,
];

export function canObserve(): boolean {
  const [program = '', ...args] = traced('/dev/null', ['true']).filter(
    (word) => word !== '--output-separately',
  );
  return process.platform === 'linux' && spawnSync(program, args).status === 0;
}

const decoded = (hex: string): string => Buffer.from(hex.replaceAll('\\x', ''), 'hex').toString();

interface Use {
  readonly time: number;
  readonly how: Read[0] | 'written';
  readonly path: string;
}

/** `logs` has the lines of each thread by its id. The threads of a process share `place`, its working directory. */
function usesIn(logs: ReadonlyMap<string, readonly string[]>, cwd: string): Use[] {
  const calls = [...logs]
    .flatMap(([thread, lines]) => lines.map((line) => ({ thread, match: CALL.exec(line) })))
    .flatMap(({ thread, match }) => (match ? { thread, time: Number(match[1]), match } : []))
    .sort((one, other) => one.time - other.time);
  const places = new Map<string, { cwd: string }>();
  const uses: Use[] = [];
  for (const { thread, time, match } of calls) {
    const [, , name = '', args = '', result = ''] = match;
    const place = places.getOrInsert(thread, { cwd });
    if (STARTS_THREAD.test(name)) {
      places.set(result, args.includes('CLONE_FS') ? place : { ...place });
      continue;
    }
    const descriptor = decoded(FIRST_DESCRIPTOR.exec(args)?.[1] ?? '');
    if (name.startsWith('getdents')) uses.push({ time, how: 'listed', path: descriptor });
    if (name === 'fchdir' && result === '0') place.cwd = descriptor;
    if (name === 'getcwd') continue;
    const isWritten = result !== '-1' && (REPLACES.test(name) || OPENS_TO_WRITE.test(args));
    const paths = args.matchAll(PATH).take(HAS_TWO_PATHS.test(name) ? 2 : 1);
    for (const [, folder, text = ''] of paths) {
      const given = decoded(text);
      // An empty path means the descriptor, which an earlier call has opened.
      if (given === '') continue;
      // `join` would remove `..`, which means something else after a link.
      const path = isAbsolute(given) ? given : `${folder ? decoded(folder) : place.cwd}/${given}`;
      uses.push({ time, how: isWritten ? 'written' : 'found', path });
      if (name === 'chdir' && result === '0') place.cwd = path;
    }
  }
  return uses;
}

/** Reads the logs in `folder`, of programs that began in `cwd`. A file that they wrote before reading it is not an input. */
export function readsIn(folder: string, cwd: string): Read[] {
  const logs = new Map(
    readdirSync(folder).map((name) => [
      name.slice(name.lastIndexOf('.') + 1),
      readFileSync(join(folder, name), 'latin1').split('\n'),
    ]),
  );
  const reads = new Map<string, Read>();
  const written = new Set<string>();
  for (const { how, path } of usesIn(logs, cwd)) {
    if (how === 'written') written.add(path);
    else if (!written.has(path) && !OF_KERNEL.test(path)) reads.set(how + path, [how, path]);
  }
  return [...reads.values()];
}

/** Umpire's results appear in the project after the first run. Only their name is ignored: a read below them counts. */
const holdsResults = (path: string): boolean => existsSync(join(path, 'latest/plan.json'));

export interface PathState {
  readonly text: string;
  /** When the file or the listing was last changed, or 0 if the state has no content. */
  readonly changedMs: number;
}

/** As in Git, a file counts as unchanged while its inode, its size and its times are. */
export function stateOf([how, path]: Read): PathState {
  let link = '';
  try {
    if (how === 'listed') {
      const names = readdirSync(path, { withFileTypes: true })
        .filter((entry) => !(entry.isDirectory() && holdsResults(join(path, entry.name))))
        .map((entry) => `${entry.name}${entry.isDirectory() ? '/' : ''}`);
      const text = createHash('sha256').update(names.sort().join('\0')).digest('base64');
      return { text, changedMs: statSync(path).ctimeMs };
    }
    if (lstatSync(path).isSymbolicLink()) link = readlinkSync(path);
    const stats = statSync(path);
    const { mode, ino, size, mtimeMs, ctimeMs } = stats;
    if (!stats.isFile()) return { text: `${link} ${mode}`, changedMs: 0 };
    return { text: `${link} ${mode} ${ino} ${size} ${mtimeMs} ${ctimeMs}`, changedMs: ctimeMs };
  } catch (error) {
    return { text: `${link} ${(error as NodeJS.ErrnoException).code}`, changedMs: 0 };
  }
}
