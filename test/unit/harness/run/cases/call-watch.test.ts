import { expect, test } from 'vitest';
import { CallWatch } from '../../../../../src/harness/run/cases/call-watch.ts';

test('a call of the idle application shows a timer only as long as it comes again', () => {
  let nowNs = 0;
  const watch = new CallWatch({ nowNs: () => nowNs }, { get: () => ({}) }, {});
  const sweep = (seconds) => {
    nowNs = seconds * 1e9;
    const call = { line: { service: 'db', node: 1 }, wholeText: 'sweep', reply: { text: '0' } };
    watch.sent(call);
    watch.answered(call);
  };
  sweep(1);
  expect(watch.hasTimerWithin(10_000)).toBe(true);
  nowNs = 20e9;
  expect(watch.hasTimerWithin(10_000)).toBe(false);
  sweep(21);
  expect(watch.hasTimerWithin(10_000)).toBe(true);
});
