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
import {
  timelyFlushes,
  timelyService,
} from '../../../../../src/systems/zookeeper/checkers/timely.ts';
import { faultOf, simulated } from './evidence.ts';

const cluster = {
  ...{ nodes: 3, tickTimeMs: 500, syncLimit: 2, initLimit: 2, snapCount: 9, commitLogCount: 9 },
};
const plan = { cluster, faults: [] };
const kindsIn = (results: readonly CheckResult[]): readonly string[] =>
  results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

test('a log that waits for nothing is reported, and not one that is written', () => {
  const kinds = (flushed: (tick: number) => string) => {
    const events = Array.from({ length: 10 }, (_, tick) => {
      const post = { lastLogged: '0x1000000ff', lastFlushed: flushed(tick) };
      return { act: 'ClockTicked', time: tick * 5e8, incarnation: 1, durable: {}, post };
    });
    const first = { ...events[0], act: 'TxnFlushed' };
    return kindsIn(
      timelyFlushes.check({
        plan,
        history: [],
        events: new Map([[1, [first, ...events]]]),
      } as never),
    );
  };
  expect(kinds(() => '0x100000001')).toEqual(['log-not-flushed']);
  expect(kinds((tick) => `0x10000000${tick}`)).toEqual([]);
});

test.each([
  ['RoleEnded ticks Recovered', []],
  ['RoleEnded ticks Retained', ['log-not-flushed']],
  ['RoleEnded ticks', ['log-not-flushed']],
  ['RoleEnded Recovered ticks', ['log-not-flushed']],
])('a log does not wait while its server reads the disk back: %s', (steps, kinds) => {
  const post = { lastLogged: '0x100000002', lastFlushed: '0x100000001' };
  const own = `TxnFlushed ${steps}`
    .split(' ')
    .flatMap((act) => (act === 'ticks' ? Array(10).fill('ClockTicked') : act))
    .map((act) => ({ act, incarnation: 1, durable: {}, post }));
  expect(kindsIn(timelyFlushes.check({ plan, history: [], events: new Map([[1, own]]) }))).toEqual(
    kinds,
  );
});

describe('a server that starts', () => {
  /** Server 1 starts at 1 s and serves at `servesMs`. */
  const kinds = (servesMs: number, faults: readonly object[] = []) => {
    const events = [
      { act: 'Recovered', time: 1e9, incarnation: 1, durable: {} },
      { act: 'LearnerActivated', time: servesMs * 1e6, incarnation: 1 },
    ];
    return kindsIn(
      timelyService.check(simulated(cluster, faults, { events: new Map([[1, events]]) })),
    );
  };
  const fault = (...injections) => faultOf(2000, 20_000, ...injections);
  const kill = (node: number) => ({ action: 'kill', node });

  test('soon serves', () => {
    expect(kinds(3000)).toEqual([]);
    expect(kinds(20_000)).toEqual(['server-does-not-serve']);
  });

  test('has time while a quorum is missing, and while it is cut off', () => {
    expect(kinds(21_000, [fault(kill(2), kill(3))])).toEqual([]);
    expect(kinds(21_000, [fault({ action: 'cut', from: 1, to: 2 })])).toEqual([]);
    expect(kinds(21_000, [fault(kill(1))])).toEqual([]);
    expect(kinds(21_000, [fault(kill(3))])).toEqual(['server-does-not-serve']);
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
    `server 1 threw a NullPointerException in ${frame} (ZOOKEEPER-4409, mended in 3.9.3)`,
  ]);
  expect(exceptions.check({} as never)).toEqual([]);
});

test("one of Apache's servers that lost what it had acknowledged has a bug that is known", () => {
  const named = (action: string, atMs: number, { zxid = '0x200000003', ...more } = {}): string => {
    const rejected = { event: { from: 2, time: 9e9 }, refusals: [{ kind: 'lost-log' }] };
    const wires = { events: [{ message: 'ACK', from: 2, time: 5e9, zxid }] };
    const faults = [faultOf(atMs, 8000, { action, node: 2 })];
    return knownOnWire(
      rejected,
      simulated(cluster, faults, { wires, exceptions: new Map([[2, []]]), ...more }),
    );
  };
  expect(named('kill', 7000)).toBe(' (ZOOKEEPER-4646, mended in 3.9.2)');
  expect(named('power-loss', 7000)).toBe(' (ZOOKEEPER-4646, mended in 3.9.2)');
  expect(named('pause', 7000)).toBe(' (ZOOKEEPER-4712, mended in 3.9.3)');
  expect(named('kill', 4000)).toBe(' (ZOOKEEPER-4712, mended in 3.9.3)');
  expect(named('kill', 7000, { exceptions: undefined })).toBe('');
  // It was not killed, but it had acknowledged what was not on its disk yet.
  const both = named('kill', 4000, { zxid: '0x200000000' });
  expect(both).toMatch(/^ \(ZOOKEEPER-4712, .*\(ZOOKEEPER-4646, /);
});

test.each([
  ['UPTODATE', ' (ZOOKEEPER-4685)'],
  ['COMMIT', ''],
])("a leader of Apache's that sends %s too early has the known bug '%s'", (message, known) => {
  const rejected = { event: { from: 2, message }, refusals: [{ kind: 'unsendable' }] };
  expect(knownOnWire(rejected, { exceptions: new Map([[2, []]]) })).toBe(known);
});

test('a client leaves no server because of a wrong message', () => {
  const kinds = (why: { readonly complaint?: string }) => {
    const sessions = [{ client: 'client/1', time: 1e9, type: 'disconnected', ...why }];
    return kindsIn(complaints.check({ plan, history: [], events: new Map(), sessions } as never));
  };
  expect(kinds({})).toEqual([]);
  expect(kinds({ complaint: 'answers out of order' })).toEqual(['protocol-broken']);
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
