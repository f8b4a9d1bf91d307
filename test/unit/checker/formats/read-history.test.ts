import { describe, expect, test } from 'vitest';
import { EdnError, readEdn } from '../../../../src/checker/formats/edn.ts';
import {
  detectFormat,
  historyReader,
  readHistory,
} from '../../../../src/checker/formats/read-history.ts';

const opsOf = (text: string, options = {}) => {
  const history = readHistory(text, options);
  return Array.from({ length: history.count }, (_, row) => {
    return { process: history.process[row], key: history.keyOf(row), ...history.op(row) };
  });
};

const read = { f: 'read', input: null, outcome: 'ok' };

describe('readHistory', () => {
  test('JSON lines, with or without a key, and the nemesis left out', () => {
    const text = `
{"process":3,"type":"invoke","f":"read","key":"r1","value":null,"time":5}
{"process":"nemesis","type":"info","f":"kill","value":[1],"time":6}
{"process":3,"type":"ok","f":"read","key":"r1","value":{"value":7,"zxid":"1a"},"time":7}
`;
    expect(detectFormat(text)).toBe('ndjson');
    expect(opsOf(text)).toEqual([
      { process: 3, key: 'r1', ...read, output: { value: 7, zxid: '1a' } },
    ]);
  });

  test('a byte order mark is not a part of the history, in any format', () => {
    const events = [
      '{"process":3,"type":"invoke","f":"read","value":null}',
      '{"process":3,"type":"ok","f":"read","value":7}',
    ];
    const edn =
      '{:process 3 :type :invoke :f :read :value nil} {:process 3 :type :ok :f :read :value 7}';
    for (const text of [events.join('\r\n'), `[${events.join()}]`, edn]) {
      const [op] = opsOf(`\uFEFF${text}`);
      expect(op).toMatchObject({ process: 3, ...read, output: 7 });
    }
  });

  test('no digit of a fraction is lost, wherever the text is cut and whatever its time is', () => {
    const [invoke, ok] = ['invoke', 'ok'].map(
      (type) =>
        `{"process":1,"type":"${type}","f":"read","value":0.123456789012345678,"time":0.1}\n`,
    ) as [string, string];
    expect(opsOf(invoke + ok)[0]?.output).toBe('123456789012345678e-18');
    const reader = historyReader('ndjson');
    const small = '10000000000000000001e-19';
    const event = (type: string) => `{"process":1,"type":"${type}","f":"read","value":${small}}\n`;
    const text = event('invoke') + event('ok');
    const seam = text.indexOf('-19');
    reader.feed(text.slice(0, seam));
    reader.feed(text.slice(seam));
    expect(reader.end().op(0).output).toBe(small);
  });

  test('a value with very many levels is refused with its line', () => {
    const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
    const json = `\n{"process":1,"type":"invoke","f":"write","value":${deep}}`;
    expect(() => readHistory(json)).toThrow('line 2: its values are nested too deeply');
    const edn = `{:process 1 :type :invoke :f :write :value ${deep}}`;
    expect(() => readHistory(edn)).toThrow('line 1: its values are nested too deeply');
  });

  test("porcupine's logs: a map a line", () => {
    const text = `{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}
{:process 1, :type :invoke, :f :get, :key "7", :value nil}
{:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}
{:process 1, :type :ok, :f :get, :key "7", :value ""}`;
    expect(detectFormat(text)).toBe('edn');
    expect(opsOf(text)).toMatchObject([
      { process: 0, key: '0', f: 'append', input: 'x 0 0 y', outcome: 'ok' },
      { process: 1, key: '7', f: 'get', output: '' },
    ]);
  });

  test("Jepsen's history.edn: records, one vector, independent keys", () => {
    const text = `[#jepsen.history.Op{:index 0, :time 12, :type :invoke, :process 0, :f :cas, :value [3 [1 2]]}
 {:index 1 :time 13 :type :info :process :nemesis :f :start :value nil}
 {:index 2 :time 14 :type :fail :process 0 :f :cas :value [3 [1 2]] :error [:precondition "no"]}]`;
    expect(detectFormat(text)).toBe('edn');
    expect(opsOf(text, { isIndependent: true })).toEqual([
      { process: 0, key: '3', f: 'cas', input: [1, 2], output: undefined, outcome: 'fail' },
    ]);
  });

  test("Jepsen's log, as the etcd histories have it", () => {
    const text = `INFO  jepsen.core - Running test:
INFO  jepsen.util - 0	:invoke	:read	nil
INFO  jepsen.util - 1	:invoke	:cas	[1 3]
INFO  jepsen.util - 0	:ok	:read	4
INFO  jepsen.util - 1	:info	:cas	:timed-out
INFO  jepsen.util - :nemesis	:info	:start	"cut off"`;
    expect(detectFormat(text)).toBe('jepsen-log');
    expect(opsOf(text)).toEqual([
      { process: 0, key: undefined, ...read, output: 4 },
      { process: 1, key: undefined, f: 'cas', input: [1, 3], output: undefined, outcome: 'info' },
    ]);
  });

  test('chunks may be cut anywhere', () => {
    const text =
      '{"process":1,"type":"invoke","f":"read"}\n{"process":1,"type":"ok","f":"read","value":"ä"}';
    for (let size = 1; size < text.length; size += 7) {
      const reader = historyReader('ndjson');
      for (let at = 0; at < text.length; at += size) reader.feed(text.slice(at, at + size));
      expect(reader.end().op(0).output).toBe('ä');
    }
  });

  test('one array, or one event over several lines', () => {
    const events = [
      { process: 'ann', type: 'invoke', f: 'write', value: 'a "}" \\' },
      { process: 'ann', type: 'ok', f: 'write', value: { at: [{}] } },
      { process: 2, type: 'invoke', f: 'read', value: null },
    ];
    const texts = [
      JSON.stringify(events),
      JSON.stringify(events, null, 2),
      events.map((event) => JSON.stringify(event, null, 2)).join('\n'),
    ];
    for (const text of texts) {
      expect(detectFormat(text)).toBe('json');
      for (const size of [text.length, 7, 1]) {
        const reader = historyReader('json');
        for (let at = 0; at < text.length; at += size) reader.feed(text.slice(at, at + size));
        const history = reader.end();
        expect(history.count).toBe(2);
        expect(history.op(0)).toMatchObject({ input: 'a "}" \\', output: { at: [{}] } });
        expect([history.processOf(0), history.processOf(1)]).toEqual(['ann', 2]);
      }
    }
  });

  test.each([
    ['json', '451000000000000001', '451000000000000016'],
    ['json', '451000000000000001.0', '4.51000000000000016e17'],
    ['json', '1e400', '1e401'],
    ['json', '[1, {"id": 9007199254740993}]', '[1, {"id": 9007199254740992}]'],
    ['json', '1766000000.000000001', '1766000000'],
    ['json', '1e-400', '0'],
    ['edn', '451000000000000001', '451000000000000016N'],
    ['edn', '{:id 9007199254740993}', '{:id 9007199254740992}'],
    ['edn', '0.1000000000000000000001M', '0.1M'],
  ])('%s: %s and %s are two values and two keys', (format, one, other) => {
    const event = (type: string, value: string): string =>
      format === 'json'
        ? `{"process":1,"type":"${type}","f":"write","value":[${value},${value}]}`
        : `{:process 1, :type :${type}, :f :write, :value [${value} ${value}]}`;
    const text = [one, one, other, other].map((value, at) =>
      event(at % 2 ? 'ok' : 'invoke', value),
    );
    const history = readHistory(text.join('\n'), { isIndependent: true });
    expect(history.input[0]).toBe(history.output[0]);
    expect(history.input[0]).not.toBe(history.input[1]);
    expect(history.key[0]).not.toBe(history.key[1]);
    expect(detectFormat(text.join('\n'))).toBe(format === 'json' ? 'ndjson' : 'edn');
  });

  test('a large number may name a process, and a time is rounded', () => {
    const [row] = opsOf(
      '{"process":140234567890123456,"type":"invoke","f":"read","time":1766000000000000001}',
    );
    expect(row).toMatchObject({ f: 'read', outcome: 'info' });
    const history = readHistory(
      '{"process":140234567890123457,"type":"invoke","f":"read","time":1766000000000000001}',
    );
    expect(history.processOf(0)).toBe('140234567890123457');
    expect(history.startTime?.[0]).toBe(1766000000000000000);
  });

  test.each([
    ['[{"process":1,"type":"invoke","f":"read"}', 'line 1: the array of events does not end'],
    ['[\n{"process":1,\n"type":"invoke"', 'line 2: the event does not end'],
    ['[{"process":1,"type":"invoke","f":"read"},\n7]', 'line 2: an event must be an object, not 7'],
    ['[{"process":1,"type":"invoke","f":"read"}]\n{}', 'line 2: an event follows the end'],
    ['[\n\n{"process":1,"type":"invoke","f":read}]', 'line 3: no JSON'],
    ['{"process":1,"type":"invoke","f":"read"}\n{"process":1,', 'line 2: no JSON'],
    ['{"process":1,"type":"invoke","f":"read"}\n[1]', 'line 2: an event must be an object'],
    ['{"process":1,"type":"invoked","f":"read"}', 'line 1, type: "invoked" is not one of'],
    ['\n\n{:process 0 :type :invoke :f :read', 'line 3: } is missing'],
    ['{:process 0 :type :invoke :f :read} 7', 'line 1: an event must be a map'],
    ['INFO  jepsen.util - 0	:began	:read	nil', 'line 1, type: :began is not one of'],
    ['INFO  jepsen.util - 0	:ok	:read	[1', 'line 1, value: ] is missing'],
  ])('%j is refused: %s', (text, message) => {
    expect(() => readHistory(text)).toThrow(message);
  });

  test('an independent history needs pairs', () => {
    const text = '{"process":1,"type":"invoke","f":"read","value":7}';
    expect(() => readHistory(text, { isIndependent: true })).toThrow('line 1, value: it is not');
  });
});

