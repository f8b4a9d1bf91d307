/** Calls `umpire/checker` as programs for the release 5786800 do. */
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import * as checker from '../../../src/entry/checker.ts';

/** Operations on one node, one after the other. Each takes a second. */
function entries(
  ...operations: [f: string, value: unknown, zxid: string][]
): checker.HistoryEntry[] {
  return operations.flatMap(([f, value, zxid], at): checker.HistoryEntry[] => [
    { process: 0, key: '/a', f, value, type: 'invoke', index: 2 * at, time: at * 1e9 },
    { process: 0, key: '/a', f, value, type: 'ok', index: 2 * at + 1, time: (at + 1) * 1e9, zxid },
  ]);
}
const evidenceOf = (history: checker.HistoryEntry[]): checker.ServerEvidence => ({
  history,
  events: new Map(),
  disks: new Map(),
});

test('tellVerdict describes a violation of a model of the user', () => {
  const account = checker.defineModel<number>({
    name: 'account',
    init: 0,
    step: (balance, { f, input, output }) => {
      if (f === 'deposit') return balance + Number(input);
      return output === undefined || output === balance ? balance : undefined;
    },
    describe: ({ f }) => f,
    reason: (balance) => `the balance is ${balance}`,
  });
  const history = checker.historyOf(entries(['deposit', 5, '0x1'], ['look', 0, '0x1']));
  expect(checker.tellVerdict(checker.check(history, account), history, account)).toContain(
    'the balance is 5',
  );
});

test.each([
  ['checkConfigurationWorkload', checker.checkConfigurationWorkload, 4],
  ['checkCounterWorkload', checker.checkCounterWorkload, 4],
  ['checkElectionWorkload', checker.checkElectionWorkload, 7],
  ['checkLockWorkload', checker.checkLockWorkload, 5],
  ['checkQueueWorkload', checker.checkQueueWorkload, 4],
  ['checkRegisterWorkload', checker.checkRegisterWorkload, 4],
  ['checkRegistrationWorkload', checker.checkRegistrationWorkload, 3],
  ['checkUniqueIdsWorkload', checker.checkUniqueIdsWorkload, 4],
] as const)('%s returns all of its results', (_, check, count) => {
  expect(check(evidenceOf([]))).toHaveLength(count);
});

test.each([
  ['plain-read', { value: 'b', mzxid: '0x3' }, '0x3', []],
  ['plain-read', { value: 'a', mzxid: '0x1' }, '0x3', ['own-write-not-read']],
  [
    'plain-read',
    { value: 'c', mzxid: '0x4' },
    '0x3',
    ['value-from-nowhere', 'read-from-the-future'],
  ],
  ['plain-read', { value: 'a', mzxid: '0x3' }, '0x3', ['two-values-for-one-zxid']],
  ['write', 'c', '0x2', ['session-went-back', 'write-order']],
])('checkRegisterWorkload judges %s %j without a journal', (f, value, zxid, kinds) => {
  const history = entries(['write', 'a', '0x1'], ['write', 'b', '0x3'], [f, value, zxid]);
  const found = checker
    .checkRegisterWorkload(evidenceOf(history))
    .flatMap(({ anomalies }) => anomalies);
  expect(found.map(({ kind }) => kind)).toEqual(kinds);
});

test('availabilityOf measures gaps and recoveries', () => {
  const value = { step: 'healed', fault: 'f1' };
  const heal = { index: 2, process: 'nemesis', type: 'info', f: 'kill', value, time: 4e8 } as const;
  expect(checker.availabilityOf([...entries(['write', 'a', '0x1']), heal])).toMatchObject({
    okPerMille: 1000,
    longestGap: { from: 0, until: 1e9 },
    recoveries: [{ fault: 'f1', recoveryNs: 6e8 }],
  });
});

test.each([
  [{ twins: false }, { classOrder: false }],
  [{ vain: false }, { uselessCrashes: false }],
  [{ hiding: true }, { overwritten: true }],
])('the reduction %j means %j', (former, current) => {
  const writes = [1, 1, 2, 2, 3, 4, 5].map((value, process) => ({
    process,
    key: '/a',
    f: 'write',
    value,
  }));
  const history = checker.historyOf([
    ...writes.map((write) => ({ ...write, type: 'invoke' as const })),
    ...writes.slice(0, 5).map((write) => ({ ...write, type: 'ok' as const })),
    ...entries(['read', 4, ''], ['read', 5, ''], ['read', 1, '']),
  ]);
  const stepsWith = (reductions: Partial<checker.Reductions>): number =>
    checker.check(history, checker.registerModel(), {
      engine: 'jit',
      reductions: { lookAhead: false, ...reductions },
    }).steps;
  expect(stepsWith(former)).toBe(stepsWith(current));
  expect(stepsWith(former)).not.toBe(stepsWith({}));
});

test('hasLinearizableKeys orders the writes of a key by real time', () => {
  const verdictOf = (x: number, hasLinearizableKeys: boolean): string => {
    const history = checker.historyOf(
      entries(
        ['txn', [['w', 'x', 1]], ''],
        [
          'txn',
          [
            ['w', 'x', 2],
            ['w', 'y', 2],
          ],
          '',
        ],
        [
          'txn',
          [
            ['r', 'x', x],
            ['r', 'y', 2],
          ],
          '',
        ],
      ),
    );
    return checker.checkRwRegister(history, { level: 'serializable', hasLinearizableKeys }).verdict;
  };
  expect([verdictOf(1, false), verdictOf(1, true), verdictOf(2, true)]).toEqual([
    'valid',
    'invalid',
    'valid',
  ]);
});

test('the deprecated forms do not tie umpire/checker and umpire/spec to Node.js', async () => {
  const entryPoints = ['src/entry/checker.ts', 'src/entry/spec.ts'];
  const built = await build({
    entryPoints,
    bundle: true,
    platform: 'browser',
    outdir: '.',
    write: false,
  });
  expect(built.errors).toEqual([]);
});
