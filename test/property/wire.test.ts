import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ByteQueue } from '../../src/base/byte-queue.ts';
import { halvesOf, longOf, setLong } from '../../src/base/long.ts';
import {
  parseQuorumVerifier,
  QuorumVerifier,
} from '../../src/server/core/quorum/quorum-verifier.ts';
import { isValidPath, parentPath } from '../../src/server/core/tree/path.ts';
import { zeroStat } from '../../src/server/core/tree/znode.ts';
import { adler32, crc32, crc32OfAscii, crc32OfText } from '../../src/wire/checksum.ts';
import * as client from '../../src/wire/client.ts';
import {
  decodeNotification,
  encodeInitialMessage,
  encodeNotification,
  tryReadInitialMessage,
} from '../../src/wire/election.ts';
import { FrameReader } from '../../src/wire/frame-reader.ts';
import {
  type Codec,
  decode,
  encode,
  JuteReader,
  JuteWriter,
  MalformedError,
} from '../../src/wire/jute.ts';
import * as quorum from '../../src/wire/quorum.ts';
import { NodeEntry, readPlainNode } from '../../src/wire/snapshot.ts';
import * as txn from '../../src/wire/txn.ts';
import {
  anyBytes,
  anyDamage,
  anyInt,
  anyLong,
  chunksOf,
  damage,
  valueOf,
} from '../arbitraries/shape.ts';
import {
  anyConnectRequest,
  anyConnectResponse,
  anyForwarded,
  anyMultiRequest,
  anyMultiResponse,
  anyNotification,
  anyPacket,
  anyTxn,
} from '../arbitraries/wire.ts';

const special = new Map<unknown, fc.Arbitrary<unknown>>([
  [client.ConnectRequest, anyConnectRequest],
  [client.ConnectResponse, anyConnectResponse],
  [client.MultiRequest, anyMultiRequest],
  [client.MultiResponse, anyMultiResponse],
]);
/** Every record that the wire modules export, with values for it. */
const records = [client, quorum, txn].flatMap((module) =>
  Object.entries(module)
    .filter(([, value]) => typeof value === 'object' && value !== null && 'shape' in value)
    .map(([name, value]) => {
      const codec = value as unknown as Codec<unknown>;
      return { name, codec, values: special.get(value) ?? valueOf(codec) };
    }),
);

/** Runs a decoder on bytes that may be anything: it answers or says that they are malformed. */
function survives(decoder: () => unknown): boolean {
  try {
    decoder();
    return true;
  } catch (error) {
    if (error instanceof MalformedError) return false;
    throw error;
  }
}

const decoders: ReadonlyArray<readonly [string, (bytes: Uint8Array) => unknown]> = [
  ...records.map(({ name, codec }) => [name, (bytes: Uint8Array) => decode(codec, bytes)] as const),
  ['transaction', txn.decodeTxn],
  ['notification', decodeNotification],
  ['initial message', (bytes) => tryReadInitialMessage(bytes, 0)],
  ['packet', (bytes) => quorum.tryReadPacket(bytes, 0)],
  ['packet as a view', (bytes) => quorum.tryReadPacket(bytes, 0, 'view')],
  ['touches', quorum.decodeTouches],
  ['forwarded request', quorum.decodeForwarded],
  ['reply', (bytes) => client.readReply(bytes)],
  ['configuration text', (bytes) => parseQuorumVerifier(new TextDecoder().decode(bytes))],
];

