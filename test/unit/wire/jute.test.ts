import { describe, expect, test } from 'vitest';
import {
  bool,
  buffer,
  decode,
  decodeText,
  encode,
  int,
  JuteReader,
  JuteWriter,
  long,
  MalformedError,
  nullableVector,
  record,
  ustring,
  vector,
} from '../../../src/wire/jute.ts';

const Inner = record('Inner', { name: ustring, flag: bool });
const Outer = record('Outer', { inner: Inner, numbers: vector(int), data: buffer });

describe('jute', () => {
  test('a record is its fields in order, without anything between', () => {
    const value = { inner: { name: 'ab', flag: true }, numbers: [1, -1], data: null };
    const bytes = encode(Outer, value);
    expect([...bytes]).toEqual([
      0, 0, 0, 2, 0x61, 0x62, 1, 0, 0, 0, 2, 0, 0, 0, 1, 255, 255, 255, 255, 255, 255, 255, 255,
    ]);
    expect(decode(Outer, bytes)).toEqual(value);
  });

  test('null and empty are different, except where a vector may not be null', () => {
    expect(decode(buffer, Uint8Array.of(255, 255, 255, 255))).toBeNull();
    expect(decode(buffer, new Uint8Array(4))).toEqual(new Uint8Array(0));
    expect(decode(nullableVector(int), Uint8Array.of(255, 255, 255, 255))).toBeNull();
    expect(decode(nullableVector(int), Uint8Array.of(255, 255, 255, 254))).toEqual([]);
    expect(decode(vector(int), Uint8Array.of(255, 255, 255, 255))).toEqual([]);
  });

  test('any non-zero byte is true, and a byte order mark is text', () => {
    expect(decode(bool, Uint8Array.of(2))).toBe(true);
    expect(decode(ustring, encode(ustring, '\ufeffa'))).toBe('\ufeffa');
  });

  test('a text that was read before does not change what is read next', () => {
    const plain = new TextDecoder('utf-8', { ignoreBOM: true });
    // The reader keeps the texts of each pair in the same place.
    const pairs = [
      ['/Aa', '/BB'],
      ['/énpakht', Uint8Array.of(0x2f, 0xe9, ...new TextEncoder().encode('npakht'))],
    ];
    const texts = [...pairs.flat(), '', 'a'.repeat(64), 'a'.repeat(65), '/key\u0000'];
    for (const text of [...texts, ...texts.toReversed()]) {
      const bytes = typeof text === 'string' ? new TextEncoder().encode(text) : text;
      expect(decode(ustring, encode(buffer, bytes))).toBe(plain.decode(bytes));
    }
  });

  test('a text of any length is decoded as by the decoder, with any byte at its end', () => {
    const plain = new TextDecoder('utf-8', { ignoreBOM: true });
    for (let length = 0; length < 70; length++) {
      for (const last of [0, 0x7f, 0x80, 0xff]) {
        const bytes = Uint8Array.from({ length: length + 2 }, (_, at) => 40 + at);
        bytes[length] = last;
        expect(decodeText(bytes, 1, length + 1)).toBe(plain.decode(bytes.subarray(1, -1)));
      }
    }
  });

  test('what was read does not alias the input', () => {
    const bytes = Uint8Array.of(0, 0, 0, 1, 7);
    const data = decode(buffer, bytes);
    bytes.fill(9);
    expect(data).toEqual(Uint8Array.of(7));
  });

  test('errors name record, field and offset, also behind a nested record', () => {
    expect(() => decode(Outer, Uint8Array.of(0, 0, 0, 0, 1, 0, 0))).toThrow(
      'Outer.numbers at byte 5: needs 4 bytes, 2 are left',
    );
    expect(() => decode(Outer, Uint8Array.of(255, 255, 255, 255))).toThrow(
      'Inner.name at byte 4: a null string is not allowed here',
    );
    expect(() => decode(vector(int), Uint8Array.of(0x7f, 255, 255, 255))).toThrow(
      'count 2147483647 exceeds the 0 bytes left',
    );
    expect(() => new JuteReader(Uint8Array.of(0, 0, 0, 9), 0, 8).buffer()).toThrow(
      'at byte 0: length 9 is outside 0..8',
    );
    expect(() => decode(int, new Uint8Array(3))).toThrow(MalformedError);
  });

  test('a reader on a view into a larger buffer stays inside it', () => {
    const whole = Uint8Array.of(9, 9, 0, 0, 0, 5, 9, 9);
    expect(decode(int, whole.subarray(2, 6))).toBe(5);
    expect(() => decode(int, whole.subarray(3, 6))).toThrow(MalformedError);
  });

  test('a writer grows under every kind of write and keeps what it has', () => {
    for (let leftBytes = 0; leftBytes < 24; leftBytes++) {
      // These writers hold the memory that earlier ones have grown, so the next one begins with 4 kB.
      const others = Array.from({ length: 5 }, () => new JuteWriter());
      for (const other of others) other.byte(0);
      const writer = new JuteWriter();
      writer.raw(new Uint8Array(4096 - leftBytes).fill(7));
      writer.byte(-1);
      writer.bool(true);
      writer.int(0);
      writer.long(-2n);
      writer.ustring('é');
      writer.raw(Uint8Array.of(1, 2, 3));
      writer.patchInt(4096 - leftBytes + 2, 7);
      const bytes = writer.finish();
      expect(bytes.subarray(0, 4096 - leftBytes).every((byte) => byte === 7)).toBe(true);
      const reader = new JuteReader(bytes, 4096 - leftBytes);
      expect(reader.byte()).toBe(-1);
      expect(reader.bool()).toBe(true);
      expect(reader.peekInt()).toBe(7);
      expect(reader.int()).toBe(7);
      expect(reader.long()).toBe(-2n);
      expect(reader.ustring()).toBe('é');
      expect(reader.remaining).toBe(3);
    }
  });

  test('small fields behind a large buffer do not double its memory', () => {
    const writer = new JuteWriter();
    writer.int(1);
    writer.buffer(new Uint8Array(1_000_000));
    writer.int(2);
    expect(writer.finish().buffer.byteLength).toBeLessThan(1_001_000);
  });

  test('what a writer has finished does not change with later writes', () => {
    const writer = new JuteWriter();
    writer.long(1n);
    const first = writer.finish();
    expect(writer.sizeBytes).toBe(0);
    writer.long(2n);
    const other = new JuteWriter();
    other.long(3n);
    expect([first, writer.finish(), other.finish()].map((bytes) => decode(long, bytes))).toEqual([
      1n,
      2n,
      3n,
    ]);
  });
});
