/** Leaders without a quorum, and connections that are lost without a fault. */

import { describe, expect, test } from 'vitest';
import {
  keptConnections,
  lonelyLeaders,
} from '../../../../../src/systems/zookeeper/checkers/exact-time.ts';
import { faultOf, simulated } from './evidence.ts';

const cluster = {
  nodes: 3,
  tickTimeMs: 500,
  syncLimit: 5,
  initLimit: 5,
  snapCount: 9,
  commitLogCount: 9,
};
/** (syncLimit + 2) ticks and half a second. */
const LIMIT_MS = 4000;
const INIT_LIMIT_MS = 2500;
const CUT_MS = 10_000;

const cuts = [2, 3].map((to) => ({ action: 'cut', from: 1, to }));
const cutOff = faultOf(CUT_MS, 30_000, ...cuts);

/** Server 1 leads from 1 s on. */
function eventsOf(ledUntilMs: number, connectedMs = 900, more: readonly object[] = []) {
  const events = [
    { act: 'FollowerInfoReceived', time: connectedMs * 1e6 },
    { act: 'LeaderEstablished', time: 1e9 },
    ...more,
    { act: 'RoleEnded', time: ledUntilMs * 1e6 },
  ];
  return new Map([[1, events]]);
}

/** The verdict, or the excuse of a pass. */
const outcomes = (results) =>
  results
    .map(({ verdict, excused = {} }) => (verdict === 'pass' && Object.keys(excused)[0]) || verdict)
    .join();

describe('a leader that is cut off', () => {
  const outcome = (events, faults = [cutOff], settings = {}) =>
    outcomes(lonelyLeaders.check(simulated({ ...cluster, ...settings }, faults, { events })));

  test('gives up within its limit', () => {
    expect(outcome(eventsOf(CUT_MS + LIMIT_MS))).toBe('pass');
    expect(outcome(eventsOf(CUT_MS + LIMIT_MS + 1))).toBe('violation');
  });

  test('does not count its own pause as a part of that wait', () => {
    const events = eventsOf(CUT_MS + LIMIT_MS + 500, 6000);
    const pause = faultOf(7000, 9000, { action: 'pause', node: 1 });
    expect(outcome(events)).toBe('violation');
    expect(outcome(events, [pause, cutOff])).toBe('a server had just connected');
  });

  test('counts from its last proposal only with a tiny credit, and still gives up then', () => {
    const proposal = { act: 'ProposalSent', time: (CUT_MS + 1000) * 1e6 };
    const until = (ms, settings) => outcome(eventsOf(ms, 900, [proposal]), [cutOff], settings);
    const dueMs = CUT_MS + 1000 + LIMIT_MS;
    expect(until(dueMs, { peerCreditBytes: 200 })).toBe('a socket still accepted proposals');
    expect(until(dueMs + 1, { peerCreditBytes: 200 })).toBe('violation');
    expect(until(dueMs, {})).toBe('violation');
  });

  test('waits longer for a server that has just connected', () => {
    const untilMs = CUT_MS + INIT_LIMIT_MS + LIMIT_MS;
    expect(outcome(eventsOf(untilMs, CUT_MS))).toBe('a server had just connected');
    expect(outcome(eventsOf(untilMs, CUT_MS - 1))).toBe('violation');
  });

  test('may stay if one server still hears it, and where time is not exact', () => {
    const events = eventsOf(29_000);
    expect(outcome(events, [faultOf(CUT_MS, 30_000, cuts[0])])).toBe('pass');
    expect(
      lonelyLeaders.check(simulated(cluster, [cutOff], { events, isSimulated: false })),
    ).toEqual([]);
  });
});

/** With `cluster`, progress is due 9.5 s after a change. */
const fastPlan = {
  clients: [],
  final: {},
  knobs: { simulation: { diskLatencyMs: [0, 1], networkLatencyMs: [0, 1] } },
};

/** The recovery begins at 2.1 s. A `put` from `fromMs` on loses its connection at `lostMs`. */
function loss(fromMs: number, lostMs: number, { faults = [], journal = [], ...more } = {}) {
  const history = [
    { time: 2.1e9, process: 'nemesis', type: 'info', f: 'phase', value: 'recovery' },
    { time: fromMs * 1e6, process: 1, type: 'invoke', f: 'put' },
    {
      time: lostMs * 1e6,
      process: 1,
      type: 'info',
      f: 'put',
      error: 'ConnectionLoss',
      session: '0x1',
    },
  ];
  const sessions = [{ timeoutMs: 900, time: 0 }, ...journal];
  return outcomes(
    keptConnections.check(simulated(cluster, faults, { history, sessions, ...more })),
  );
}

test('a connection is lost only while a fault is the reason', () => {
  expect(loss(3000, 3001)).toBe('violation');
  expect(loss(1000, 1001)).toBe('');
  const large = { workloadParams: { largeRequests: 'put' } };
  expect(loss(3000, 3001, { plan: large })).toBe('pings waited behind a large request');
});

test('after the end of an epoch, connections must last only when the bound has passed', () => {
  const ended = { act: 'RoleEnded', cause: { code: 'zxids-used-up' }, time: 3e9 };
  const more = { events: new Map([[1, [ended]]]), plan: fastPlan };
  expect(loss(12_400, 12_401, more)).toBe('');
  expect(loss(12_600, 12_601, more)).toBe('violation');
});

test('a handshake that was given up during the fault may arrive late and move the session', () => {
  const session = '0x1';
  const accepted = (via, time) => ({ act: 'SessionRevalidated', args: { session, via }, time });
  /** The client gives up its connection to server 2, whose leader accepts it at `lateNs`, and connects to server 1. */
  const outcome = (lateNs: number) => {
    const journal = [
      { type: 'connecting', session, node: 2, time: 1e9 },
      { type: 'connecting', session, node: 1, time: 1.5e9 },
    ];
    return loss(3000, 3200, {
      journal,
      events: new Map([[1, [accepted(1, 1.6e9), accepted(2, lateNs)]]]),
    });
  };
  expect(outcome(3.1e9)).toBe('a late handshake moved the session');
  expect(outcome(1.7e9)).toBe('a late handshake moved the session');
  expect(outcome(1.1e9)).toBe('violation');
});

test('a leader may give up after a partition, until its connections send again', () => {
  /** The fault lasts from 1 s to 2 s, so connections may be silent until 3.2 s. */
  const outcome = (injection, endedMs: number, lostMs: number) =>
    loss(lostMs - 10, lostMs, {
      faults: [faultOf(1000, 2000, injection)],
      events: eventsOf(endedMs),
      plan: fastPlan,
    });
  const [cut] = cuts;
  expect(outcome(cut, 3190, 3210)).toBe('');
  expect(outcome(cut, 3210, 3220)).toBe('violation');
  expect(outcome(cut, 2500, 12_100)).toBe('violation');
  expect(outcome({ action: 'slow-disk', node: 1, delayMs: 80 }, 3190, 3210)).toBe('violation');
});
