/** Leaders without a quorum, and connections that are lost without a fault. */
import { describe, expect, test } from 'vitest';
import type { HistoryEntry } from '../../../../../src/checker/history.ts';
import {
  checkKeptConnections,
  checkLonelyLeaders,
} from '../../../../../src/systems/zookeeper/checkers/exact-time.ts';
import type { Evidence } from '../../../../../src/systems/zookeeper/facts/evidence.ts';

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

type Line = readonly [ms: number, entry: object];

function evidenceOf(
  lines: readonly Line[],
  ledUntilMs: number,
  durable?: object,
  connectedMs = 900,
): Evidence {
  const history = lines.map(([ms, entry], index) => ({ index, time: ms * 1e6, ...entry }));
  const events = [
    { act: 'FollowerInfoReceived', time: connectedMs * 1e6, incarnation: 1 },
    { act: 'LeaderEstablished', time: 1e9, incarnation: 1, durable },
    { act: 'RoleEnded', time: ledUntilMs * 1e6, incarnation: 1 },
  ];
  return { plan: { cluster }, history, events: new Map([[1, events]]) } as unknown as Evidence;
}

const fault = (ms: number, step: string, more = {}): Line => [
  ms,
  { process: 'nemesis', type: 'info', f: 'partition-one', op: 'f1', value: { step, ...more } },
];
const cuts = [
  [1, 2],
  [1, 3],
].map(([from, to]) => ({ action: 'cut', from, to }));
const cutOff: readonly Line[] = [
  fault(CUT_MS, 'requested'),
  fault(CUT_MS, 'applied', { injections: cuts }),
  fault(30_000, 'healed'),
  fault(30_500, 'heal verified'),
];

describe('a leader that is cut off', () => {
  const kinds = (ledUntilMs: number, lines = cutOff, durable: object | undefined = {}) =>
    checkLonelyLeaders(evidenceOf(lines, ledUntilMs, durable)).flatMap(({ anomalies }) =>
      anomalies.map(({ kind }) => kind),
    );

  test('gives up within its limit', () => {
    expect(kinds(CUT_MS + LIMIT_MS)).toEqual([]);
    expect(kinds(CUT_MS + LIMIT_MS + 1)).toEqual(['leader-without-quorum-stays']);
  });

  test('does not count its own pause as a part of that wait', () => {
    const evidence = evidenceOf(cutOff, CUT_MS + LIMIT_MS + 500, {}, 6000);
    const pause = { kind: 'pause', nodes: [1], applied: 7e9, verified: 7e9, healed: 9e9 };
    expect(checkLonelyLeaders(evidence)[0]?.verdict).toBe('violation');
    expect(checkLonelyLeaders({ ...evidence, faults: [pause] })[0]?.verdict).toBe('pass');
  });

  test('counts from its last proposal only with a tiny credit, and still gives up then', () => {
    const verdict = (ledUntilMs, settings) => {
      const evidence = evidenceOf(cutOff, ledUntilMs, {});
      const proposal = { act: 'ProposalSent', time: (CUT_MS + 1000) * 1e6, incarnation: 1 };
      evidence.events.get(1).splice(2, 0, proposal);
      const plan = { cluster: { ...cluster, ...settings } };
      return checkLonelyLeaders({ ...evidence, plan })[0].verdict;
    };
    const dueMs = CUT_MS + 1000 + LIMIT_MS;
    expect(verdict(dueMs, { peerCreditBytes: 200 })).toBe('pass');
    expect(verdict(dueMs + 1, { peerCreditBytes: 200 })).toBe('violation');
    expect(verdict(dueMs, {})).toBe('violation');
  });

  test('waits longer for a server that has just connected', () => {
    const kindsFor = (connectedMs: number) =>
      checkLonelyLeaders(
        evidenceOf(cutOff, CUT_MS + INIT_LIMIT_MS + LIMIT_MS, {}, connectedMs),
      ).flatMap(({ anomalies }) => anomalies);
    expect(kindsFor(CUT_MS)).toEqual([]);
    expect(kindsFor(CUT_MS - 1)).toHaveLength(1);
  });

  test('may stay if one server still hears it, and where time is not exact', () => {
    const half = fault(CUT_MS, 'applied', { injections: cuts.slice(0, 1) });
    expect(kinds(29_000, [half])).toEqual([]);
    expect(checkLonelyLeaders(evidenceOf(cutOff, 29_000))).toEqual([]);
  });
});

