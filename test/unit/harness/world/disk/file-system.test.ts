/** The file system in memory under random operations, and the damage that is drawn for it. */
import { expect, test } from 'vitest';
import { prngStream } from '../../../../../src/base/prng.ts';
import { faultKindsNamed } from '../../../../../src/harness/nemesis/faults.ts';
import { chooseDamage } from '../../../../../src/harness/world/disk/damage.ts';
import { FileData } from '../../../../../src/harness/world/disk/file-data.ts';
import { FileSystem, FileSystemError } from '../../../../../src/harness/world/disk/file-system.ts';
import { walk } from '../../../../../src/harness/world/disk/inode.ts';

test('a sparse file has the bytes of a plain one, and the flushed ones after a total loss', () => {
  const prng = prngStream('5eed', 'data');
  const files = new FileSystem('strict', () => 0);
  const file = files.createFile(files.locate('a'));
  files.flushAll();
  let plain = Buffer.alloc(0);
  let durable = plain;
  for (let step = 0; step < 2000; step++) {
    const at = prng.pick([0, 4096, prng.int(0, 20_000)]);
    const action = prng.pick(['write', 'write', 'truncate', 'flush', 'lose']);
    if (action === 'write') {
      const bytes = Buffer.alloc(prng.int(1, 6000), step);
      files.write(file, at, bytes);
      plain = Buffer.concat([plain], Math.max(plain.length, at + bytes.length));
      plain.set(bytes, at);
    } else if (action === 'truncate') {
      files.truncate(file, at);
      plain = Buffer.concat([plain], at);
    } else if (action === 'flush') {
      files.flush(file);
      durable = plain;
    } else {
      files.losePower(prng, { lostPerMille: 1000, tornPerMille: 0 });
      plain = durable;
    }
    expect(plain.equals(file.data.read(0, 30_000)), `step ${step}`).toBe(true);
  }
});

test('a flush that fails discards its data, so a second flush cannot save it', () => {
  const files = new FileSystem('ordered', () => 0);
  const file = files.createFile(files.locate('a'));
  files.write(file, 0, Buffer.from('old'));
  files.flush(file);
  files.write(file, 0, Buffer.from('newer'));
  files.failure = 'flush';
  expect(() => files.flush(file)).toThrow('EIO');
  files.failure = undefined;
  files.flush(file);
  expect(Buffer.from(file.data.durableCopy().read(0, 9)).toString()).toBe('old');
});

test('a flush does not cover a name that is created while it runs', () => {
  const files = new FileSystem('ordered', () => 0);
  files.createFile(files.locate('before'));
  const mark = files.markFlush(files.root);
  files.createFile(files.locate('during'));
  files.flush(files.root, false, mark);
  expect([...files.root.durableEntries.keys()]).toEqual(['before']);
});

test('the journal is written out before it keeps much more than 256 MiB of removed files', () => {
  const files = new FileSystem('ordered', () => 0);
  const mebibyte = new FileData();
  mebibyte.write(0, new Uint8Array(2 ** 20));
  const replace = () => {
    files.createFile(files.locate('new'), {}, mebibyte);
    files.rename(files.locate('new'), files.locate('state'));
  };
  for (let count = 0; count < 250; count++) replace();
  expect(files.root.durableEntries.size).toBe(0);
  for (let count = 0; count < 10; count++) replace();
  expect([...files.root.durableEntries.keys()]).toEqual(['state']);
});

test.each(['strict', 'ordered'] as const)(
  '%s directories stay a tree with right counts of links',
  (rules) => {
    const prng = prngStream('5eed', rules);
    const place = (files: FileSystem) =>
      files.locate(prng.pick(['a', 'b', 'c', 'a/a', 'a/b', 'b/a', 'a/a/a']));
    const actions: ((files: FileSystem) => unknown)[] = [
      (files) => files.createDirectory(place(files)),
      (files) => files.createDirectory(place(files)),
      (files) => files.createFile(place(files)),
      (files) => files.rename(place(files), place(files)),
      (files) => files.rename(place(files), place(files)),
      (files) => files.link(place(files), files.get(place(files))),
      (files) => files.unlink(place(files)),
      (files) => files.removeDirectory(place(files)),
      (files) => files.flush(files.get(place(files))),
    ];
    for (let round = 0; round < 200; round++) {
      const files = new FileSystem(rules, () => 0);
      for (let step = 0; step < 50; step++) {
        try {
          prng.pick(actions)(files);
        } catch (error) {
          if (!(error instanceof FileSystemError)) throw error;
        }
      }
      files.losePower(prng, { lostPerMille: 300, tornPerMille: 0 });
      const inodes = [...walk(files.root)].map(([, inode]) => inode);
      for (const inode of inodes) {
        expect(inode.links).toBe(
          inode.kind === 'directory' ? 1 : inodes.filter((other) => other === inode).length,
        );
      }
    }
  },
);

test('damage hits data, and not the zeros that were allocated ahead', () => {
  const log = new FileData();
  log.truncate(200_000);
  const files = new Map([
    ['empty', new FileData()],
    ['log', log],
  ]);
  expect(chooseDamage('flip', files, 1)).toBeUndefined();
  log.write(0, Uint8Array.of(7));
  expect(chooseDamage('flip', files, 1)).toMatchObject({ path: 'log', offset: 0 });
  expect(chooseDamage('truncate', files, 2)).toMatchObject({ path: 'log', sizeBytes: 0 });
});

test.each([3, 4, 5, 6, 7])('all drawn damage stays within one minority of %i nodes', (nodes) => {
  const prng = prngStream('5eed', 'victims');
  const targets = faultKindsNamed('damage')?.flatMap((kind) =>
    Array.from({ length: 20 }, () =>
      JSON.stringify(kind.draw(prng, { nodes, sessionTimeoutMs: 1 }).target),
    ),
  );
  expect(new Set(targets).size).toBe(Math.floor((nodes - 1) / 2));
});
