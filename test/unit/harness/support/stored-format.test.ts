import { expect, test } from 'vitest';
import { parseStored } from '../../../../src/harness/support/stored-format.ts';

test('an editor may put a byte order mark before a stored file', () => {
  expect(parseStored(Buffer.from('\uFEFF{"a":"é"}'), 'a.json')).toEqual({ a: 'é' });
});

test('a stored file that ends inside a character is damaged', () => {
  const bytes = Buffer.from('{"a":"é').subarray(0, -1);
  expect(() => parseStored(bytes, 'a.json')).toThrow('a.json is damaged');
});
