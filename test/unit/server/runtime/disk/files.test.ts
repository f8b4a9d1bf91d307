import fs, {
  constants,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { FileOperationId, FileRequest, FileResult } from '../../../../../src/base/file.ts';
import { Files } from '../../../../../src/server/runtime/disk/files.ts';

let directory: string;
let files: Files;
let results: FileResult[];
let order: number[];
let hasSpareTime: boolean;
/** The thread of each flush that was reported to `spareTime`. */
let flushThreads: Array<'this' | 'other'>;

const spareTime = {
  get hasSome(): boolean {
    return hasSpareTime;
  },
  flushed: (): void => void flushThreads.push('this'),
  handedOver: () => (): void => void flushThreads.push('other'),
};

beforeEach(() => {
  hasSpareTime = true;
  directory = mkdtempSync(join(tmpdir(), 'umpire-files-'));
  flushThreads = [];
  results = [];
  order = [];
  files = new Files((take) => {
    const input = take();
    if (input?.type !== 'file-completed') throw new Error('only completions come from files');
    order.push(input.operation);
    results[input.operation] = input.result;
  }, spareTime);
});

afterEach(async () => {
  await files.stop();
  rmSync(directory, { recursive: true, force: true });
});

async function perform(...requests: readonly FileRequest[]): Promise<FileResult[]> {
  const first = results.length;
  requests.forEach((request, index) => {
    files.request((first + index) as FileOperationId, request);
  });
  while (order.length < first + requests.length) {
    hasSpareTime = order.length % 3 > 0;
    files.endTurn();
    await new Promise((turned) => {
      setTimeout(turned, 1);
    });
  }
  return results.slice(first);
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** The flags with which this process has opened a file. Only on Linux. */
function flagsOfHandles(path: string): number[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      if (readlinkSync(`/proc/self/fd/${fd}`) !== path) return [];
      const text = readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8');
      return [Number.parseInt(/flags:\s*(\d+)/.exec(text)?.[1] ?? '', 8)];
    } catch {
      return [];
    }
  });
}

