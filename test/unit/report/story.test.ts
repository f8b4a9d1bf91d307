/** The sample has a partition from 7.65 s to 12 s, and a kill from 18.06 s to 19.8 s. */
import { expect, test } from 'vitest';
import type { RunResult } from '../../../src/harness/interfaces/result.ts';
import { buildPayload } from '../../../src/report/build-payload.ts';
import { sampleRun } from './sample-run.ts';

const S = 1e9;
const input = sampleRun({ operations: 40 });

function payloadOf(seconds: number, more: Partial<RunResult> = {}) {
  const anomalies = [{ kind: 'late', message: 'it shows', entries: [], time: seconds * S }];
  const checks = [{ ...input.result.checks[0], anomalies }];
  const faults = input.result.faults.slice(0, 2);
  return buildPayload({ ...input, result: { ...input.result, checks, faults, ...more } });
}

function expectWindow({ opening }: ReturnType<typeof payloadOf>, first: number, last: number) {
  expect(opening.from / S).toBeLessThan(first);
  expect(opening.from / S).toBeGreaterThan(first - 3);
  expect(opening.to / S).toBeGreaterThan(last);
  expect(opening.to / S).toBeLessThan(last + 3);
}

test.each([
  ['the open fault', 19, 20],
  ['the symptom, and not at a fault that had ended', 16, 16],
  ['the symptom, if no fault came before', 5, 5],
])('the window begins at %s, and the logs at the evidence', (_, symptom, first) => {
  const payload = payloadOf(symptom);
  expectWindow(payload, first, symptom);
  expect(payload.opening.moment).toBe(symptom * S);
  expect(payload.faults.some(({ need }) => need !== null)).toBe(false);
});

test('a shrunk run opens at its needed fault, and its logs where the violation became certain', () => {
  const [all, none] = [10, 0].map((failed) => ({ failed, runs: 10 }));
  const likelihood = { plan: all, without: { f1: none, f2: all } };
  const certainty = { time: 9 * S, curve: [{ time: 9 * S, ...all }] };
  const payload = payloadOf(19, { likelihood, certainty });
  expectWindow(payload, 7.65, 19);
  expect(payload.opening.moment).toBe(9 * S);
  expect(payload.faults.map(({ need }) => need)).toEqual(['is needed', null]);
});

test('nodes without protocol events have lanes from the roles that they were asked for', () => {
  const notes = [
    [1, 'leader', 1],
    [2, 'follower', 1],
    [1, 'not-serving', 8],
    [2, 'leader', 9],
  ].map(([node, role, since], at) => ({
    ...{ index: 1000 + at, process: 'nemesis', type: 'info', f: 'role', time: 40 * S },
    value: { node, role, sinceNs: since * S },
  }));
  const injections = [{ action: 'kill', node: 2 }];
  const kill = Object.entries({ applied: 20, healed: 22 }).map(([step, time], at) => ({
    ...{ index: 2000 + at, process: 'nemesis', type: 'info', f: 'kill', time: time * S },
    value: { fault: 'f2', step, injections },
  }));
  const history = [...input.history, ...notes, ...kill];
  const { spans } = buildPayload({ ...input, history, events: new Map() });
  expect(spans.map(({ node, role, from, to }) => [node, role, from / S, to / S])).toEqual([
    [1, 'leading', 1, 8],
    [2, 'following', 1, 9],
    [1, 'not serving', 8, 40],
    [2, 'leading', 9, 20],
    [2, 'down', 20, 22],
    [2, 'leading', 22, 40],
  ]);
});
