/** A match is decided by its options and acts alone, however it is watched. */
import { expect, test } from 'vitest';
import { messagesUnderWay } from '../../../src/harness/messages/message-trace.ts';
import type { Deed } from '../../../src/playground/acts.ts';
import { Judge } from '../../../src/playground/judge.ts';
import { Match } from '../../../src/playground/match.ts';

const SECOND = 1_000_000;

function leaderOf(match: Match): number {
  const leaders = [...match.ensemble.servers.keys()].filter((node) =>
    match.ensemble.isLeading(node),
  );
  expect(leaders).toHaveLength(1);
  return leaders[0] as number;
}

function play(stepUs: number): Match {
  const match = new Match({ seed: '5eed', nodes: 3 });
  const until = (endUs: number): void => {
    while (match.nowUs < endUs) match.advance(Math.min(endUs, match.nowUs + stepUs));
  };
  const act = (deed: Deed): void => match.act(deed);
  until(5 * SECOND);
  const leader = leaderOf(match);
  // The client must be free to write. Once it has lost its connection, this leader does not resume its session.
  while (match.waiting.has(leader) && match.nowUs < 6 * SECOND) until(match.nowUs + 10_000);
  act({ do: 'cut', nodes: [leader] });
  act({ do: 'write', node: leader });
  until(12 * SECOND);
  expect(leaderOf(match)).not.toBe(leader);
  act({ do: 'cut', nodes: [] });
  until(20 * SECOND);
  return match;
}

test('steps of any size and a replay of the acts give the same match', () => {
  const match = play(16_000);
  expect(play(3_333_333).hash).toBe(match.hash);
  const replayed = new Match(match.options, match.acts);
  replayed.advance(match.nowUs);
  expect(replayed.hash).toBe(match.hash);
  expect(new Judge().push(match.history)).toMatchObject({ verdict: 'in' });

  const other = new Match(match.options, match.acts.slice(0, 1));
  other.advance(match.nowUs);
  expect(other.hash).not.toBe(match.hash);
});

test('a cut holds messages up until it is mended, and a write without a majority is discarded', () => {
  const match = play(16_000);
  const [cut, , mend] = match.acts.map(({ atUs }) => atUs) as [number, number, number];
  const apart = match.apart.at(cut) as readonly number[];
  const crossing = messagesUnderWay(match.traffic, mend - 1).filter(
    ({ message: { from, to } }) =>
      typeof from === 'number' &&
      typeof to === 'number' &&
      apart.includes(from) !== apart.includes(to),
  );
  expect(crossing.length).toBeGreaterThan(0);
  for (const { message, isHeld } of crossing) {
    expect(message.arrivedUs ?? Infinity).toBeGreaterThan(mend);
    if (message.dueUs < mend) expect(isHeld).toBe(true);
  }
  // A leader without a majority runs out of patience.
  expect(match.patienceOf(apart[0] as number, cut)).toBeGreaterThan(0.75);
  expect(match.patienceOf(apart[0] as number, cut + 1_000_000)).toBeLessThanOrEqual(0.5);

  const [leader] = apart as [number];
  const held = match.ensemble.viewOf(leader, mend).log.at(-1);
  expect(held && match.ensemble.isCommitted(held, mend)).toBe(false);
  const notes = match.notes.between(mend, match.nowUs);
  expect(notes).toContainEqual(
    expect.objectContaining({ kind: 'discards', node: leader, values: [held?.value] }),
  );
  expect(match.ensemble.viewOf(leader, match.nowUs).log).not.toContainEqual(held);
});

test('a client that is cut off gets no answer until it is joined', () => {
  const match = new Match({ seed: '5eed', nodes: 3 });
  match.advance(8 * SECOND);
  const [client] = match.ensemble.servers.keys() as unknown as [number];
  const answers = (fromUs: number) =>
    match.calls
      .between(fromUs, match.nowUs)
      .filter((call) => call.client === client && call.type === 'ok');
  match.act({ do: 'cut-client', node: client });
  match.advance(16 * SECOND);
  expect(answers(8 * SECOND)).toEqual([]);
  expect(match.repairs(match.nowUs)).toEqual([{ do: 'join-client', node: client }]);
  match.act({ do: 'join-client', node: client });
  match.advance(24 * SECOND);
  expect(answers(16 * SECOND).length).toBeGreaterThan(2);
  expect(match.repairs(match.nowUs)).toEqual([]);
  expect(new Judge().push(match.history)).toMatchObject({ verdict: 'in' });
});

test('a wrong wall clock ends no session and no leadership', () => {
  const match = new Match({ seed: '5eed', nodes: 3 });
  match.advance(8 * SECOND);
  const leader = leaderOf(match);
  match.act({ do: 'set-clock', node: leader, offsetMs: 3_600_000 });
  match.advance(16 * SECOND);
  expect(leaderOf(match)).toBe(leader);
  const calls = match.calls.between(8 * SECOND, match.nowUs);
  expect(calls.length).toBeGreaterThan(10);
  expect(calls.filter(({ type }) => type !== 'ok')).toEqual([]);
  expect(match.repairs(match.nowUs)).toEqual([{ do: 'set-clock', node: leader, offsetMs: 0 }]);
});

test('a client that slept with the lock is refused by a fenced store, and overwrites data in another one', () => {
  const ended = (['lock', 'unfenced-lock'] as const).map((work) => {
    const match = new Match({ seed: '5eed', nodes: 3, work });
    while (match.lock?.writes.latest === undefined) match.advance(match.nowUs + 50_000);
    const { client } = match.lock.writes.latest;
    match.act({ do: 'pause-client', node: client });
    match.advance(match.nowUs + 8 * SECOND);
    match.act({ do: 'resume-client', node: client });
    match.advance(match.nowUs + SECOND);
    const notes = match.notes.between(0, match.nowUs);
    expect(notes.some(({ kind }) => kind === 'two-holders')).toBe(true);
    const stale = match.lock.writes.between(0, match.nowUs).filter(({ isStale }) => isStale);
    expect(stale).toMatchObject([{ client, isAccepted: work !== 'lock' }]);
    return new Judge().push(match.history);
  });
  expect(ended).toMatchObject([{ verdict: 'in' }, { verdict: 'out' }]);
  expect(ended[1]?.core).toHaveLength(2);
});
