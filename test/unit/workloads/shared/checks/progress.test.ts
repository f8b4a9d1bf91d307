/** What waiting clients are owed once all faults are healed, and what excuses a long wait. */
import { describe, expect, test } from 'vitest';
import type { HistoryEntry } from '../../../../../src/checker/history.ts';
import { pairOperations } from '../../../../../src/checker/pairing.ts';
import type { CheckResult } from '../../../../../src/checker/verdict.ts';
import { recoveryPhase } from '../../../../../src/harness/judge/recovery-phase.ts';
import type { JournalRecord } from '../../../../../src/systems/zookeeper/contract/journal/journal.ts';
import type {
  LoggedTxn,
  ServerDisk,
} from '../../../../../src/systems/zookeeper/facts/server-disk.ts';
import { checkQueue } from '../../../../../workloads/queue/checks.ts';
import { checkHoldProgress } from '../../../../../workloads/shared/checks/hold-progress.ts';
import type { HoldNames } from '../../../../../workloads/shared/checks/holds.ts';

type Line = readonly [
  ms: number,
  client: number | 'nemesis',
  type: HistoryEntry['type'],
  f: string,
  more?: Partial<HistoryEntry>,
];

const TIMEOUT_MS = 4000;
/** The heal was complete at 10 s, and the clients went on for 20 s. */
const phases: readonly Line[] = [
  [10_000, 'nemesis', 'info', 'phase', { value: 'recovery' }],
  [30_000, 'nemesis', 'info', 'phase', { value: 'final' }],
];
const words: HoldNames = {
  name: 'lock',
  grants: new Map([['acquire', 'exclusive']]),
  uses: new Set(),
  release: 'release',
};

function historyOf(lines: readonly Line[]): readonly HistoryEntry[] {
  return [...lines]
    .sort((a, b) => a[0] - b[0])
    .map(([ms, client, type, f, more], index): HistoryEntry => {
      const entry = { index, process: client, type, f, time: ms * 1e6, ...more };
      return client === 'nemesis' ? entry : { client, session: sessionOf(client), ...entry };
    });
}

const sessionOf = (client: number): string => `0x${client}`;

/** A session that a server heard of last at `untilMs`; closed then, or simply silent. */
function lifeOf(client: number, untilMs: number, end: 'closed' | 'silent'): JournalRecord[] {
  const at = (ms: number) => ({ client: `client/${client}`, time: ms * 1e6 });
  const op = end === 'closed' ? 'close' : 'ping';
  const xid = end === 'closed' ? 99 : -2;
  return [
    { ...at(0), type: 'connecting', session: '', lastZxidSeen: 0 },
    { ...at(1), type: 'connected', session: sessionOf(client), timeoutMs: TIMEOUT_MS },
    { ...at(untilMs), type: 'request', xid, request: { op } },
    { ...at(untilMs), type: 'reply', xid, zxid: 1, reply: {} },
  ];
}

const journal = (...lives: readonly JournalRecord[][]): JournalRecord[] =>
  lives.flat().sort((a, b) => a.time - b.time);

function diskWith(...txns: readonly (readonly [op: string, client: number, path: string])[]) {
  const log = txns.map(([op, client, path], index): LoggedTxn => {
    const facts = { fingerprint: '', file: 'log.1', paths: [path] };
    return { zxid: BigInt(index + 1), session: BigInt(client), cxid: index, op, ...facts };
  });
  return new Map([[1, { log } as unknown as ServerDisk]]);
}

function progressOf(
  lines: readonly Line[],
  sessions: readonly JournalRecord[],
  disks: ReadonlyMap<number, ServerDisk> = new Map(),
): CheckResult | undefined {
  const history = historyOf(lines);
  const evidence = { history, sessions, disks, events: new Map() };
  return checkHoldProgress(evidence, pairOperations(history), words)[0];
}

const acquire = (client: number, op: string, fromMs: number, untilMs: number, end?: string) =>
  [
    [fromMs, client, 'invoke', 'acquire', { op }],
    end === undefined
      ? [untilMs, client, 'ok', 'acquire', { op, value: { token: '0x5' } }]
      : [untilMs, client, 'fail', 'acquire', { op, error: end }],
  ] as const satisfies readonly Line[];

const release = (client: number, ms: number): readonly Line[] => [
  [ms, client, 'invoke', 'release'],
  [ms + 1, client, 'ok', 'release', { value: { token: '0x5' } }],
];

/** Client 2 asks again and again, and gives up each time. */
const waitWithoutGrant = (fromMs: number, untilMs: number): readonly Line[] =>
  Array.from({ length: Math.floor((untilMs - fromMs) / 2500) }, (_, turn) => {
    const start = fromMs + turn * 2500;
    return acquire(2, `w${turn}`, start, start + 2400, 'LockTimeout');
  }).flat();

const both = journal(lifeOf(1, 30_000, 'closed'), lifeOf(2, 30_000, 'closed'));