describe('readEdn', () => {
  const all = (text: string): unknown[] => [...readEdn(text)].map(({ value }) => value);

  test('reads what histories are made of', () => {
    expect(all('nil true false 12 -3N 1.5e3 1/2 :a/b sym "a\\n\\"b\\u0041" \\c \\newline')).toEqual(
      [null, true, false, 12, -3, 1500, 0.5, 'a/b', 'sym', 'a\n"bA', 'c', '\n'],
    );
    expect(all('[1, [2 (3)] #{4}] {:a {1 2}} #inst "2020" #_ ignored 5 ; comment\n6')).toEqual([
      [1, [2, [3]], [4]],
      { a: { 1: 2 } },
      '2020',
      5,
      6,
    ]);
  });

  test('values that are left out may stand at the end', () => {
    expect(all('[1 #_2] {:a 1 #_#_ :b 2} #_ 3')).toEqual([[1], { a: 1 }]);
  });

  test('names that every object inherits are names like any other', () => {
    expect(all('constructor \\toString {:a constructor, __proto__ 1, toString 2}')).toEqual([
      'constructor',
      'toString',
      Object.fromEntries([
        ['a', 'constructor'],
        ['__proto__', 1],
        ['toString', 2],
      ]),
    ]);
  });

  test('numbers that are not finite keep their names', () => {
    expect(all('[##Inf ##-Inf ##NaN 1]')).toEqual([['Inf', '-Inf', 'NaN', 1]]);
  });

  test('says on which line it can not go on', () => {
    const failOf = (text: string): unknown => {
      try {
        return all(text);
      } catch (thrown) {
        return thrown;
      }
    };
    expect(failOf('[1\n2\n')).toBeInstanceOf(EdnError);
    expect(failOf('[1\n2\n')).toMatchObject({ line: 3, why: '] is missing' });
    expect(failOf('1\n)')).toMatchObject({ line: 2, why: ') closes nothing' });
    expect(failOf('{:a}')).toMatchObject({ line: 1, why: 'a map has a key without a value' });
    expect(failOf('"open')).toMatchObject({ line: 1, why: 'a string has no closing quote' });
    expect(failOf('12x')).toMatchObject({ line: 1, why: '12x is not a number' });
  });
});
