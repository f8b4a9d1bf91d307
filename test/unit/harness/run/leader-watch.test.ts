import { expect, test } from 'vitest';
import { perform, sleep } from '../../../../src/base/task.ts';
import { HistoryRecorder } from '../../../../src/harness/history/history.ts';
import type { Mode, World } from '../../../../src/harness/interfaces/world.ts';
import { singleLeader } from '../../../../src/harness/judge/single-leader.ts';
import { LeaderWatch } from '../../../../src/harness/run/leader-watch.ts';
import { EventQueue } from '../../../../src/harness/world/simulation/event-queue.ts';
import { type GivenFault, recordOfFaults } from '../../../support/harness/recorded-faults.ts';

type Leads = (node: number, atMs: number) => boolean;

/** Watches three nodes for 20 s. A node decides at once, and its answer takes `answerMs`. */
function watch(modeOf: (node: number, atMs: number) => Mode, answerMs: number[], isSingle = true) {
  const queue = new EventQueue();
  const world = {
    nowNs: () => queue.nowUs * 1000,
    schedule: (ms, action) => queue.after(ms * 1000, action),
    *probe(probe) {
      const { node } = probe as { node: number };
      const mode = modeOf(node, queue.nowUs / 1000);
      yield* sleep(world, answerMs[node - 1] ?? 0);
      return { probe: 'mode', mode };
    },
  } as World;
  const recorder = new HistoryRecorder(world, 0);
  const spawn = (task) => perform(task, () => {});
  const leaders = new LeaderWatch({ world, recorder, hasSingleLeader: isSingle, spawn });
  for (const node of [1, 2, 3]) spawn(leaders.follow(node));
  for (let next = queue.take(20e6); next !== undefined; next = queue.take(20e6)) next();
  return recorder.entries;
}

function verdictOf(leads: Leads, given: GivenFault[] = [], answerMs = [1, 1, 1]) {
  const entries = watch((node, atMs) => (leads(node, atMs) ? 'leader' : 'follower'), answerMs);
  const { history, faults } = recordOfFaults(given, 0);
  return singleLeader.check({ history: [...history, ...entries], faults })[0]?.verdict;
}

/** Node 2 leads from 5 s on, and node 1 until this time. */
const until =
  (endMs: number): Leads =>
  (node, atMs) =>
    node === 1 ? atMs < endMs : node === 2 && atMs >= 5000;

function fault(kind: string, node: number, fromMs: number, toMs: number): GivenFault {
  const at = [fromMs, fromMs, fromMs, toMs, toMs, toMs].map((ms) => ms * 1e6);
  return { kind, nodes: [node], at, injections: kind === 'pause' ? [{ action: kind, node }] : [] };
}

test('finds two leaders for a second, also while a third node is slow', () => {
  expect(verdictOf(until(6000), [], [1, 1, 2000])).toBe('violation');
});

const hasPair = (modeOf: Parameters<typeof watch>[0]) =>
  watch(modeOf, [1, 1, 1]).some(({ f, value }) => f === 'leaders' && value.nodes.length === 2);

test('finds two leaders although every third question to one of them is lost', () => {
  let asked = 0;
  expect(
    hasPair((node, atMs) => {
      if (node === 1 && ++asked % 3 === 0) return 'unreachable';
      return until(7000)(node, atMs) ? 'leader' : 'follower';
    }),
  ).toBe(true);
});

test('the silence of the new leader does not lengthen an overlap', () => {
  expect(
    hasPair((node, atMs) => {
      if (node === 2 && atMs > 5470 && atMs < 5760) return 'unreachable';
      return until(5500)(node, atMs) ? 'leader' : 'follower';
    }),
  ).toBe(false);
});

test('a late answer of the old leader is not a second leader', () => {
  expect(verdictOf(until(5000), [], [1900, 1, 1])).toBe('pass');
});

test.each([7, 50, 300])('a leadership that moves every %i ms is one leadership', (everyMs) => {
  expect(verdictOf((node, atMs) => (Math.floor(atMs / everyMs) % 2) + 1 === node)).toBe('pass');
});

test('a paused node gets time to step down, but not for ever', () => {
  const pause = fault('pause', 1, 500, 5000);
  expect(verdictOf(until(6500), [pause])).toBe('pass');
  expect(verdictOf(until(6500), [{ ...pause, nodes: [3] }])).toBe('violation');
  expect(verdictOf(until(10_000), [pause])).toBe('violation');
  expect(verdictOf(until(10_000), [pause, fault('zk-cut', 1, 4000, 9500)])).toBe('pass');
});

test('records each change of a role, and dates a missing answer from its question', () => {
  const first = (atMs: number): Mode => (atMs < 4000 ? 'leader' : 'unreachable');
  const entries = watch((node, atMs) => (node === 1 ? first(atMs) : 'leader'), [2000, 1, 1], false);
  expect(entries.map(({ f, value }) => [f, value])).toEqual([
    ['role', { node: 2, role: 'leader', sinceNs: 1e6 }],
    ['role', { node: 3, role: 'leader', sinceNs: 1e6 }],
    ['role', { node: 1, role: 'leader', sinceNs: 2000e6 }],
    ['role', { node: 1, role: 'not-serving', sinceNs: 4800e6 }],
  ]);
});
