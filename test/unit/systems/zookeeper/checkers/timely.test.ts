/** Promises about time and about the reasons of servers: each is kept, and then broken. */

import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../../../src/checker/verdict.ts';
import { complaints } from '../../../../../src/systems/zookeeper/checkers/complaints.ts';
import {
  exceptions,
  exceptionsIn,
} from '../../../../../src/systems/zookeeper/checkers/exceptions.ts';
import { grantedTimeouts } from '../../../../../src/systems/zookeeper/checkers/granted-timeouts.ts';
import { knownOnWire } from '../../../../../src/systems/zookeeper/checkers/known-bugs.ts';
import { timelyService } from '../../../../../src/systems/zookeeper/checkers/timely.ts';
import { faultOf, simulated } from './evidence.ts';

const cluster = {
  ...{ nodes: 3, tickTimeMs: 500, syncLimit: 2, initLimit: 2, snapCount: 9, commitLogCount: 9 },
};
const plan = { cluster, faults: [] };
const kindsIn = (results: readonly CheckResult[]): readonly string[] =>
  results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

describe('the rule of progress', () => {
  const idle = { role: 'following', lastLogged: '0x9', lastFlushed: '0x9', lastApplied: '0x9' };
  const fault = (nodes, ...injections) => ({ ...faultOf(2000, 20_000, ...injections), nodes });
  const kill = (node) => ({ action: 'kill', node });
  const withDisksOf = (ms, windowBytes) => ({
    clients: [],
    final: {},
    knobs: {
      timeLimitMs: 20_000,
      simulation: { diskLatencyMs: [0, ms], networkLatencyMs: [0, 1], windowBytes },
    },
  });
  const said = (faults, more) =>
    timelyService
      .check(simulated(cluster, faults, { plan: withDisksOf(1), ...more }))
      .flatMap(({ anomalies }) =>
        anomalies.map(({ message }) => message.replace(/ from [^;]*/, '')),
      );
  /** Server 1 has this state at each tick from 1 s on, and reports `act` before it. */
  const ofServer = (ticks, act, postAt, faults = []) => {
    const events = Array.from({ length: ticks }, (_, tick) =>
      [act, 'ClockTicked'].map((one) => ({
        act: one,
        args: { role: 'following', reason: 'the leader is silent' },
        node: 1,
        time: (2 + tick) * 5e8,
        post: { ...idle, ...postAt(tick) },
      })),
    );
    return said(faults, { events: new Map([[1, events.flat()]]) });
  };
  const electing = (ticks, ...faults) => ofServer(ticks, 'RoleEnded', () => ({}), faults);

  /** Server 1 ends a role for this reason at each tick. */
  const ending = (code) => {
    const ended = { act: 'RoleEnded', args: { role: 'leading', reason: '' }, cause: { code } };
    const events = Array.from({ length: 40 }, (_, tick) =>
      [ended, { act: 'ClockTicked' }].map((one) => ({
        ...one,
        node: 1,
        time: (2 + tick) * 5e8,
        post: idle,
      })),
    );
    return new Map([[1, events.flat()]]);
  };

  test('counts a series of failed elections as one wait', () => {
    expect(electing(8)).toEqual([]);
    expect(electing(40)).toEqual([
      'server 1 did not serve; server 1 last stopped following at 20.500 s (the leader is silent)',
    ]);
  });

  test.each([kill(3), { action: 'cut', from: 3, to: 1 }, { action: 'slow-disk', node: 3 }])(
    'holds while a minority has the fault $action',
    (injection) => {
      expect(electing(40, fault([3], injection))).toEqual([
        expect.stringMatching(/^server 1 did not serve;/),
      ]);
    },
  );

  test('requires nothing without a quorum, or of a server with a fault', () => {
    expect(electing(40, fault([2, 3], kill(2), kill(3)))).toEqual([]);
    expect(electing(40, fault([1], kill(1)))).toEqual([]);
  });

  test('requires nothing while a partition opens and closes', () => {
    const cut = fault([3], { action: 'cut', from: 3, to: 1 });
    const plan = { ...withDisksOf(1), faults: [{ id: 'f0', params: { periodMs: 2500 } }] };
    expect(said([cut], { plan, events: ending('quorum-lost') })).toEqual([]);
    expect(said([cut], { events: ending('quorum-lost') })).toHaveLength(1);
  });

  test('begins again when an epoch is used up', () => {
    expect(said([], { events: ending('zxids-used-up') })).toEqual([]);
    expect(said([], { events: ending('quorum-lost') })).toHaveLength(1);
  });

  test('requires nothing if the disks or the window of the plan are too slow for initLimit', () => {
    const events = ending('no-quorum');
    expect(said([], { plan: withDisksOf(50), events })).toHaveLength(1);
    expect(said([], { plan: withDisksOf(70), events })).toEqual([]);
    expect(said([], { plan: withDisksOf(1, 100), events })).toEqual([]);
  });

  test.each([
    ['lastFlushed', 'flushed'],
    ['lastApplied', 'committed'],
  ])('requires that %s moves while it is behind', (name, verb) => {
    const serving = (zxidAt) =>
      ofServer(40, 'LearnerActivated', (tick) => ({ [name]: zxidAt(tick) }));
    expect(serving(() => '0x1')).toEqual([`server 1 ${verb} nothing after 0x1`]);
    expect(serving((tick) => `0x${tick >> 3}`)).toEqual([]);
  });

  const connected = { type: 'connected', timeoutMs: 4000 };
  const asked = (xid, op) => ({ type: 'request', xid, request: { op, path: '/a', version: -1 } });
  const answered = { type: 'reply', xid: 1, zxid: 1, reply: {} };
  test.each([
    ['server 1 accepted no client', []],
    ['client 1 got no response', [connected, asked(1, 'sync')]],
    ['server 1 responded to no write', [connected, asked(1, 'sync'), answered, asked(2, 'delete')]],
  ])('reports that %s while the client keeps trying', (text, records) => {
    const trying = (everyNs, ...faults) => {
      const all = [
        { type: 'connecting', session: '', lastZxidSeen: 0, node: 1 },
        ...records,
        { type: 'disconnected' },
      ];
      const sessions = Array.from({ length: 8 }, (_, turn) =>
        all.map((one) => ({ ...one, client: 'client/1/0', time: (1 + turn) * everyNs })),
      );
      return said(faults, { sessions: sessions.flat() });
    };
    expect(trying(1e9)).toEqual([text]);
    expect(trying(3e9)).toEqual([]);
    expect(trying(1e9, fault([], { action: 'disconnect', client: 1 }))).toEqual([]);
  });
});

