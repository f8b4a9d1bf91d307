/**
 * One shell for the commands of one page, in Linux namespaces of its own. It has no network but its own loopback, so the
 * ports of a page are free and no command reaches another host. Every process that it starts ends with it.
 *
 * The shell starts in what looks like a new clone: a scratch folder is mounted over the checkout, with the checkout's
 * folders in it, read-only. So a command that writes beside the sources writes into the scratch folder. The rest of
 * the root file system is read-only too, apart from Umpire's caches. With empty caches, each page would compile the same
 * programs and initialize the same databases again.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { projectRoot } from '../../src/build/installation.ts';
import { keptFolder } from '../../src/harness/support/kept-files.ts';
import { type Finished, ONE_CORE } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { sized } from '../support/setup/size.ts';

/** The files that git does not ignore. An empty repository lists them, so new files count, and the checkout needs no `.git`. */
function listProjectFiles(): string[] {
  const repository = mkdtempSync(join(tmpdir(), 'umpire-files-'));
  try {
    execFileSync('git', ['init', '--quiet', '--bare', repository]);
    const list = [
      '--git-dir',
      repository,
      '--work-tree',
      '.',
      'ls-files',
      '-z',
      '--others',
      '--exclude-standard',
    ];
    return execFileSync('git', list, { cwd: projectRoot, encoding: 'utf8' })
      .split('\0')
      .filter(Boolean);
  } finally {
    rmSync(repository, { recursive: true });
  }
}

export const projectFiles = listProjectFiles();

export interface Terminal {
  run(command: string): Promise<Finished>;
  /** Starts a command in the background. Returns a function that reads its output so far. */
  start(command: string): Promise<() => string>;
  close(): Promise<void>;
}

export const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

/** Pages tell the reader to run commands in the folders of the examples, so these are copied. */
const isCopied = (file: string): boolean => !file.includes('/') || file.startsWith('examples/');
const mounted = new Set([
  'node_modules',
  ...projectFiles.filter((file) => !isCopied(file)).map((file) => file.replace(/\/.*/, '')),
]);

const umpire = [process.execPath, ...commandLineArguments].map(quoted).join(' ');

const userCache = keptFolder();

function makeClone(clone: string): void {
  for (const file of projectFiles.filter(isCopied))
    cpSync(join(projectRoot, file), join(clone, file));
  for (const folder of mounted) mkdirSync(join(clone, folder));
}

/** The shell ends if a step of this fails, so no command runs in the checkout itself. */
const PREPARE = `set -e
ip link set lo up
mount --bind "$HOME" "$HOME"
mount -t tmpfs tmpfs /dev/shm
# This hides the socket of the Docker engine, which would lead out of the namespace.
mount -t tmpfs tmpfs /run
for folder in ${[...mounted].join(' ')}; do mount --bind -o ro "$CLONE/$folder" "$HOME/clone/$folder"; done
# With a writable mount in the checkout, Umpire would copy the whole checkout for each run.
mkdir -p "$NODE_COMPILE_CACHE" "$HOME/compiled"
mount --bind "$NODE_COMPILE_CACHE" "$HOME/compiled"
export NODE_COMPILE_CACHE=$HOME/compiled
mount --bind ${quoted(userCache)} ${quoted(userCache)}
mount --rbind "$HOME/clone" "$CLONE"
mount -o remount,bind,ro /
cd "$CLONE"
npx() { if [ "$1" = umpire ]; then ${umpire} "\${@:2}"; else command npx "$@"; fi; }
set +e -o pipefail
`;

export function openTerminal(): Terminal {
  const home = mkdtempSync(join(tmpdir(), 'umpire-manual-'));
  // Some servers refuse to run as root, and must reach their files as another user.
  chmodSync(home, 0o755);
  mkdirSync(join(home, 'tmp'));
  makeClone(join(home, 'clone'));
  const user = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  const namespaces = ['--net', '--mount', '--mount-proc', '--pid', '--fork', '--kill-child'];
  const shell = spawn('unshare', [...user, ...namespaces, 'bash'], {
    cwd: home,
    stdio: ['pipe', 'pipe', 'inherit'],
    // A reader has none of the variables of CI and vitest.
    env: {
      PATH: `${process.env.PATH}:/usr/sbin:/sbin`,
      HOME: home,
      TMPDIR: join(home, 'tmp'),
      // These three only save processor time.
      XDG_CACHE_HOME: dirname(userCache),
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      NODE_OPTIONS: sized(ONE_CORE.join(' '), undefined),
      // The marks of a page may use these two.
      CLONE: projectRoot,
      UMPIRE_TEST_BUILD: process.env.UMPIRE_TEST_BUILD,
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
      // Without this, npm repeats the command, and its words could count as output.
      npm_config_loglevel: 'silent',
    },
  });
  const closed = once(shell, 'close');
  const exitCodes = createInterface(shell.stdout)[Symbol.asyncIterator]();
  shell.stdin.on('error', () => {}); // `send` reports that the shell has ended.
  shell.stdin.write(PREPARE);
  let count = 0;
  let isBusy = false;

  async function send(command: string, ending: '' | '&') {
    const log = join(home, `output-${++count}`);
    writeFileSync(log, '');
    shell.stdin.write(
      `eval ${quoted(command)} </dev/null >${quoted(log)} 2>&1 ${ending}\necho $?\n`,
    );
    isBusy = true;
    const { done, value } = await exitCodes.next();
    isBusy = false;
    if (done === true) throw new Error(`The shell ended before it had run: ${command}`);
    return { exitCode: Number(value), read: () => readFileSync(log, 'utf8') };
  }

  return {
    async run(command) {
      const { exitCode, read } = await send(command, '');
      return { exitCode, output: read() };
    },
    start: async (command) => (await send(command, '&')).read,
    async close() {
      // The processor time of the commands is counted only if the shell ends by itself.
      if (isBusy) shell.kill('SIGKILL');
      else shell.stdin.end();
      await closed;
      // A process that is being killed may still write.
      await rm(home, { recursive: true, maxRetries: 5 });
    },
  };
}