describe('a queue node that was left behind', () => {
  const first = '/lock/_c_c1-0-lock-0000000001';
  const second = '/lock/_c_c1-0-lock-0000000002';
  const lines = [...phases, ...acquire(1, 'c1-0', 5000, 5100), ...release(1, 6000)];
  const twoCreates = [
    ['create', 1, first],
    ['delete', 1, first],
    ['create', 1, second],
  ] as const;

  test('is a violation that names the client, the node and who waits', () => {
    const disks = diskWith(...twoCreates);
    const progress = progressOf([...lines, ...waitWithoutGrant(11_000, 29_000)], both, disks);
    expect(progress?.anomalies.map(({ kind }) => kind)).toEqual([
      'queue-node-left-behind',
      'free-lock-not-granted',
    ]);
    expect(progress?.anomalies[0]?.message).toMatch(
      /^client 1 left the queue node \S+0000000002 behind when its acquire was over at 6\.001 s/,
    );
    expect(progress?.anomalies[0]?.message).toContain('7 of 7 later acquisitions were not granted');
  });

  test('is one also where no client waits for it', () => {
    expect(progressOf(lines, both, diskWith(...twoCreates))?.verdict).toBe('violation');
  });

  test('is one also if it was deleted later, while the acquisition had another one', () => {
    const [create, remove, again] = twoCreates;
    const kindsWith = (disks: ReturnType<typeof diskWith>) =>
      progressOf(lines, both, disks)?.anomalies.map(({ kind }) => kind);
    const removeAgain = ['delete', 1, second] as const;
    expect(kindsWith(diskWith(create, again, remove, removeAgain))).toEqual(['queued-twice']);
    const ofOther = diskWith(create, ['create', 2, second], remove, ['delete', 2, second]);
    expect(kindsWith(ofOther)).toEqual([]);
  });

  test.each([
    ['every node was deleted', lines, both, [...twoCreates, ['delete', 1, second]]],
    ['its client holds the lock', lines.slice(0, -2), both, twoCreates],
    ['its session ended before the heal', lines, journal(lifeOf(1, 9000, 'silent')), twoCreates],
    ['the run was cut short', lines.filter(([ms]) => ms !== 30_000), both, twoCreates],
  ] as const)('is none where %s', (_, entries, sessions, txns) => {
    expect(progressOf(entries, sessions, diskWith(...txns))?.verdict ?? 'pass').toBe('pass');
  });
});

describe('a free lock that a client waits for', () => {
  test('must be granted within two session timeouts after the heal', () => {
    const progress = progressOf([...phases, ...waitWithoutGrant(11_000, 29_000)], both);
    expect(progress?.anomalies[0]?.message).toMatch(/the lock was free .*client 2 waited in vain/);
  });

  test('names a client that began to wait while another held the lock', () => {
    const held = [...acquire(1, 'c1-0', 11_000, 11_100), ...release(1, 12_000)];
    const lines = [...held, ...acquire(2, 'c2-0', 11_500, 29_000, 'LockTimeout')];
    const progress = progressOf([...phases, ...lines], both);
    expect(progress?.anomalies[0]?.message).toMatch(/the lock was free .*client 2 waited in vain/);
  });

  test('may take less than that', () => {
    const lines = [...waitWithoutGrant(11_000, 17_000), ...acquire(2, 'c2-9', 17_000, 17_100)];
    expect(progressOf([...phases, ...lines], both)?.verdict).toBe('pass');
  });

  test('is not free while a client holds it', () => {
    const lines = [
      ...phases,
      ...acquire(1, 'c1-0', 5000, 5100),
      ...waitWithoutGrant(11_000, 29_000),
    ];
    expect(progressOf(lines, both)?.verdict).toBe('pass');
  });

  test('is not free while the session of a client that vanished may live', () => {
    const sessions = journal(lifeOf(1, 22_000, 'silent'), lifeOf(2, 30_000, 'closed'));
    const lines = [
      ...phases,
      ...acquire(1, 'c1-0', 11_000, 11_100),
      ...waitWithoutGrant(11_500, 29_000),
    ] as const;
    expect(progressOf(lines, sessions)?.verdict).toBe('pass');
  });
});

describe('a queue', () => {
  const put: readonly Line[] = [
    [5000, 1, 'invoke', 'put', { value: 'x', key: 'queue' }],
    [5001, 1, 'ok', 'put', { value: { name: 'item-1', value: 'x' }, zxid: '0x5', key: 'queue' }],
  ];
  const take = (ms: number): readonly Line[] => [
    [ms, 2, 'invoke', 'take', { key: 'queue' }],
    [ms + 300, 2, 'fail', 'take', { error: 'Empty', key: 'queue' }],
  ];
  const end: readonly Line[] = [
    [31_000, 3, 'invoke', 'final-children', { key: '/queue' }],
    [31_001, 3, 'ok', 'final-children', { key: '/queue', value: { children: ['item-1'] } }],
  ];
  const kindsOf = (lines: readonly Line[]): readonly string[] => {
    const history = historyOf([...phases, ...put, ...lines, ...end]);
    const phase = recoveryPhase({ history, sessions: both });
    const { anomalies } = checkQueue(pairOperations(history), new Map(), phase);
    return anomalies.map(({ kind }) => kind);
  };

  test('must not seem empty long after the heal while an item waits in it', () => {
    expect(kindsOf(take(19_000))).toEqual(['item-not-delivered']);
  });

  test('may seem empty to a taker whose server is behind', () => {
    expect(kindsOf(take(12_000))).toEqual([]);
  });
});
