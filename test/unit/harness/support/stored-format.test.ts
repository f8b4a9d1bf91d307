import { expect, test } from 'vitest';
import { parseStored } from '../../../../src/harness/support/stored-format.ts';

test.each(['utf8', 'utf16le'] as const)('a stored file may be saved again as %s', (encoding) => {
  expect(parseStored(Buffer.from('\uFEFF{"a":"é"}', encoding), 'a.json')).toEqual({ a: 'é' });
});

test('a stored file that ends inside a character is damaged', () => {
  const bytes = Buffer.from('{"a":"é').subarray(0, -1);
  expect(() => parseStored(bytes, 'a.json')).toThrow('a.json is damaged');
});
