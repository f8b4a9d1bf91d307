/** Which messages of a long run a trace keeps. */
import { expect, test } from 'vitest';
import { MessageRecorder } from '../../../../src/harness/messages/message-trace.ts';
import { selectMessages } from '../../../../src/harness/run/trace-violation.ts';

const S = 1_000_000;

/** Returns the times of the kept messages of 100 s, with a fault at 10 s and a violation at 50 s. */
function kept(perSecond: number): { sentUs: number[]; omitted: number } {
  const recorder = new MessageRecorder();
  for (let us = 0; us < 100 * S; us += S / perSecond)
    recorder.add({ from: 1, to: 2 }, { text: 'ping' }, us, us).arrivedUs = us;
  const anomalies = [{ kind: 'k', message: 'm', entries: [], time: 50e9 }];
  const checks = [{ checker: 'c', verdict: 'violation', anomalies }];
  const result = { checks, faults: [{ applied: 10e9 }] } as never;
  const { messages, omitted } = selectMessages(recorder, result, {
    history: [],
    durationNs: 100e9,
  });
  return { sentUs: messages.map(({ sentUs }) => sentUs), omitted };
}

test('it keeps the messages near the violation and the faults, in their order', () => {
  const { sentUs, omitted } = kept(500);
  expect([sentUs.length, omitted]).toEqual([6000, 55 * 500 + 1 - 6000]);
  expect([10, 30, 47.5, 50.5].map((s) => sentUs.includes(s * S))).toEqual([
    true,
    false,
    true,
    true,
  ]);
  expect(sentUs).toEqual(sentUs.toSorted((a, b) => a - b));
});

test('a busy run keeps the whole three seconds around the violation', () => {
  const { sentUs } = kept(2500);
  expect([sentUs[0], sentUs.at(-1), sentUs.length]).toEqual([47.5 * S, 50.5 * S, 7501]);
});

test('it follows a lost write to the message that took it, long after its call', () => {
  const recorder = new MessageRecorder();
  for (let us = 0; us < 100 * S; us += S / 500) {
    const text = [S, 80 * S].includes(us) ? 'job 4711' : 'job 47110';
    recorder.add({ from: 1, to: 2 }, { text }, us, us).arrivedUs = us;
  }
  const history = ['invoke', 'ok'].map((type, index) => ({
    index,
    process: 0,
    type,
    f: 'add',
    value: 4711,
    time: (1 + index) * 1e9,
  }));
  const anomalies = [{ kind: 'element-lost', message: 'm', entries: [0, 1], time: 2e9 }];
  const result = { checks: [{ checker: 'c', verdict: 'violation', anomalies }], faults: [] };
  const { messages, toUs } = selectMessages(recorder, result, { history, durationNs: 100e9 });
  expect(messages.filter(({ text }) => text === 'job 4711')).toHaveLength(2);
  expect(toUs).toBe(85 * S);
});
