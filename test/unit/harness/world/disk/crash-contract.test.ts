/** The one contract of all disks: what a power loss must keep, and what it must be able to take. */
import { describe, expect, test } from 'vitest';
import type { FileOperationId, FileRequest } from '../../../../../src/base/file.ts';
import { type Prng, prngStream } from '../../../../../src/base/prng.ts';
import { dataByPath } from '../../../../../src/harness/world/disk/copies.ts';
import type { CrashRules } from '../../../../../src/harness/world/disk/crash-model.ts';
import { FileSystem } from '../../../../../src/harness/world/disk/file-system.ts';
import type { RegularFile } from '../../../../../src/harness/world/disk/inode.ts';
import { SimulatedDisk } from '../../../../../src/harness/world/simulation/disk.ts';
import { EventQueue } from '../../../../../src/harness/world/simulation/event-queue.ts';

/** Carries out the requests, loses its power, and returns the files below /d. */
type Disk = (
  requests: readonly FileRequest[],
  prng: Prng,
) => Iterable<readonly [string, Uint8Array]>;

const chances = { lostPerMille: 300, tornPerMille: 300 };

const simulated: Disk = (requests, prng) => {
  const queue = new EventQueue();
  const disk = new SimulatedDisk({ queue, prng, flushLatencyUs: [1, 1], chances });
  for (const request of [{ kind: 'list', path: '/d' } as const, ...requests]) {
    disk.request(1 as FileOperationId, request, () => {});
    queue.take()?.();
  }
  disk.losePower();
  return disk.filesBelow('/d');
};

const posix =
  (rules: CrashRules): Disk =>
  (requests, prng) => {
    const files = new FileSystem(rules, () => 0);
    for (const request of requests) {
      const place = files.locate(request.path.slice(2));
      if (request.kind === 'list') files.createDirectory(place);
      else if (request.kind === 'create') files.createFile(place);
      else if (request.kind === 'unlink') files.unlink(place);
      else if (request.kind === 'rename') files.rename(place, files.locate(request.to.slice(2)));
      else if (request.kind === 'truncate')
        files.truncate(files.get(place) as RegularFile, request.sizeBytes);
      else if (request.kind === 'write-at')
        files.write(files.get(place) as RegularFile, request.offset, request.bytes);
      else files.flush(files.get(place));
    }
    files.losePower(prng, chances);
    return [...dataByPath(files)].map(
      ([path, data]) => [path, data.read(0, data.sizeBytes)] as const,
    );
  };

const on = (
  kind: 'create' | 'flush' | 'unlink' | 'list' | 'flush-directory',
  name: string,
): FileRequest => ({ kind, path: `/d/${name}` });
const write = (name: string, text: string, offset = 0): FileRequest => ({
  kind: 'write-at',
  path: `/d/${name}`,
  offset,
  bytes: Uint8Array.from(Buffer.from(text)),
});
const flushNames: FileRequest = { kind: 'flush-directory', path: '/d' };
const rename: FileRequest = { kind: 'rename', path: '/d/b', to: '/d/a' };
const flushed = (name: string, text: string): FileRequest[] => [
  on('create', name),
  write(name, text),
  on('flush', name),
];
const old = [...flushed('a', 'old'), flushNames];

describe.each([
  ['the simulated disk', simulated, true],
  ['the strict file system', posix('strict'), true],
  ['the ordered file system', posix('ordered'), false],
])('%s', (_name, disk, isStrict) => {
  /** All states that 300 power losses leave. */
  function outcomes(...requests: FileRequest[]): string[] {
    const states = Array.from({ length: 300 }, (_, seed) =>
      [...disk(requests, prngStream('5eed', `${seed}`))]
        .map(([name, bytes]) => `${name}=${Buffer.from(bytes).toString()}`)
        .sort()
        .join(' '),
    );
    return [...new Set(states)].sort();
  }

  test('keeps what was flushed', () => {
    expect(outcomes(...old)).toEqual(['a=old']);
    expect(outcomes(...old, ...flushed('b', 'new'), rename, flushNames)).toEqual(['a=new']);
    expect(outcomes(...old, on('unlink', 'a'), flushNames)).toEqual(['']);
  });

  test('loses, tears or keeps an append', () => {
    const zeros = isStrict ? ['a=old\0\0', 'a=old1\0'] : [];
    expect(outcomes(...old, write('a', '12', 3))).toEqual(
      ['a=old', 'a=old1', 'a=old12', ...zeros].sort(),
    );
  });

  test('leaves old or new bytes where a write is torn', () => {
    const torn = isStrict ? ['a=ned', 'a=nld'] : [];
    expect(outcomes(...old, write('a', 'new'))).toEqual(['a=new', 'a=old', ...torn].sort());
  });

  test('reorders writes within a file', () => {
    const states = outcomes(
      ...flushed('a', '.'.repeat(1024)),
      flushNames,
      write('a', '1'),
      write('a', '2', 600),
    );
    expect(states.map((state) => state.replaceAll('.', '')).sort()).toEqual([
      'a=',
      'a=1',
      'a=12',
      'a=2',
    ]);
  });

  test('loses or keeps a truncation, a removal and a rename, each as a whole', () => {
    expect(outcomes(...old, { kind: 'truncate', path: '/d/a', sizeBytes: 1 })).toEqual([
      'a=o',
      'a=old',
    ]);
    expect(outcomes(...old, on('unlink', 'a'))).toEqual(['', 'a=old']);
    expect(outcomes(...old, ...flushed('b', 'new'), flushNames, rename)).toEqual([
      'a=new',
      'a=old b=new',
    ]);
  });

  test.each([flushNames, on('flush-directory', 's')])(
    'keeps a move after a flush of $path',
    (flush) => {
      const move = { kind: 'rename', path: '/d/a', to: '/d/s/a' };
      expect(outcomes(on('list', 's'), ...old, move, flush)).toEqual(['s/a=old']);
    },
  );

  test('may keep a rename without the unflushed data', () => {
    expect(outcomes(...old, on('create', 'b'), write('b', 'new'), rename, flushNames)).toContain(
      'a=',
    );
  });

  test('needs flushes of directories, and reorders names, only if it is strict', () => {
    expect(outcomes(...flushed('a', 'x')).includes('')).toBe(isStrict);
    expect(
      outcomes(on('list', 's'), ...flushed('s/a', 'x'), on('flush-directory', 's')).includes(''),
    ).toBe(isStrict);
    expect(outcomes(on('create', 'a'), on('create', 'b')).includes('b=')).toBe(isStrict);
  });
});