test('only the loss of a leader is a good reason to leave it', () => {
  const kinds = (code: string) => {
    const ended = { act: 'RoleEnded', args: { reason: 'any words' }, cause: { code }, time: 1e9 };
    return kindsIn(complaints.check({ plan, history: [], events: new Map([[2, [ended]]]) }));
  };
  expect(kinds('leader-silent')).toEqual([]);
  expect(kinds('protocol-broken')).toEqual(['protocol-broken']);
});

test("an exception in the log of one of Apache's servers is reported once, with the issue that is known for it", () => {
  const log = [
    '12 [SyncThread:1] ERROR org.apache.zookeeper.server.ZooKeeperCriticalThread - Severe unrecoverable error',
    'java.lang.NullPointerException: Cannot invoke "java.net.Socket.isClosed()" because "this.learner.sock" is null',
    '\tat java.base/java.util.Objects.requireNonNull(Objects.java:208)',
    '\tat org.apache.zookeeper.server.quorum.SendAckRequestProcessor.flush(SendAckRequestProcessor.java:67)',
    '\tat org.apache.zookeeper.server.SyncRequestProcessor.flush(SyncRequestProcessor.java:248)',
    '13 [main] WARN org.apache.zookeeper.server.NIOServerCnxn - Close of session 0x0',
    'java.io.IOException: ZooKeeperServer not running',
    '\tat org.apache.zookeeper.server.NIOServerCnxn.readLength(NIOServerCnxn.java:554)',
  ];
  const frame = 'SendAckRequestProcessor.flush';
  const thrown = exceptionsIn([...log, ...log].join('\n'));
  expect(thrown).toEqual(Array(2).fill({ name: 'NullPointerException', frame }));
  const logged = new Map([
    [1, thrown],
    [2, exceptionsIn(log.slice(5).join('\n'))],
  ]);
  const [result] = exceptions.check({ exceptions: logged } as never);
  expect(result?.anomalies.map(({ message }) => message)).toEqual([
    `server 1 threw a NullPointerException in ${frame} (ZOOKEEPER-4409, fixed in 3.9.3)`,
  ]);
  expect(exceptions.check({} as never)).toEqual([]);
});

