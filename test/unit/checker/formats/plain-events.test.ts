/** The fast reader of usual events gives what the general reader gives, or nothing. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readEdn } from '../../../../src/checker/formats/edn.ts';
import {
  EDN_SYNTAX,
  JSON_SYNTAX,
  PlainEvents,
} from '../../../../src/checker/formats/plain-events.ts';
import { readHistory } from '../../../../src/checker/formats/read-history.ts';
import { historyOf } from '../../../../src/checker/history/builder.ts';
import { parseJson } from '../../../../src/checker/history/json.ts';
import { jsonText } from '../../../../src/checker/history/values.ts';

const PIECES = [...' ,:"\\[]{}-.e0N#;/_?é\n\t', '', 'nil', '1234567890123456', ', :f 1', ',"f":1'];
const edn = (text) => [...readEdn(text)][0].value;

describe.each([
  ['{:process 6, :type :invoke, :f :cas, :key "k1", :value [4 -10], :time 1000}', EDN_SYNTAX, edn],
  ['{:index 20 :type :ok :f :txn :value [[:r 1 nil] [:r 2 []]] :process 0}', EDN_SYNTAX, edn],
  [
    '{"process":6,"type":"invoke","f":"cas","key":"k1","value":[4,-10],"time":1000}',
    JSON_SYNTAX,
    parseJson,
  ],
  [
    '{"index": 20, "type": "ok", "value": ["r", "] ,", null, 2], "process": 0}',
    JSON_SYNTAX,
    parseJson,
  ],
])('%s', (usual, syntax, parse) => {
  const reader = new PlainEvents(syntax, parse(usual));
  function general(text) {
    const { index: _, time, ...fields } = parse(text);
    return { ...fields, time: time === undefined ? undefined : Number(time) };
  }

  test('is read', () => {
    expect(reader.read(usual, 0)).toEqual(general(usual));
  });

  test('is read rightly or not at all after a change', async () => {
    const change = fc.tuple(fc.nat(usual.length), fc.nat(2), fc.constantFrom(...PIECES));
    let accepted = 0;
    const isRight = fc.property(fc.array(change, { minLength: 1, maxLength: 2 }), (changes) => {
      let text = usual;
      for (const [at, removed, piece] of changes)
        text = text.slice(0, at) + piece + text.slice(at + removed);
      const event = reader.read(text, 0);
      if (event === undefined) return;
      accepted++;
      expect(event).toEqual(general(text.slice(0, reader.at)));
    });
    await fc.assert(isRight, { numRuns: 3000 });
    expect(accepted).toBeGreaterThan(60);
  });
});

test('a long file with unusual events between the usual ones is read as its events are', () => {
  const unusual = [2n ** 60n, 0.5, 'a text that is long', { a: 1 }, [[[[1]]]], true];
  const events = Array.from({ length: 300 }, (_, at) => ({
    process: at % 3,
    f: 'write',
    value: at % 7 === 0 ? unusual[at % unusual.length] : [at, 'a'],
  })).flatMap((call) => ['invoke', 'ok'].map((type) => ({ type, ...call })));
  const lines = events.map((event) => jsonText(event));
  const operations = (history) => Array.from(history.start, (_, row) => history.op(row));
  expect(operations(readHistory(lines.join('\n')))).toEqual(operations(historyOf(events)));
  lines[500] += lines[500];
  expect(() => readHistory(lines.join('\n'))).toThrow('line 501: no JSON');
});