test('a connection is lost only while a fault is the reason', () => {
  const phase = (ms: number, value: string): Line => [
    ms,
    { process: 'nemesis', type: 'info', f: 'phase', value },
  ];
  const lost = (ms: number): readonly Line[] => [
    [ms, { process: 1, type: 'invoke', f: 'put' }],
    [
      ms + 1,
      { process: 1, type: 'info', f: 'put', error: 'ConnectionLoss' } as Partial<HistoryEntry>,
    ],
  ];
  const check = (ms: number, largeRequests = 'blob') => {
    const lines = [...lost(ms), phase(2000, 'recovery'), phase(4000, 'final')];
    lines.sort(([a], [b]) => a - b);
    const evidence = evidenceOf(lines, 9000, {});
    const plan = { ...evidence.plan, workloadParams: { largeRequests } };
    const sessions = [{ timeoutMs: 900, time: 0 }];
    const results = checkKeptConnections({ ...evidence, plan, sessions } as never);
    return results.map(({ verdict }) => verdict);
  };
  expect(check(3000)).toEqual(['violation']);
  expect(check(1000)).toEqual([]);
  // Pings wait behind a large request.
  expect(check(3000, 'put')).toEqual(['pass']);
});

test('a handshake that was given up during the fault may arrive late and move the session', () => {
  const session = '0x1';
  const history = [
    { index: 0, time: 2e9, process: 'nemesis', type: 'info', f: 'phase', value: 'recovery' },
    { index: 1, time: 3e9, process: 1, type: 'invoke', f: 'put' },
    { index: 2, time: 3.2e9, process: 1, type: 'info', f: 'put', error: 'ConnectionLoss', session },
    { index: 3, time: 4e9, process: 'nemesis', type: 'info', f: 'phase', value: 'final' },
  ];
  const accepted = (via: number, time: number) => {
    const args = { session, valid: true, via };
    return { act: 'SessionRevalidated', args, time, durable: {}, incarnation: 1 };
  };
  /** The client gives up its connection to server 2, whose leader accepts it at `lateNs`, and connects to server 1. */
  const verdict = (lateNs: number) => {
    const connecting = { type: 'connecting', session };
    const sessions = [
      { timeoutMs: 900, time: 0 },
      { ...connecting, node: 2, time: 1e9 },
      { ...connecting, node: 1, time: 1.5e9 },
    ];
    const events = new Map([[1, [accepted(1, 1.6e9), accepted(2, lateNs)]]]);
    const plan = { cluster, workloadParams: {} };
    const results = checkKeptConnections({ plan, history, events, sessions } as never);
    return results.map((result) => result.verdict);
  };
  expect(verdict(3.1e9)).toEqual(['pass']);
  expect(verdict(1.7e9)).toEqual(['pass']);
  expect(verdict(1.1e9)).toEqual(['violation']);
});

test('a leader may give up after a partition, until its connections send again', () => {
  /** The fault lasts from 1 s to 2 s, so connections may be silent until 3.2 s. */
  const verdict = (kind: string, endedMs: number, lostMs: number) => {
    const lines: Line[] = [
      [2100, { process: 'nemesis', type: 'info', f: 'phase', value: 'recovery' }],
      [2200, { process: 1, type: 'invoke', f: 'put' }],
      [lostMs, { process: 1, type: 'info', f: 'put', error: 'ConnectionLoss' }],
      [9000, { process: 'nemesis', type: 'info', f: 'phase', value: 'final' }],
    ];
    const results = checkKeptConnections({
      ...evidenceOf(lines, endedMs, {}),
      plan: { cluster, workloadParams: {} },
      sessions: [{ timeoutMs: 900, time: 0 }],
      faults: [{ kind, applied: 1e9, healed: 2e9 }],
    } as never);
    return results.map((result) => result.verdict);
  };
  expect(verdict('partition-one', 3190, 3210)).toEqual(['pass']);
  expect(verdict('partition-one', 3210, 3220)).toEqual(['violation']);
  expect(verdict('partition-one', 3190, 3000)).toEqual(['violation']);
  expect(verdict('partition-one', 2500, 3600)).toEqual(['violation']);
  expect(verdict('slow-disk', 3190, 3210)).toEqual(['violation']);
});
