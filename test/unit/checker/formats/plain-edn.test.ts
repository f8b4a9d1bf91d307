/** The fast reader of usual EDN events gives what the general reader gives, or nothing. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readEdn } from '../../../../src/checker/formats/edn.ts';
import { PlainEdnReader } from '../../../../src/checker/formats/plain-edn.ts';

const USUAL = [
  '{:process 6, :type :invoke, :f :cas, :key "k1", :value [4 -10], :time 1000}',
  '{:index 20 :type :ok :f :txn :value [[:r 1 nil] [:r 2 []]] :process 0}',
];
const PIECES = [...' ,:"\\[]{}-.e0N#;/_?é\n\t', '', 'nil', '12345678901234567', ', :f 1'];

const reader = new PlainEdnReader();
const general = (text) => [...readEdn(text)][0].value;

test.each(USUAL)('%s is read', (text) => {
  expect(reader.read(text, 0)).toEqual(general(text));
});

test('a changed event is read rightly or not at all', () => {
  const change = fc.tuple(fc.nat(80), fc.nat(2), fc.constantFrom(...PIECES));
  const changes = fc.array(change, { minLength: 1, maxLength: 2 });
  let accepted = 0;
  const isRight = fc.property(fc.constantFrom(...USUAL), changes, (usual, chosen) => {
    let text = usual;
    for (const [at, removed, piece] of chosen)
      text = text.slice(0, at) + piece + text.slice(at + removed);
    const event = reader.read(text, 0);
    if (event === undefined) return;
    accepted++;
    expect(event).toEqual(general(text.slice(0, reader.at)));
  });
  fc.assert(isRight, { numRuns: 5000 });
  expect(accepted).toBeGreaterThan(250);
});
