import { expect, test } from 'vitest';
import { violationsIn } from '../../../src/checker/findings.ts';
import type { Anomaly, CheckResult, Layer } from '../../../src/checker/verdict.ts';
import { checkerProperties } from '../../../src/systems/zookeeper/properties.ts';

function violated(checker: string, layer: Layer, ...times: (number | undefined)[]): CheckResult {
  const anomalies = times.map((time): Anomaly => {
    const message = `${checker} at ${time}`;
    return { kind: checker, message, entries: [], ...(time === undefined ? {} : { time }) };
  });
  return {
    checker,
    tests: checkerProperties.get(checker),
    layer,
    verdict: 'violation',
    looked: 1,
    items: 'things',
    summary: '',
    anomalies,
  };
}

const messages = (checks: readonly CheckResult[]): string[] =>
  violationsIn(checks).map(({ message }) => message);

const S = 1e9;

test('within an episode the finding nearest to the mechanism is the cause', () => {
  const checks = [violated('lock', 'application', 1), violated('flush', 'disk', 5)];
  expect(messages(checks)).toEqual(['flush at 5', 'lock at 1']);
});

test('a late finding never outranks an earlier one, and neither does one from after the run', () => {
  const checks = [
    violated('logs', 'replicas', undefined),
    violated('flush', 'disk', 5 * S),
    violated('lock', 'application', S),
  ];
  expect(violationsIn(checks).map(({ check }) => check.checker)).toEqual(['lock', 'flush', 'logs']);
});

test.each([
  ['a lost write', violated('durability', 'replicas', S)],
  ['a wait', violated('answers', 'progress', S)],
])('%s that began before the mistake does not outrank it', (_, effect) => {
  expect(violationsIn([effect, violated('votes', 'protocol', 5 * S)])[0].check.checker).toBe(
    'votes',
  );
});

test('a split brain leads its episode, but not an earlier one', () => {
  const split = violated('split-brain', 'protocol', 5 * S);
  const first = (time: number): string =>
    violationsIn([violated('conformance', 'protocol', time), split])[0].property;
  expect([first(4.9 * S), first(S)]).toEqual(['Split brain', 'ZAB protocol broken']);
});

test('within a layer the earliest finding is the cause, and one without a time comes last', () => {
  const checks = [
    violated('files', 'contract', undefined),
    violated('replies', 'contract', 9, 4),
    violated('multi', 'contract', 7, 3),
    { ...violated('reads', 'contract', 1), verdict: 'pass' as const },
  ];
  expect(messages(checks)).toEqual(['multi at 3', 'replies at 4', 'files at undefined']);
});

test('a finding counts from the step that led to it', () => {
  const split = violated('leaders', 'protocol', 9);
  const anomalies = split.anomalies.map((anomaly) => ({ ...anomaly, causeTime: 2 }));
  const checks = [violated('messages', 'protocol', 3), { ...split, anomalies }];
  expect(messages(checks)).toEqual(['leaders at 9', 'messages at 3']);
});
