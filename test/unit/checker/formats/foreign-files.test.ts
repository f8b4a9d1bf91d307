/** Files as Jepsen, Elle and editors write them. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import {
  checkGCounter,
  type History,
  historyReader,
  operationsIn,
  readHistory,
} from '../../../../src/api/checker.ts';
import { checkBankByFirstRead } from '../../../../src/checker/jepsen/bank.ts';
import { readHistoryFile } from '../../../../src/jobs/check/history-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

function open(content: string | Buffer, model = 'register', options = {}) {
  const path = join(folder, 'history');
  writeFileSync(path, content);
  const warnings: string[] = [];
  return {
    ...readHistoryFile(path, model, { ...options, onWarning: (text) => warnings.push(text) }),
    warnings,
  };
}
const rowsOf = (history: History) =>
  Array.from({ length: history.count }, (_, row) => ({
    ...history.op(row),
    lines: history.linesOf(row),
  }));
const call = (f: string, asked: string, answer: string, more = '') =>
  `{:type :invoke :f :${f} :value ${asked} ${more}}\n{:type :ok :f :${f} :value ${answer} ${more}}\n`;

test.each([
  '',
  'INFO  jepsen.util - ',
  '2026-01-05 10:00:01,200{GMT}\tINFO\t[jepsen worker 1] jepsen.print: ',
  '\u001b[32mINFO\u001b[0m [2026-01-05 10:00:01,200] jepsen worker 1 - jepsen.util ',
])('a log whose lines begin with %j, however it is saved', (start) => {
  const text = `${start}0\t:invoke\t:read\tnil\r\n${start}:nemesis\t:info\t[:kill]\t{\r${start}0\t:ok\t:read\t"é"\r\n`;
  const wide = Buffer.from(`\uFEFF${text}`, 'utf16le');
  for (const content of [text, wide, gzipSync(wide)]) {
    expect(rowsOf(open(content).history)).toMatchObject([{ output: 'é', lines: [1, 3] }]);
  }
  expect(() => open(`${text}${start}1\t:inv`)).toThrow('line 4: an event looks like');
  expect(() => open(`${text}${start}?\t:ok\t:read\t1`)).toThrow('line 4: an event looks like');
  expect(() => open(Buffer.from(text, 'latin1'))).toThrow('can not be read');
  expect(() => open(gzipSync(text).subarray(0, 40))).toThrow('can not be read');
});

test('EDN has lines in a vector, sets without an order and anything in errors, wherever it is cut', () => {
  const text = `; a comment {
[#jepsen.history.Op{:process 0 :type :invoke :f :write :value #{2 "a\\"}" 1}} #_{:a 1}
{:process :nemesis :type :info :f [:kill 1] :value #object[Node 0x1f "n1"]}
{:process 0 :type :fail :f :write :error [#object[Socket 0x1a "x"] #<Ref 1> #'a/b 10.0.0.1] :time nil}]`;
  for (let at = 0; at < text.length; at++) {
    const reader = historyReader('edn');
    reader.feed(text.slice(0, at));
    reader.feed(text.slice(at));
    expect(rowsOf(reader.end())).toMatchObject([{ input: [1, 2, 'a"}'], lines: [2, 4] }]);
  }
});

test.each([
  [call('read', 'nil', '#object[B 0x1 "b"]'), 'line 2: a Java object'],
  [call('read', 'nil', '[1 2 ...]'), 'line 2: Clojure shortened'],
  [call('read', 'nil', '{1 1 "1" 2}'), 'two keys of the same text'],
  [call('write', '1', '2'), 'line 2, value: write 1 of a register returns 2'],
  ['{:type :invoke :f :read} {:type :ok :f :read :result 5}', '"result" is not checked'],
  [`{:type :invoke :f :read}${call('read', 'nil', '1')}`, 'may complete 2 open operations'],
  [`[${call('read', 'nil', '1')}`, '] is missing'],
])('%j is refused', (text, why) => {
  expect(() => open(text)).toThrow(why);
});

test('a line without an end is refused at the limit', () => {
  const reader = historyReader('ndjson');
  const chunk = 'x'.repeat(1_000_000);
  for (let count = 0; count < 64; count++) reader.feed(chunk);
  expect(() => reader.feed(chunk)).toThrow('line 1: the event does not end within the limit');
});

test('times that go back need a choice of the order, also as texts', () => {
  const at = (second: number) => call('read', 'nil', 'nil', `:time "2026-01-05T10:00:0${second}Z"`);
  expect(open(at(1)).history.startTime?.[0]).toBe(Date.parse('2026-01-05T10:00:01Z') * 1e6);
  expect(open(at(1) + at(2)).warnings).toEqual([]);
  const joined = at(2) + at(1);
  expect(() => open(joined)).toThrow(/line 3, time: it goes back .* orderBy/);
  const firstLineBy = (orderBy) => open(joined, 'register', { orderBy }).history.linesOf(0)[0];
  expect(['lines', 'time'].map(firstLineBy)).toEqual([1, 3]);
});

test("Elle's bare completions, and Jepsen's set, bank and final reads", () => {
  expect(open('{:type :ok :value [[:append :x 1]]}', 'list-append').lacksInvocations).toBe(true);
  expect(open(call('read', 'nil', '#{}'), 'set').model).toBe('set-full');
  const bank = operationsIn(
    readHistory(call('read', 'nil', '{0 6 1 4}') + call('read', 'nil', '{0 5 1 4}')),
  );
  expect(checkBankByFirstRead(bank, {}).summary).toContain('the total is 9, should be 10');
  const counter =
    call('add', '1', '1') + call('read', 'nil', '0') + call('read', 'nil', '1', ':final? true');
  expect(checkGCounter(operationsIn(readHistory(counter))).verdict).toBe('pass');
});
