/** Real programs on a mounted disk: every way to flush is honoured, and nothing stays mounted. */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { whyNoFuse } from '../../../src/harness/world/fuse/mount.ts';
import { MountedDisk } from '../../../src/harness/world/fuse/mounted-disk.ts';
import { typeScriptArguments } from '../../support/cli/programs.ts';
import { bundledDisk, cannotMount, mountsBelow, TOTAL_LOSS } from '../../support/disk/disks.ts';
import { drawFileCall, flushAll, listAll } from '../../support/programs/random-files.mjs';
import { sized } from '../../support/setup/size.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-disk-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const cwd = join(folder, 'data');
const sh = (script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8', stdio: 'pipe' });
const python = (input: string): string => execFileSync('python3', { cwd, input, encoding: 'utf8' });
const hasPython = spawnSync('python3', ['-V']).status === 0;
if (!hasPython) console.warn('Mapped files are not tested: python3 is not installed');

describe.skipIf(cannotMount)('a mounted disk', () => {
  let disk: MountedDisk;
  const losePower = () => disk.ask('losePower', TOTAL_LOSS);
  beforeAll(async () => {
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'laid-out-ä'), 'before');
    disk = await MountedDisk.open(cwd, 'ordered', await bundledDisk());
    return () => disk.close();
  });

  test('forgets unflushed data and names, also those that the kernel has cached', async () => {
    expect(sh('mkdir d; printf 1 >d/a; sync d/a; printf 2 >>d/a; printf 3 >d/b; cat d/*')).toBe(
      '123',
    );
    await losePower();
    expect(sh('test ! -e d/b; cat laid-out-ä d/*')).toBe('before1');
  });

  test.each(['oflag=sync', 'oflag=dsync', 'oflag=direct,dsync', 'conv=fdatasync'])(
    'honours %s',
    async (flag) => {
      sh(`yes | dd of=${flag} bs=4096 count=1 iflag=fullblock ${flag}`);
      await losePower();
      expect(sh(`grep -c y ${flag}`)).toBe('2048\n');
    },
  );

  test.skipIf(!hasPython)('keeps mapped pages up to the last msync', async () => {
    python(`import mmap, os
f = os.open('map', os.O_RDWR | os.O_CREAT); os.posix_fallocate(f, 0, 3)
m = mmap.mmap(f, 3); m[:] = b'old'; m.flush(); m[:] = b'new'`);
    expect(sh('cat map')).toBe('new');
    await losePower();
    expect(sh('cat map')).toBe('old');
  });

  test.skipIf(!hasPython).each([
    ['FULL', 2],
    ['OFF', 1],
  ])("SQLite's WAL with synchronous=%s keeps %i of 2 rows", async (mode, rows) => {
    const open = `import sqlite3, os\ndb = sqlite3.connect('${mode}.db')\n`;
    python(`${open}db.executescript('''PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; CREATE TABLE t AS SELECT 1;
      PRAGMA synchronous=${mode}; INSERT INTO t VALUES (2)'''); os._exit(0)`);
    await losePower();
    expect(python(`${open}print(len(db.execute('SELECT * FROM t').fetchall()))`)).toBe(`${rows}\n`);
  });

  test('has links, holes, locks, pipes, long listings and open files without a name', async () => {
    sh(
      'printf abcd >f; ln f hard; ln -s hard soft; fallocate -p -o 1 -l 2 f; mkfifo pipe; sync f .',
    );
    await losePower();
    expect(sh('test -p pipe; stat -c %h f; cat soft')).toBe('2\na\0\0d');
    expect(sh('flock f flock -n hard true || echo locked')).toBe('locked\n');
    expect(sh('exec <f; rm f hard; cat')).toBe('a\0\0d');
    expect(sh('mkdir many; (cd many; touch $(seq 300)); ls many | wc -l; rm -r many')).toBe(
      '300\n',
    );
  });

  test('behaves like the plain disk under random calls, with faults after full flushes', async () => {
    const [plain, root] = ['plain', 'random'].map((name) => mkdtempSync(join(folder, name)));
    const own = await MountedDisk.open(root, 'strict', await bundledDisk());
    onTestFinished(() => own.close());
    for (let seed = 1; seed <= sized(40, 2000); seed++) {
      const prng = new Prng(seed);
      for (let step = 0; step < 30; step++) {
        const call = drawFileCall((options) => prng.pick(options));
        expect(await call(root), `seed ${seed}`).toBe(await call(plain));
      }
      flushAll(root);
      if (prng.chance(700)) await own.ask('losePower', seed);
      else if (await own.ask('damage', 'flip', seed, '')) await own.ask('repair');
      expect(listAll(root), `seed ${seed}`).toEqual(listAll(plain));
    }
  });

  test('has owners and modes', () => {
    const other = 'setpriv --reuid 1234 --regid 99 --clear-groups';
    sh(`mkdir -m 700 own; chown 1234 own; umask 027; ${other} touch own/f`);
    expect(sh('stat -c "%u %g %a" own/f')).toBe('1234 99 640\n');
    expect(() => sh(`${other} touch foreign`)).toThrow('Permission denied');
  });

  test('a missing device is named', () => {
    expect(whyNoFuse(join(folder, 'fuse'))?.why).toMatch(/fuse cannot be opened \(ENOENT\)/);
  });

  test.each(['process', 'namespace'])('is gone after kill -9 of the harness: %s', async (world) => {
    const own = mkdtempSync(join(folder, world));
    const main = join(import.meta.dirname, '../../support/disk/doomed-harness.ts');
    const harness = spawn(
      process.execPath,
      [...typeScriptArguments, main, world, ...(await bundledDisk())],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
        env: { ...process.env, TMPDIR: own },
      },
    );
    // A namespace hides its mounts. Its folder can be removed only without them.
    const left = (): string[] =>
      world === 'process'
        ? mountsBelow(own)
        : readdirSync(own).filter((name) => /^umpire-\w{6}$/.test(name));
    await once(harness.stdout, 'data');
    const before = left();
    harness.kill('SIGKILL');
    expect(before).toHaveLength(1);
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
    await expect.poll(() => spawnSync('pgrep', ['-f', own]).status, { timeout: 60_000 }).toBe(1);
  });
});
