/** Files and models of the kinds that public bug reports have. */
import { expect, test } from 'vitest';
import {
  check,
  defineModel,
  describeVerdict,
  historyOf,
  Monitor,
  modelByName,
  readHistory,
} from '../../../src/api/checker.ts';

const eventsOf = (...calls) =>
  calls.flatMap(([f, value, answer = value]) => [
    { process: 0, type: 'invoke', f, value },
    { process: 0, type: 'ok', f, value: answer },
  ]);

test.each(['\n', '\r\n', '\r'])('a comment ends with %j, and errors count such lines', (end) => {
  const lines = [
    '{:process 0 :type :invoke :f :read} ; a restart',
    '{:process 0 :type :ok :f :read :value 1}',
  ];
  expect(readHistory(lines.join(end)).op(0).output).toBe(1);
  expect(() => readHistory([...lines, lines[1]].join(end))).toThrow('line 3');
  expect(() =>
    readHistory(['[', '{"process":0,"type":"invoke","f":"read"},', '7]'].join(end)),
  ).toThrow('line 3');
});

test.each(['INFO [worker 0] jepsen.util: [ 1000 ] ', 'INFO jepsen.util - [1000]\t', '[ 1000 ] '])(
  'a line of a log may begin with %j',
  (start) => {
    const history = readHistory(`${start}3\t:invoke\t:read\tnil\n${start}3\t:ok\t:read\t4\n`);
    expect(history.op(0)).toMatchObject({ f: 'read', output: 4 });
  },
);

test('cas may be [key from to]', () => {
  const history = readHistory(JSON.stringify(eventsOf(['cas', ['k', 1, 2]])), {
    isIndependent: true,
  });
  expect([history.keyOf(0), history.op(0).input]).toEqual(['k', [1, 2]]);
});

test('a model needs no describe', () => {
  const history = historyOf(eventsOf(['look', 'k', 1]));
  const plain = {
    name: 'zero',
    init: 0,
    step: (state, { output }) => (output === 0 ? state : undefined),
  };
  for (const model of [plain, defineModel({ ...plain })])
    expect(describeVerdict(check(history, model), history, model)).toContain('look "k" → 1');
});

test('a model may have several next states', () => {
  const lossy = defineModel({
    name: 'lossy',
    init: { value: 0 },
    steps: (state, { f, input, output }) =>
      f === 'write' ? [state, { value: input }] : [state].filter(({ value }) => value === output),
  });
  for (const [reads, verdict] of [
    [[0, 0], 'linearizable'],
    [[1, 1], 'linearizable'],
    [[0, 1], 'non-linearizable'],
    [[2], 'non-linearizable'],
  ]) {
    const events = eventsOf(['write', 1], ...reads.map((value) => ['read', null, value]));
    expect(check(historyOf(events), lossy).verdict).toBe(verdict);
    let monitor = new Monitor(lossy);
    for (const [at, event] of events.entries()) {
      if (at === 2)
        monitor = Monitor.resume(lossy, JSON.parse(JSON.stringify(monitor.checkpoint())));
      monitor.push(event);
    }
    expect(monitor.end().verdict).toBe(verdict);
  }
});

test.each([
  ['register', ['write', 1], ['read', null, 9]],
  ['cas-register', ['write', 1], ['cas', [9, 1]]],
  ['queue', ['enqueue', 1], ['dequeue', null, 9]],
  ['stack', ['push', 1], ['pop', null, 9]],
  ['priority-queue', ['enqueue', 1], ['dequeue', null, 9]],
  ['append-list', ['append', 1], ['read', null, [1, 9]]],
  ['multi-register', ['txn', [['w', 'x', 1]]], ['txn', [['r', 'x', null]], [['r', 'x', 9]]]],
])('%s needs no search for a value that nobody wrote', (name, write, read) => {
  const { parts } = check(historyOf(eventsOf(write, write, read)), modelByName(name), {
    budget: { maxSteps: 0 },
  });
  expect(parts).toMatchObject([{ violation: { blocked: 2, reasons: ['9 was never written'] } }]);
});
