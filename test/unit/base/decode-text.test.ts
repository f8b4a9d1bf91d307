import { expect, test } from 'vitest';
import { decodeChunks, decodeText } from '../../../src/base/decode-text.ts';

const text = '{"a":\n"é😀"}';
const utf16 = () => Buffer.from(`\uFEFF${text}`, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE', utf16()],
  ['UTF-16BE', utf16().swap16()],
])('%s is decoded, wherever a chunk ends', (_, bytes) => {
  for (let at = 3; at <= bytes.length; at++) {
    expect([...decodeChunks([bytes.subarray(0, at), bytes.subarray(at)])].join('')).toBe(text);
  }
});

test('a file without a byte order mark is UTF-8, also if it has zero bytes', () => {
  expect(decodeText(Buffer.from('a\0b\0'))).toBe('a\0b\0');
});

test('other bytes are refused with their line', () => {
  expect(() => decodeText(Buffer.from('a\nb\né\n', 'latin1'))).toThrow(/line 3 .* not UTF-8/);
  expect(() => decodeText(Buffer.from('abc\né').subarray(0, -1))).toThrow('line 2');
  expect(() => decodeText(utf16().subarray(0, -1))).toThrow(/line 2 .* not UTF-16LE/);
});