test("one of Apache's servers that lost what it had acknowledged has a bug that is known", () => {
  const named = (action: string, atMs: number, { zxid = '0x200000003', ...more } = {}) => {
    const rejected = { event: { from: 2, time: 9e9 }, refusals: [{ kind: 'lost-log' }] };
    const wires = { events: [{ message: 'ACK', from: 2, time: 5e9, zxid }] };
    const faults = [faultOf(atMs, 8000, { action, node: 2 })];
    return knownOnWire(
      rejected,
      simulated(cluster, faults, { wires, exceptions: new Map([[2, []]]), ...more }),
    ).knownBugs;
  };
  expect(named('kill', 7000)).toEqual(['ZOOKEEPER-4646']);
  expect(named('power-loss', 7000)).toEqual(['ZOOKEEPER-4646']);
  expect(named('pause', 7000)).toEqual(['ZOOKEEPER-4712']);
  expect(named('kill', 4000)).toEqual(['ZOOKEEPER-4712']);
  expect(named('kill', 7000, { exceptions: undefined })).toBeUndefined();
  // It was not killed, but it had acknowledged what was not on its disk yet.
  const both = named('kill', 4000, { zxid: '0x200000000' });
  expect(both).toEqual(['ZOOKEEPER-4712', 'ZOOKEEPER-4646']);
});

test.each([
  ['UPTODATE', ' (ZOOKEEPER-4685)'],
  ['COMMIT', ''],
])("a leader of Apache's that sends %s too early has the known bug '%s'", (message, known) => {
  const rejected = { event: { from: 2, message }, refusals: [{ kind: 'unsendable' }] };
  expect(knownOnWire(rejected, { exceptions: new Map([[2, []]]) }).remark).toBe(known);
});

test('a client leaves no server because of a wrong message', () => {
  const kinds = (why: { readonly cause: string }) => {
    const sessions = [{ client: 'client/1', time: 1e9, type: 'disconnected', ...why }];
    return kindsIn(complaints.check({ plan, history: [], events: new Map(), sessions } as never));
  };
  expect(kinds({ cause: 'closed' })).toEqual([]);
  expect(kinds({ cause: 'protocol-broken' })).toEqual(['protocol-broken']);
});

test('a session timeout is that which the client asked for, within 2 and 20 ticks', () => {
  const kinds = (askedMs: number, timeoutMs: number) => {
    const about = { client: 'client/1', session: '0x1', time: 1e9 };
    const sessions = [
      { ...about, type: 'connecting', lastZxidSeen: 0, askedMs, node: 1 },
      { ...about, type: 'connected', timeoutMs },
    ];
    return kindsIn(grantedTimeouts.check({ plan, sessions } as never));
  };
  expect([...kinds(3000, 3000), ...kinds(1, 1000), ...kinds(99_000, 10_000)]).toEqual([]);
  expect(kinds(99_000, 99_000)).toEqual(['wrong-timeout']);
});
