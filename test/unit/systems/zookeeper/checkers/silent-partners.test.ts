import { expect, test } from 'vitest';
import { silentPartners } from '../../../../../src/systems/zookeeper/checkers/silent-partners.ts';
import { faultOf, simulated } from './evidence.ts';

const cluster = {
  nodes: 3,
  tickTimeMs: 500,
  syncLimit: 2,
  initLimit: 5,
  snapCount: 9,
  commitLogCount: 9,
};
const cut = faultOf(10_000, 20_000, { action: 'cut', from: 1, to: 2 });
const slow = (fromMs, untilMs) =>
  faultOf(fromMs, untilMs, { action: 'slow-disk', node: 2, delayMs: 200 });

/** Server 2 follows server 1, and stays for so many ticks after the cut. */
function check(ticks: number, faults = [], last = []) {
  const events = [
    { act: 'Connected', time: 1e9, args: { leader: 1 } },
    { act: 'NewLeaderAcked', time: 9.9e9 },
    ...Array.from({ length: ticks }, (_, tick) => ({
      act: 'ClockTicked',
      time: 10.1e9 + tick * 5e8,
    })),
    ...last,
  ].map((event) => ({ node: 2, post: { role: 'following' }, ...event }));
  const [{ anomalies, excused }] = silentPartners.check(
    simulated(cluster, [cut, ...faults], { events: new Map([[2, events]]) }),
  );
  return excused ?? anomalies.map(({ kind }) => kind);
}

test('a learner waits for its silent leader as long as syncLimit says', () => {
  expect(check(5)).toEqual([]);
  expect(check(6)).toEqual(['waited-too-long']);
  const ended = (silentMs) => [
    { act: 'RoleEnded', args: {}, cause: { code: 'leader-silent', silentMs } },
  ];
  const joined = { act: 'NewLeaderReceived' };
  expect(check(1, [], [joined, ...ended(1000)])).toEqual([]);
  expect(check(1, [], [joined, ...ended(999)])).toEqual(['gave-up-early']);
});

test('a slow disk excuses only the waits that it may have reached', () => {
  expect(check(6, [slow(11_000, 12_000)])).toEqual({ 'a link or a disk was slow': 1 });
  expect(check(6, [slow(8000, 9500)])).toEqual({ 'a link or a disk was slow': 1 });
  expect(check(6, [slow(2000, 3000), slow(30_000, 31_000)])).toEqual(['waited-too-long']);
});