describe('round trips', () => {
  test('there are records to test', () => {
    expect(records.length).toBeGreaterThanOrEqual(45);
  });

  test.each(records)('$name', async ({ codec, values }) => {
    await fc.assert(
      fc.property(values, (value) => {
        const bytes = encode(codec, value);
        const reader = new JuteReader(bytes);
        expect(codec.read(reader)).toEqual(value);
        expect(reader.remaining).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  const tunedRecords = records.filter(({ codec }) => 'plain' in codec);
  const read = (by: Codec<unknown>, bytes: Uint8Array): unknown => {
    try {
      return decode(by, bytes);
    } catch (error) {
      return String(error);
    }
  };

  test('records are written out by hand for the requests that are frequent', () => {
    expect(tunedRecords.length).toBeGreaterThanOrEqual(14);
  });

  test.each(tunedRecords)(
    '$name is the same by hand and from its fields',
    async ({ codec, values }) => {
      const { plain } = codec as Codec<unknown> & { readonly plain: Codec<unknown> };
      await fc.assert(
        fc.property(values, anyDamage, (value, harm) => {
          const bytes = encode(plain, value);
          expect(encode(codec, value)).toEqual(bytes);
          const damaged = damage(bytes, harm);
          expect(read(codec, damaged)).toEqual(read(plain, damaged));
        }),
        { numRuns: 100 },
      );
    },
  );

  test('the usual ACL of a new node is the same by hand, also if one byte differs or is missing', () => {
    const node = { path: '/a', data: null, acl: client.OPEN_ACL };
    const value = { flags: 0, isEphemeral: false, parentCversion: 1, ...node };
    for (const { plain, ...codec } of [client.CreateRequest, client.CreateTxn]) {
      const bytes = encode<unknown>(plain, value);
      expect(encode<unknown>(codec, value)).toEqual(bytes);
      expect(codec.read(new JuteReader(bytes)).acl).toBe(client.OPEN_ACL);
      for (const [at, byte] of bytes.entries()) {
        for (const other of [bytes.with(at, byte ^ 1), bytes.subarray(0, at)]) {
          expect(read(codec, other)).toEqual(read(plain, other));
        }
      }
    }
  });

  test('transactions, with and without digest', async () => {
    await fc.assert(
      fc.property(anyTxn, (value) => {
        expect(txn.decodeTxn(txn.encodeTxn(value))).toEqual(value);
      }),
      { numRuns: 400 },
    );
  });

  test('notifications and initial messages', async () => {
    await fc.assert(
      fc.property(anyNotification, (value) => {
        expect(decodeNotification(encodeNotification(value))).toEqual(value);
      }),
    );
    await fc.assert(
      fc.property(anyLong, fc.string({ minLength: 1 }), anyBytes, (sid, address, behind) => {
        const bytes = encodeInitialMessage({ sid, address });
        const stream = Uint8Array.from([...bytes, ...behind]);
        const read = tryReadInitialMessage(stream, 0);
        expect(read).toEqual({ message: { sid, address }, next: bytes.length });
        for (let end = 0; end < bytes.length; end++) {
          expect(tryReadInitialMessage(bytes.subarray(0, end), 0)).toBeUndefined();
        }
      }),
    );
  });

  test('forwarded requests and touches', async () => {
    await fc.assert(
      fc.property(anyForwarded, (value) => {
        expect(quorum.decodeForwarded(quorum.encodeForwarded(value))).toEqual(value);
      }),
    );
    await fc.assert(
      fc.property(fc.array(fc.tuple(anyLong, anyInt)), (touches) => {
        expect(quorum.decodeTouches(quorum.encodeTouches(touches))).toEqual(touches);
      }),
    );
  });

  test('configuration texts', async () => {
    const port = fc.integer({ min: 1, max: 65535 });
    const host = fc.constantFrom('127.0.0.1', 'zk-1.example', '::1', 'fe80::1');
    const server = fc.record({
      sid: fc.integer({ min: 0, max: 255 }),
      host,
      quorumPort: port,
      electionPort: port,
      role: fc.constantFrom('participant' as const, 'observer' as const),
      client: fc.option(fc.tuple(host, port), { nil: undefined }),
    });
    await fc.assert(
      fc.property(
        fc.uniqueArray(server, { selector: ({ sid }) => sid, maxLength: 7 }),
        fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
        (servers, version) => {
          const verifier = new QuorumVerifier(
            servers.map(({ client: address, ...rest }) =>
              address === undefined
                ? rest
                : { ...rest, clientHost: address[0], clientPort: address[1] },
            ),
            version,
          );
          const parsed = parseQuorumVerifier(verifier.toText());
          expect([...parsed.members]).toEqual([...verifier.members]);
          expect(parsed.version).toBe(version);
        },
      ),
    );
  });
});

describe('tuned code equals plain code', () => {
  test('a text is written as an encoder writes it', async () => {
    const anyUnits = fc.oneof(
      fc.string({ unit: 'binary', maxLength: 300 }),
      fc.string({ unit: 'binary-ascii', maxLength: 300 }),
      // One character that is not ASCII, at any place.
      fc.tuple(fc.nat(9), fc.nat(9)).map(([at, rest]) => `${'a'.repeat(at)}é${'a'.repeat(rest)}`),
      // With surrogates that have no partner.
      fc.array(fc.nat({ max: 0xffff })).map((units) => String.fromCharCode(...units)),
    );
    await fc.assert(
      fc.property(anyBytes, anyUnits, anyUnits, (before, text, next) => {
        const writer = new JuteWriter();
        writer.raw(before);
        for (const value of [text, next]) writer.ustring(value);
        const plain = [text, next].flatMap((value) => {
          const bytes = new TextEncoder().encode(value);
          const length = new DataView(new ArrayBuffer(4));
          length.setInt32(0, bytes.length);
          return [...new Uint8Array(length.buffer), ...bytes];
        });
        expect([...writer.finish()]).toEqual([...before, ...plain]);
      }),
      { numRuns: 500 },
    );
  });

  test('a text is read as a decoder reads it, whichever texts came before', async () => {
    // Few different bytes, so that texts come again, and others differ only in their length or in one place.
    const byte = fc.oneof({ weight: 30, arbitrary: fc.constant(0x61) }, fc.constantFrom(0, 0xc3));
    const texts = fc.array(fc.array(byte, { maxLength: 70, size: 'max' }), { size: 'large' });
    await fc.assert(
      fc.property(texts, (sequence) => {
        for (const text of sequence) {
          const bytes = Uint8Array.from([0, 0, 0, text.length, ...text, sequence.length]);
          const plain = new TextDecoder().decode(Uint8Array.from(text));
          expect(new JuteReader(bytes).ustring()).toBe(plain);
        }
      }),
      { endOnFailure: true },
    );
  });

  test('a node of a snapshot is read as its record says, or not at all', async () => {
    const anyPrefix = fc.tuple(valueOf(NodeEntry), fc.nat(), anyDamage, fc.boolean());
    await fc.assert(
      fc.property(anyPrefix, ([node, cut, damaged, isDamaged]) => {
        const whole = Uint8Array.from([...encode(NodeEntry, node), ...new Uint8Array(8)]);
        const bytes = isDamaged ? damage(whole, damaged) : whole.subarray(0, cut % whole.length);
        const reader = new JuteReader(bytes, 0, 64);
        const tuned = readPlainNode(reader, 64);
        if (tuned === undefined) {
          expect(reader.offset).toBe(0);
          return;
        }
        const plain = new JuteReader(bytes, 0, 64);
        expect(tuned).toEqual(NodeEntry.read(plain));
        expect(reader.offset).toBe(plain.offset);
      }),
      { numRuns: 500 },
    );
    const complete = { path: '/a', data: new Uint8Array(3), aclKey: 1n, stat: zeroStat() };
    const reader = new JuteReader(encode(NodeEntry, complete));
    expect(readPlainNode(reader, 64)).toEqual(complete);
  });

  test('the halves of a long are those that shifts give', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (long) => {
        const { high, low } = halvesOf(long);
        expect([high, low]).toEqual([Number(long >> 32n), Number(BigInt.asIntN(32, long))]);
        expect(longOf(high, low)).toBe(long);
        const view = new DataView(new ArrayBuffer(9));
        setLong(view, 1, long);
        expect(view.getBigInt64(1)).toBe(long);
      }),
    );
  });

  test('Adler-32 is that of one byte after the other', async () => {
    const ranges = fc.record({
      bytes: fc.uint8Array({ maxLength: 8000, size: 'max' }),
      from: fc.nat(600),
    });
    await fc.assert(
      fc.property(ranges, fc.nat(65520), fc.nat(65520), ({ bytes, from }, low, high) => {
        const start = Math.min(from, bytes.length);
        const plain = { low, high };
        for (const byte of bytes.subarray(start)) {
          plain.low = (plain.low + byte) % 65521;
          plain.high = (plain.high + plain.low) % 65521;
        }
        const sum = adler32(bytes, high * 65536 + low, start);
        expect(sum).toBe(plain.high * 65536 + plain.low);
      }),
      { numRuns: 200, endOnFailure: true },
    );
  });

  test('CRC-32 of a text, and of a part of ASCII bytes, is that of the bytes', async () => {
    const text = fc.oneof(
      fc.string({ maxLength: 30 }),
      fc.string({ unit: 'binary', maxLength: 3 }),
    );
    await fc.assert(
      fc.property(text, text, text, fc.integer(), (before, first, second, previous) => {
        const encoder = new TextEncoder();
        const bytes = encoder.encode(first + second);
        expect(crc32OfText(first + second, previous)).toBe(crc32(bytes, previous));
        const all = encoder.encode(`${before}${first}${second}é`);
        const stop = all.length - 2;
        const isAscii = bytes.every((byte) => byte < 0x80);
        expect(crc32OfAscii(all, stop - bytes.length, stop)).toBe(
          isAscii ? crc32(bytes) | 0 : undefined,
        );
      }),
      { numRuns: 500 },
    );
  });

  test('CRC-32 is that of one byte after the other', async () => {
    const shortOrLong = fc.oneof(
      fc.uint8Array({ maxLength: 80, size: 'max' }),
      fc.uint8Array({ maxLength: 8000, size: 'max' }),
    );
    await fc.assert(
      fc.property(shortOrLong, fc.nat(), (bytes, cut) => {
        const plain = bytes.reduce((crc, byte) => crc32(Uint8Array.of(byte), crc), 0);
        const at = cut % (bytes.length + 1);
        expect(crc32(bytes)).toBe(plain);
        expect(crc32(bytes.subarray(at), crc32(bytes.subarray(0, at)))).toBe(plain);
      }),
      { numRuns: 300, endOnFailure: true },
    );
  });

  test('the parent of a path stands before its last slash, whichever paths came before', async () => {
    const anyPath = fc.string({ unit: fc.constantFrom('/', 'a', 'b'), maxLength: 4 });
    await fc.assert(
      fc.property(fc.array(anyPath), (paths) => {
        const plain = paths.map((path) => /^(.*)\/[^/]*$/.exec(path)?.[1]);
        expect(paths.map(parentPath)).toEqual(plain);
      }),
      { numRuns: 500 },
    );
  });

  test('a path is valid if each of its components is', async () => {
    const anyPath = fc
      .array(
        fc.constantFrom('/', '/', '/', '.', '.', 'a', '\0', '\u{7f}', 'é', '\ud800', '\ufff0'),
        {
          maxLength: 8,
        },
      )
      .map((parts) => `/${parts.join('')}`);
    const isForbidden = (unit: number): boolean =>
      [
        [0, 0x1f],
        [0x7f, 0x9f],
        [0xd800, 0xf8ff],
        [0xfff0, 0xffff],
      ].some(([first, last]) => unit >= (first as number) && unit <= (last as number));
    const isName = (name: string): boolean =>
      !['', '.', '..'].includes(name) &&
      !Array.from({ length: name.length }, (_, at) => name.charCodeAt(at)).some(isForbidden);
    const isPlainlyValid = (path: string): boolean =>
      path === '/' || path.slice(1).split('/').every(isName);
    await fc.assert(
      fc.property(anyPath, (path) => {
        expect(isValidPath(path)).toBe(isPlainlyValid(path));
      }),
      { numRuns: 2000 },
    );
    const paths = Array.from({ length: 0x10000 }, (_, unit) => `/a${String.fromCharCode(unit)}`);
    expect(paths.filter((path) => isValidPath(path) !== isPlainlyValid(path))).toEqual([]);
  });

  test('numbers are read as a DataView reads them', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 13, maxLength: 13 }), (bytes) => {
        const reader = new JuteReader(bytes);
        const view = new DataView(bytes.buffer, bytes.byteOffset);
        expect([reader.byte(), reader.int(), reader.long()]).toEqual([
          view.getInt8(0),
          view.getInt32(1),
          view.getBigInt64(5),
        ]);
      }),
      { numRuns: 300 },
    );
  });
});

