/** The shared edit log, and the checks of the NameNodes that write to it. */
import { describe, expect, it } from 'vitest';
import type { HistoryEntry } from '../../../../src/checker/history.ts';
import { pairOperations } from '../../../../src/checker/pairing.ts';
import type { Program } from '../../../../src/client/core/program.ts';
import { checkEditLog, checkFencing } from '../../../../workloads/hot-standby/checks.ts';
import {
  journalServices,
  openLog,
  readLog,
  recoverLog,
  rollLog,
  type Silence,
  type Writer,
  writeEdit,
} from '../../../../workloads/hot-standby/edit-log.ts';
import { FakeEnsemble } from '../../client/fake-ensemble.ts';

describe('the edit log', () => {
  const log = () => {
    const fake = new FakeEnsemble({ services: new Map(journalServices()) });
    const run = <T>(program: Program<T>): T => fake.run(1, program);
    const open = (silence: Silence = {}): Writer => run(openLog('nn', silence)) as Writer;
    /** Writes with one writer until it fails. */
    const write = (writer: Writer, edits: readonly string[], silence: Silence = {}): string => {
      for (const [index, edit] of edits.entries()) {
        const next = { ...writer, txid: writer.txid + index };
        const { outcome } = run(writeEdit(next, edit, silence));
        if (outcome !== 'committed') return outcome;
      }
      return 'committed';
    };
    const recovered = (silence: Silence = {}) => {
      expect(run(recoverLog('nn', silence))).toBeDefined();
      return run(readLog()).map(({ first, edits }) => `${first}:${edits.join('')}`);
    };
    return { run, open, write, recovered };
  };

  it('refuses an earlier writer from the promise on, also where it missed the promise', () => {
    const { open, write, recovered } = log();
    const first = open();
    expect(write(first, ['a', 'b'])).toBe('committed');
    const second = open({ 'journal-1': 'request' });
    expect(second).toEqual({ epoch: 2, segment: 4, txid: 5 });
    const late = { ...first, txid: 4 };
    expect(write(late, ['c'])).toBe('unknown');
    expect(write(second, ['d'])).toBe('committed');
    expect(write({ ...late, txid: 5 }, ['e'])).toBe('unknown');
    expect(recovered({ 'journal-3': 'request' })).toEqual(['1:ab', '4:d']);
    expect(write({ ...late, txid: 6 }, ['f'])).toBe('refused');
  });

  it('goes on with two of three journals, and not with one', () => {
    const { run, open, write, recovered } = log();
    const silence: Silence = { 'journal-2': 'request' };
    const writer = open(silence);
    expect(write(writer, ['a', 'b'], silence)).toBe('committed');
    // It has a gap until the next segment, so the other two are needed now.
    expect(write({ ...writer, txid: 4 }, ['c'], { 'journal-1': 'answer' })).toBe('unknown');
    const rolled = run(rollLog({ ...writer, txid: 5 }, {})) as Writer;
    expect(write(rolled, ['d'], { 'journal-1': 'request' })).toBe('committed');
    expect(run(openLog('nn', { 'journal-1': 'request', 'journal-3': 'answer' }))).toBeUndefined();
    expect(recovered()).toEqual(['1:abc', '5:d']);
  });

  it('keeps what an earlier recovery has decided, though one journal has more', () => {
    const { open, write, recovered } = log();
    const writer = open();
    // Only the first journal gets the edit.
    const alone: Silence = { 'journal-2': 'request', 'journal-3': 'request' };
    expect(write(writer, ['a'], alone)).toBe('unknown');
    expect(recovered({ 'journal-1': 'request' })).toEqual(['1:']);
    expect(recovered({ 'journal-3': 'request' })).toEqual(['1:']);
  });
});