describe('files of the runtime', () => {
  test('the operating system sees appended bytes at the flush, not before', async () => {
    const path = join(directory, 'log.1');
    await perform({ kind: 'create', path }, { kind: 'append', path, bytes: bytes('abc') });
    expect(statSync(path).size).toBe(0);
    await perform({ kind: 'flush', path });
    expect(readFileSync(path, 'utf8')).toBe('abc');
    await perform({ kind: 'truncate', path, sizeBytes: 1 });
    expect(statSync(path).size).toBe(3);
    await perform({ kind: 'flush', path });
    expect(readFileSync(path, 'utf8')).toBe('a');
  });

  test('flushes that wait behind a running one are answered in order, with all their bytes', async () => {
    const path = join(directory, 'log.1');
    await perform({ kind: 'create', path });
    const requests = Array.from({ length: 200 }, (_, index): FileRequest[] => [
      { kind: 'append', path, bytes: bytes(`${index};`) },
      { kind: 'flush', path },
    ]).flat();
    const answers = await perform(...requests);
    expect(answers.every(({ ok }) => ok)).toBe(true);
    expect(order).toEqual([...order].sort((a, b) => a - b));
    const text = Array.from({ length: 200 }, (_, index) => `${index};`).join('');
    expect(readFileSync(path, 'utf8')).toBe(text);
  });

  test('a file has the same content however its changes are grouped by flushes', async () => {
    const anyChange = fc.record({
      kind: fc.constantFrom('append', 'write-at', 'truncate', 'flush', 'flush'),
      offset: fc.nat(30),
      size: fc.integer({ min: 1, max: 9 }),
    });
    let count = 0;
    type Change = { readonly kind: string; readonly offset: number; readonly size: number };
    const check = async (changes: readonly Change[]): Promise<void> => {
      const path = join(directory, `file.${count++}`);
      await perform({ kind: 'create', path });
      let plain = new Uint8Array(0);
      const write = (offset: number, written: Uint8Array): void => {
        const larger = new Uint8Array(Math.max(plain.length, offset + written.length));
        larger.set(plain);
        larger.set(written, offset);
        plain = larger;
      };
      for (const [index, { kind, offset, size }] of changes.entries()) {
        const written = new Uint8Array(size).fill(index + 1);
        if (kind === 'append') {
          write(plain.length, written);
          await perform({ kind: 'append', path, bytes: written });
        } else if (kind === 'write-at') {
          write(offset, written);
          await perform({ kind: 'write-at', path, offset, bytes: written });
        } else if (kind === 'truncate') {
          const cut = new Uint8Array(offset);
          cut.set(plain.subarray(0, offset));
          plain = cut;
          await perform({ kind: 'truncate', path, sizeBytes: offset });
        } else {
          await perform({ kind: 'flush', path });
          expect(new Uint8Array(readFileSync(path))).toEqual(plain);
        }
        // The second read goes on where the first has ended.
        const reads = await perform(
          { kind: 'read', path, offset, sizeBytes: size },
          { kind: 'read', path, offset: offset + size, sizeBytes: 3 },
          { kind: 'read', path, offset: offset + size + 3, sizeBytes: 3 },
        );
        expect(Buffer.concat(reads.map((read) => (read.ok && read.bytes) || bytes('')))).toEqual(
          Buffer.from(plain.subarray(offset, offset + size + 6)),
        );
      }
    };
    await fc.assert(fc.property(fc.array(anyChange, { maxLength: 20 }), check), {
      numRuns: 25,
    });
  });

  test.skipIf(process.platform !== 'linux')(
    'a small flush begins at the end of the turn, and is done by then if there is time to spare',
    async () => {
      const path = join(directory, 'log.1');
      const append = (text: string): void => {
        const operation = results.length as FileOperationId;
        files.request(operation, { kind: 'append', path, bytes: bytes(text) });
        files.request((operation + 1) as FileOperationId, { kind: 'flush', path });
      };
      await perform({ kind: 'create', path });
      for (const text of ['a', 'b']) {
        await perform({ kind: 'append', path, bytes: bytes(text) }, { kind: 'flush', path });
      }
      hasSpareTime = true;
      append('c');
      expect(readFileSync(path, 'utf8')).toBe('ab');
      expect(files.endTurn()).toBe(true);
      expect(readFileSync(path, 'utf8')).toBe('abc');
      expect(results.at(-1)).toEqual({ ok: true });
      append('d');
      hasSpareTime = false;
      expect(files.endTurn()).toBe(false);
      hasSpareTime = true;
      expect(files.endTurn()).toBe(false);
      await vi.waitFor(() => expect(readFileSync(path, 'utf8')).toBe('abcd'), 10_000);
      await vi.waitFor(() => expect(flushThreads).toEqual(['this', 'other']), 10_000);
    },
  );

  /** Returns a file that was flushed before, and has a hole from its second byte up to its last one. */
  async function preallocated(name: string, sizeBytes: number): Promise<string> {
    const path = join(directory, name);
    await perform({ kind: 'create', path });
    for (const offset of [0, sizeBytes - 1, 0]) {
      await perform({ kind: 'write-at', path, offset, bytes: bytes('x') }, { kind: 'flush', path });
    }
    return path;
  }

  test('without time to spare, a small flush does not wait for the end of the turn', async () => {
    const path = await preallocated('log.1', 10);
    hasSpareTime = false;
    const first = results.length;
    files.request(first as FileOperationId, { kind: 'append', path, bytes: bytes('y') });
    files.request((first + 1) as FileOperationId, { kind: 'flush', path });
    await vi.waitFor(() => expect(results[first + 1]).toEqual({ ok: true }), 10_000);
    expect(statSync(path).size).toBe(11);
  });

  test('zeros that fill a hole never replace content, and never make the file longer', async () => {
    const anyChange = fc.record({
      kind: fc.constantFrom('next', 'next', 'next', 'next', 'back', 'anywhere', 'truncate'),
      offset: fc.nat(700_000),
      sizeBytes: fc.constantFrom<number>(1, 4095, 4096, 5000, 30_000, 250_000),
      isRepeated: fc.constantFrom(false, false, false, true),
    });
    const beforeContent = [
      { kind: 'anywhere', offset: 300_000, sizeBytes: 250_000, isRepeated: false },
      { kind: 'anywhere', offset: 290_000, sizeBytes: 1, isRepeated: false },
    ] as const;
    const intoLastBlock = (isRepeated: boolean) =>
      (['next', 'back', 'next'] as const).map((kind) => ({
        kind,
        offset: 0,
        sizeBytes: 5,
        isRepeated: isRepeated && kind === 'back',
      }));
    let count = 0;
    await fc.assert(
      fc.property(fc.array(anyChange, { maxLength: 12, size: 'max' }), async (changes) => {
        let plain = Buffer.alloc(600_000).fill('x', 0, 1).fill('x', 599_999);
        const path = await preallocated(`log.${count++}`, plain.length);
        let position = 1;
        for (const [index, { kind, offset, sizeBytes, isRepeated }] of changes.entries()) {
          if (kind === 'truncate') {
            plain = Buffer.concat([plain], offset);
            await perform({ kind, path, sizeBytes: offset }, { kind: 'flush', path });
            continue;
          }
          const at = { next: position, back: Math.max(0, position - 6), anywhere: offset }[kind];
          if (kind === 'next') position += sizeBytes;
          plain = Buffer.concat([plain], Math.max(plain.length, at + sizeBytes));
          const written = plain.subarray(at, at + sizeBytes).fill(index + 1);
          const write = {
            kind: 'write-at',
            path,
            offset: at,
            bytes: Uint8Array.from(written),
          } as const;
          // Two writes take another way to the disk than one.
          await perform(...(isRepeated ? [write, write] : [write]), { kind: 'flush', path });
          expect(readFileSync(path).equals(plain)).toBe(true);
        }
      }),
      {
        numRuns: 60,
        endOnFailure: true,
        examples: [[[...beforeContent]], [intoLastBlock(false)], [intoLastBlock(true)]],
      },
    );
  });

  test.skipIf(process.platform !== 'linux')(
    'one of many small flushes fills the hole behind it, in another thread',
    async () => {
      const path = await preallocated('log.1', 250_000);
      const write = vi.spyOn(fs, 'writeSync');
      const writeLater = vi.spyOn(fs, 'write');
      syncBuiltinESMExports();
      try {
        for (let offset = 1; offset < 200_000; offset += 10_000) {
          const entry = new Uint8Array(10_000);
          await perform({ kind: 'write-at', path, offset, bytes: entry }, { kind: 'flush', path });
        }
        const later = writeLater.mock.calls.map((call: unknown[]) => call[3] as number);
        const sizes = [...later, ...write.mock.calls.map((call: unknown[]) => call[3] as number)];
        expect(sizes.filter((size) => size === 10_000)).toHaveLength(19);
        // From the first write that passes 128 kB to the end of the hole.
        expect(later.filter((size) => size > 10_000)).toEqual([249_999 - 130_001]);
      } finally {
        vi.restoreAllMocks();
        syncBuiltinESMExports();
      }
    },
  );

  test('a large file is read from its start to its end', async () => {
    const path = join(directory, 'snapshot.1');
    const content = Uint8Array.from({ length: 2_500_000 }, (_, index) => index % 251);
    writeFileSync(path, content);
    const pieces: Uint8Array[] = [];
    for (let offset = 0; offset < content.length; offset += 65_536) {
      const [read] = await perform({ kind: 'read', path, offset, sizeBytes: 65_536 });
      if (read?.ok === true && read.bytes !== undefined) pieces.push(read.bytes);
    }
    expect(Buffer.concat(pieces).equals(content)).toBe(true);
  });

  test.skipIf(process.platform !== 'linux')(
    'a file that is flushed again is written through a handle that makes writes durable',
    async () => {
      const path = join(directory, 'log.1');
      await perform({ kind: 'create', path });
      for (const text of ['a', 'b']) {
        await perform({ kind: 'append', path, bytes: bytes(text) }, { kind: 'flush', path });
      }
      expect(flagsOfHandles(path).filter((flag) => (flag & constants.O_DSYNC) !== 0)).toHaveLength(
        1,
      );
      expect(readFileSync(path, 'utf8')).toBe('ab');
    },
  );

  test.skipIf(!existsSync('/dev/full'))(
    'a flush that failed is never tried again: the file stays broken',
    async () => {
      const path = '/dev/full';
      const [, flushed] = await perform(
        { kind: 'append', path, bytes: bytes('x') },
        { kind: 'flush', path },
      );
      expect(flushed).toMatchObject({ ok: false, error: 'no-space' });
      const again = await perform(
        { kind: 'flush', path },
        { kind: 'read', path, offset: 0, sizeBytes: 1 },
      );
      expect(again).toMatchObject([{ ok: false }, { ok: false }]);
    },
  );

  test.skipIf(process.platform !== 'linux')(
    'a later flush that fails is reported, and the file stays broken',
    async () => {
      const path = join(directory, 'log.1');
      await perform({ kind: 'create', path });
      for (const text of ['a', 'b']) {
        await perform({ kind: 'append', path, bytes: bytes(text) }, { kind: 'flush', path });
      }
      const write = vi.spyOn(fs, 'write').mockImplementation(((...args: unknown[]) => {
        (args.at(-1) as (error: Error) => void)(new Error('the disk is broken'));
      }) as never);
      syncBuiltinESMExports();
      try {
        const large = new Uint8Array(1 << 20);
        const answers = await perform(
          { kind: 'append', path, bytes: large },
          { kind: 'flush', path },
        );
        expect(answers).toMatchObject([{ ok: true }, { ok: false, error: 'io-error' }]);
      } finally {
        write.mockRestore();
        syncBuiltinESMExports();
      }
      expect(await perform({ kind: 'flush', path })).toMatchObject([{ ok: false }]);
    },
  );

  test('an operation on the new name waits for the rename', async () => {
    const path = join(directory, 'tmp');
    const to = join(directory, 'currentEpoch');
    writeFileSync(to, 'old');
    const answers = await perform(
      { kind: 'create', path },
      { kind: 'append', path, bytes: bytes('new') },
      { kind: 'flush', path },
      { kind: 'rename', path, to },
      { kind: 'read', path: to, offset: 0, sizeBytes: 10 },
    );
    expect(answers.at(-1)).toMatchObject({ ok: true, bytes: bytes('new') });
  });

  test('a file keeps its changes if it is renamed to its own name', async () => {
    const path = join(directory, 'log.1');
    await perform(
      { kind: 'create', path },
      { kind: 'append', path, bytes: bytes('abc') },
      { kind: 'rename', path, to: path },
      { kind: 'flush', path },
    );
    expect(readFileSync(path, 'utf8')).toBe('abc');
  });

  test('a rename waits for what was asked of the new name before', async () => {
    const path = join(directory, 'tmp');
    const to = join(directory, 'currentEpoch');
    writeFileSync(to, 'old');
    await perform({ kind: 'create', path }, { kind: 'append', path, bytes: bytes('new') });
    const answers = await perform(
      { kind: 'append', path: to, bytes: new Uint8Array(1 << 20) },
      { kind: 'flush', path: to },
      { kind: 'read', path: to, offset: 0, sizeBytes: 3 },
      { kind: 'rename', path, to },
      { kind: 'open', path: to },
    );
    expect(answers[2]).toMatchObject({ ok: true, bytes: bytes('old') });
    expect(answers[4]).toMatchObject({ ok: true, sizeBytes: 3 });
  });

  test.skipIf(process.platform === 'win32')('errors of the system are mapped', async () => {
    const file = join(directory, 'file');
    writeFileSync(file, '');
    const answers = await perform(
      { kind: 'open', path: join(directory, 'missing') },
      { kind: 'list', path: join(file, 'below') },
      { kind: 'unlink', path: join(directory, 'missing') },
      { kind: 'flush-directory', path: join(directory, 'missing') },
    );
    expect(answers.map((answer) => !answer.ok && answer.error)).toEqual([
      'not-found',
      'io-error',
      'not-found',
      'not-found',
    ]);
  });

  test('many files are used without keeping all of them open', async () => {
    for (let index = 0; index < 100; index++) {
      const path = join(directory, `log.${index}`);
      await perform(
        { kind: 'create', path },
        { kind: 'append', path, bytes: bytes(`${index}`) },
        { kind: 'flush', path },
      );
    }
    const [first] = await perform({
      kind: 'read',
      path: join(directory, 'log.0'),
      offset: 0,
      sizeBytes: 9,
    });
    expect(first).toMatchObject({ ok: true, bytes: bytes('0') });
  });
});

test.runIf(process.platform !== 'win32').each([
  ['EINVAL', true],
  ['EIO', false],
])('fsync of a directory answers %s: ok is %s', async (code, ok) => {
  const handle = await fs.promises.open(directory);
  const sync = vi.spyOn(Object.getPrototypeOf(handle), 'sync');
  await handle.close();
  sync.mockRejectedValueOnce(Object.assign(new Error(code), { code }));
  const flushed = await perform({ kind: 'flush-directory', path: directory });
  sync.mockRestore();
  expect(flushed).toMatchObject([{ ok }]);
});