describe('streams', () => {
  test('frames come out as they went in, for chunks of any size', async () => {
    await fc.assert(
      fc.property(fc.array(anyBytes, { maxLength: 8 }), fc.array(fc.nat()), (payloads, cuts) => {
        const stream = Uint8Array.from(
          payloads.flatMap((payload) => [...client.encodeFrame((writer) => writer.raw(payload))]),
        );
        const reader = new FrameReader(64);
        const frames: Uint8Array[] = [];
        for (const chunk of chunksOf(stream, cuts)) {
          reader.push(chunk);
          for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
            frames.push(frame);
          }
        }
        expect(frames).toEqual(payloads);
        expect(reader.sizeBytes).toBe(0);
      }),
      { numRuns: 300 },
    );
  });

  test('packets come out as they went in, for chunks of any size', async () => {
    await fc.assert(
      fc.property(fc.array(anyPacket, { maxLength: 6 }), fc.array(fc.nat()), (packets, cuts) => {
        const stream = Uint8Array.from(
          packets.flatMap((packet) => [...quorum.encodePacket(packet)]),
        );
        const queue = new ByteQueue();
        const received: unknown[] = [];
        for (const chunk of chunksOf(stream, cuts)) {
          queue.push(chunk);
          for (;;) {
            const read = quorum.tryReadPacket(queue.bytes, queue.offset);
            expect(quorum.tryReadPacket(queue.bytes, queue.offset, 'view')).toEqual(read);
            if (read === undefined) break;
            received.push(read.packet);
            queue.consume(read.next - queue.offset);
          }
        }
        expect(received).toEqual(packets);
        expect(queue.sizeBytes).toBe(0);
      }),
      { numRuns: 300 },
    );
  });

  test('a byte queue is a string of bytes with a front and an end', async () => {
    const step = fc.oneof(
      fc.record({ push: fc.uint8Array({ maxLength: 3000 }) }),
      fc.record({ consume: fc.nat({ max: 4000 }) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const queue = new ByteQueue();
        let model: number[] = [];
        for (const action of steps) {
          if ('push' in action) {
            queue.push(action.push);
            model = [...model, ...action.push];
          } else {
            queue.consume(action.consume);
            model = model.slice(action.consume);
          }
          expect(queue.sizeBytes).toBe(model.length);
          expect([...queue.bytes.subarray(queue.offset)]).toEqual(model);
        }
      }),
    );
  });

  test('arbitrary bytes in chunks end in frames or one MalformedError, and stay bounded', async () => {
    const chunk = fc.oneof(
      fc.uint8Array({ maxLength: 200 }),
      // Likely lengths, so that frames do come out.
      fc.integer({ min: 0, max: 40 }).map((length) => Uint8Array.from([0, 0, 0, length])),
    );
    let frameCount = 0;
    let malformedCount = 0;
    await fc.assert(
      fc.property(fc.array(chunk, { maxLength: 30 }), (chunks) => {
        const reader = new FrameReader(100);
        for (const bytes of chunks) {
          const isWhole = survives(() => {
            reader.push(bytes);
            for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
              frameCount++;
              expect(frame.length).toBeLessThanOrEqual(100);
              for (const [, decoder] of decoders) survives(() => decoder(frame as Uint8Array));
            }
          });
          if (!isWhole) {
            malformedCount++;
            return;
          }
          expect(reader.sizeBytes).toBeLessThan(104);
        }
      }),
      { numRuns: 300 },
    );
    expect(frameCount).toBeGreaterThan(0);
    expect(malformedCount).toBeGreaterThan(0);
  });

  test('arbitrary bytes on the learner port end in packets or one MalformedError', async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 100 }), { maxLength: 20 }), (chunks) => {
        const queue = new ByteQueue();
        survives(() => {
          for (const bytes of chunks) {
            queue.push(bytes);
            for (;;) {
              const read = quorum.tryReadPacket(queue.bytes, queue.offset);
              if (read === undefined) break;
              queue.consume(read.next - queue.offset);
            }
          }
        });
      }),
      { numRuns: 300 },
    );
  });
});