describe('the checks of a hot standby', () => {
  type Line = readonly [client: number, f: string, value: object, type?: 'ok' | 'fail'];
  /** One operation after another. */
  const operationsOf = (lines: readonly Line[]) => {
    const history = lines.flatMap(([client, f, value, type = 'ok'], at): HistoryEntry[] => {
      const shared = { process: client, client, f, op: `${f}-${at}` };
      return [
        { ...shared, index: 2 * at, type: 'invoke', value, time: 2 * at * 1e9 },
        { ...shared, index: 2 * at + 1, type, value, time: (2 * at + 1) * 1e9 },
      ];
    });
    return pairOperations(history);
  };
  const act = (client: number, f: string, epoch: number, txid: number, more = {}): Line => {
    const since = `0x${epoch}`;
    return [client, f, { name: `nn${client}`, token: since, since, epoch, txid, ...more }];
  };
  const log = (...edits: string[]): Line => [9, 'final-log', { segments: [{ first: 1, edits }] }];
  const first = [act(1, 'stand', 1, 2), act(1, 'edit', 1, 2)];
  const second = [...first, act(2, 'stand', 2, 4, { earlier: 'nn1' })];

  it('pass where each edit is in its place', () => {
    const lines = [...second, act(2, 'edit', 2, 4), log('', 'edit-1', '', 'edit-3')];
    expect(checkEditLog(operationsOf(lines))).toMatchObject({ verdict: 'pass', looked: 2 });
    expect(checkFencing(operationsOf([...lines, act(2, 'read', 2, 5)])).verdict).toBe('pass');
  });

  it('leave it open whether edits were lost if the log was not recovered', () => {
    expect(checkEditLog(operationsOf(second)).verdict).toBe('unknown');
  });

  it.each([
    [
      'old-epoch-written',
      [...second, act(1, 'edit', 1, 3)],
      'nn1 wrote edit 3 in epoch 1 at 7.000 s, but the journals had promised epoch 2 to nn2 before: ' +
        'they took an edit of an old epoch',
    ],
    [
      'old-epoch-written',
      [...first, act(1, 'edit', 1, 3, { promised: { epoch: 2, name: 'nn2' } })],
      /^nn1 wrote edit 3 .* promised epoch 2 to nn2 before/,
    ],
    [
      'edit-written-twice',
      [...second, act(2, 'edit', 2, 2)],
      'edit 2 was written twice: by nn1 (epoch 1, completed at 3.000 s) and by nn2 (epoch 2, completed at 7.000 s)',
    ],
    [
      'edit-lost',
      [...first, act(2, 'stand', 2, 3, { earlier: 'nn1' }), log('', '')],
      'edit 2 of nn1 (epoch 1, completed at 3.000 s) is lost: the recovered log has the beginning of the segment of ' +
        'nn2 (epoch 2, completed at 5.000 s) in its place',
    ],
    ['edit-lost', [...first, log('')], /has no edit in its place$/],
    [
      'refused-edit-recovered',
      [
        ...first,
        [1, 'edit', { name: 'nn1', since: '0x1', epoch: 1, txid: 3 }, 'fail'],
        log('', 'edit-1', 'edit-2'),
      ],
      /has the edit edit-2 at 3, which all journals had refused$/,
    ],
    ['log-gap', [[9, 'final-log', { segments: [{ first: 2, edits: [''] }] }]], /breaks at .* 1$/],
  ] as const)('find %s', (kind, lines, message) => {
    const { verdict, anomalies } = checkEditLog(operationsOf(lines as readonly Line[]));
    expect(verdict).toBe('violation');
    const text =
      typeof message === 'string'
        ? expect.stringContaining(message)
        : expect.stringMatching(message);
    expect(anomalies).toMatchObject([{ kind, message: text }]);
  });

  it('ask for fencing, unless the earlier name node has quit in good order', () => {
    const third = act(2, 'stand', 2, 4);
    const quit = (needsFencing: boolean): Line => [1, 'quit', { token: '0x1', needsFencing }];
    const kinds = (...lines: Line[]) =>
      checkFencing(operationsOf([...first, ...lines])).anomalies.map(({ kind }) => kind);
    expect(kinds(third)).toEqual(['fencing-skipped']);
    expect(kinds(quit(true), third)).toEqual(['fencing-skipped']);
    expect(kinds(quit(false), third)).toEqual([]);
  });

  it('count reads of a deposed name node that the fencing did not reach', () => {
    const stale = (more = {}) =>
      checkFencing(operationsOf([...second, act(1, 'read', 1, 3, more)]));
    expect(stale({ excuse: 'lost' })).toMatchObject({
      verdict: 'pass',
      findings: { 'reads answered by a deposed name node: lost': 1 },
    });
    expect(stale().anomalies).toMatchObject([{ kind: 'active-not-fenced' }]);
  });
});
