/** Nodes, sums, keys and marks count as the history gives them, and a pass says what it did not judge. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readHistory } from '../../../../../src/checker/formats/read-history.ts';
import { type HistoryEvent, historyOf } from '../../../../../src/checker/history/builder.ts';
import { jsonText } from '../../../../../src/checker/history/values.ts';
import { check } from '../../../../../src/checker/linearizability/check-history.ts';
import { checkModel } from '../../../../../src/checker/linearizability/check-model.ts';
import { Monitor } from '../../../../../src/checker/linearizability/monitor.ts';
import { counterModel } from '../../../../../src/checker/models/counter.ts';
import { registerModel } from '../../../../../src/checker/models/register.ts';
import { operationsIn } from '../../../../../src/checker/pairing.ts';
import { checkCommand } from '../../../../../src/cli/commands/check/check-command.ts';
import type { Shell } from '../../../../../src/cli/shared/shell.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-exact-input-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Events = readonly HistoryEvent[];

const done = (f: string, value: unknown, both: object = {}, end: object = {}): Events => [
  { process: 0, type: 'invoke', f, value: f === 'read' ? null : value, ...both },
  { process: 0, type: 'ok', f, value, ...both, ...end },
];
const final = (value: unknown, node: unknown, process: number = 0): Events =>
  done('read', value, { final: true, node, process });

function judge(model: string, ...operations: readonly Events[]): string {
  const path = join(folder, 'history');
  writeFileSync(
    path,
    operations
      .flat()
      .map((event) => jsonText(event))
      .join('\n'),
  );
  const lines: string[] = [];
  const shell: Partial<Shell> = { print: (line) => lines.push(line), printJson: () => undefined };
  expect(checkCommand(path, { model, engine: 'auto', budget: '1h' }, shell as Shell)).toBeTypeOf(
    'number',
  );
  return lines.join('\n');
}

test.each([
  ['east', 'west'],
  ['10.0.1.5', '10.0.2.5'],
  ['n01', 'n1'],
  [2n ** 60n + 1n, 2n ** 60n],
])('the nodes %s and %s are two replicas', (one, other) => {
  const add = done('add', 1);
  expect(judge('set-full', add, final([], one), final([1], other))).toContain(
    `lost on node ${one};`,
  );
  expect(judge('g-counter', add, final(0, one), final(1, other))).toContain(`from node ${one};`);
  expect(judge('set-full', add, final([], one), final([1], one, 1))).toMatch(/^pass/);
});

test('the node may stand in the invocation, and the mark in the completion', () => {
  const read = done('read', [], { node: 1 }, { node: null, final: true });
  expect(judge('set-full', done('add', 1), read)).toContain('lost on node 1');
});

test.each([2n ** 53n - 1n, 2n ** 64n, 10n ** 400n])('large sums are exact (%#)', (large) => {
  const adds = [...done('add', large), ...done('add', 2)];
  for (const model of ['g-counter', 'pn-counter', 'counter-bounds', 'counter']) {
    expect(judge(model, adds, done('read', large + 2n))).toMatch(/^(pass|linearizable)/i);
    expect(judge(model, adds, done('read', large + 1n))).toMatch(/^(violation|no)/i);
  }
  const lost = done('add', -large, { process: 1 }, { type: 'info' });
  expect(judge('pn-counter', adds, lost, done('read', 2))).toMatch(/^pass/);
  expect(judge('pn-counter', adds, lost, done('read', 1))).toMatch(/^violation/);
});

test('a counter may begin at a small bigint', () => {
  expect(check(historyOf(done('read', 5)), counterModel({ init: 5n })).verdict).toBe(
    'linearizable',
  );
});

test('a bank adds decimal fractions exactly', () => {
  expect(judge('bank', done('read', [0.1, 0.2]), done('read', [0.3, 0]))).toMatch(/^pass/);
  expect(judge('bank', done('read', [2n ** 60n, 0.5]), done('read', [2n ** 60n, 1e-7]))).toMatch(
    /^violation/,
  );
});

test('writes with a key and reads without one get no verdict', () => {
  const events = [...done('write', 1, { key: 'x' }), ...done('read', null)];
  expect(() => judge('register', events)).toThrow('line 3, key: read has no key');
  expect(() => judge('register', events, done('read', 1, { key: 'x' }))).toThrow('line 3, key');
  expect(check(historyOf(events), registerModel()).verdict).toBe('unknown');
  expect(checkModel(operationsIn(historyOf(events)), registerModel()).verdict).toBe('unknown');
});

test('the keys 1 and "1" are not merged', () => {
  const events = [...done('write', 1, { key: 1 }), ...done('read', 1, { key: '1' })];
  expect(() => historyOf(events)).toThrow('line 3, key: the history has both 1 and "1"');
  const pairs = jsonText([...done('write', [1, 1]), ...done('write', ['1', 1])]);
  expect(() => readHistory(pairs, { isIndependent: true })).toThrow('both 1 and "1"');
  const monitor = new Monitor(registerModel());
  for (const event of events) monitor.push(event);
  expect(monitor.end().verdict).toBe('unknown');
});

test.each(['final', 'final?', 'isFinal', 'node'])('%s of a wrong type is refused', (field) => {
  const read = done('read', [], { final: true, [field]: field === 'node' ? {} : 'true' });
  expect(() => judge('set-full', read)).toThrow(`line 1, ${field}: `);
});

test('a pass says what was not judged', () => {
  expect(judge('set-full', done('add', 1), done('read', [1]), done('add', 2))).toContain(
    '1 of the elements not checked',
  );
  const unanswered = done('add', 2).slice(0, 1);
  expect(judge('set-full', done('add', 1), done('read', [1]), unanswered)).toMatch(
    /\); 1 of the elements may never have been added: [^;]*$/,
  );
  expect(judge('bank', done('read', {}))).toBe('not-exercised: no read shows an account');
  const write = done('write', 1, { key: 'x' });
  expect(judge('register', write)).toContain('no read saw a written value');
  expect(judge('register', write, done('read', null, { key: 'y' }))).toContain('no read saw');
  expect(judge('register', write, done('read', 1, { key: 'x' }))).not.toContain('no read saw');
});

test('a key that stands only in the completion is explained', () => {
  expect(() => readHistory(jsonText(done('read', [1, 1])), { isIndependent: true })).toThrow(
    'its invocation on line 1 has none',
  );
});

test('the registers 1 and "1" of a multi-register are not merged', () => {
  const events = [...done('txn', [['write', 1, 1]]), ...done('txn', [['read', '1', 1]])];
  expect(() => judge('multi-register', events)).toThrow('line 3, value: the history has both');
});