describe('hostile bytes', () => {
  test.each(decoders)('arbitrary ones: %s', async (_, decoder) => {
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 120 }),
      // Small numbers make plausible lengths and counts.
      fc
        .array(fc.constantFrom(0, 0, 0, 1, 2, 4, 255), { maxLength: 120 })
        .map((all) => Uint8Array.from(all)),
    );
    await fc.assert(
      fc.property(bytes, (input) => {
        survives(() => decoder(input));
      }),
      { numRuns: 150 },
    );
  });

  test.each(records)('damaged valid ones: $name', async ({ codec, values }) => {
    await fc.assert(
      fc.property(values, anyDamage, (value, how) => {
        survives(() => decode(codec, damage(encode(codec, value), how)));
      }),
      { numRuns: 80 },
    );
  });

  test('damaged transactions, packets and notifications', async () => {
    let malformedCount = 0;
    await fc.assert(
      fc.property(anyTxn, anyPacket, anyNotification, anyDamage, (value, packet, note, how) => {
        const inputs = [
          [txn.decodeTxn, txn.encodeTxn(value)],
          [(bytes: Uint8Array) => quorum.tryReadPacket(bytes, 0), quorum.encodePacket(packet)],
          [decodeNotification, encodeNotification(note)],
        ] as const;
        for (const [decoder, bytes] of inputs) {
          if (!survives(() => decoder(damage(bytes, how)))) malformedCount++;
        }
      }),
      { numRuns: 500 },
    );
    expect(malformedCount).toBeGreaterThan(50);
  });

  test('a count or length of 2^31-1 is refused before anything is kept for it', () => {
    const huge = Uint8Array.from([0x7f, 0xff, 0xff, 0xff]);
    expect(() => decode(client.GetChildrenResponse, huge)).toThrow(MalformedError);
    expect(() => decode(client.PathRequest, huge)).toThrow(MalformedError);
    expect(() => {
      const reader = new FrameReader(1000);
      reader.push(huge);
      reader.next();
    }).toThrow(MalformedError);
    const packet = Uint8Array.from([...new Uint8Array(12), ...huge]);
    expect(() => quorum.tryReadPacket(packet, 0)).toThrow(MalformedError);
  });
});
