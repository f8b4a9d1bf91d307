/** `check` on transactions: the cause in the first sentence, a core in words, exit codes, and clear errors. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { runProgram } from '../../../../../src/cli/program.ts';
import { UsageError } from '../../../../../src/jobs/summary/errors.ts';

const cases = join(import.meta.dirname, '../../../../corpus/cases');
let printed = '';

afterEach(() => {
  vi.restoreAllMocks();
  printed = '';
});

function check(file: string, model: string, ...argv: string[]): Promise<number> {
  const take = (chunk: unknown): boolean => {
    printed += String(chunk);
    return true;
  };
  vi.spyOn(process.stdout, 'write').mockImplementation(take);
  vi.spyOn(process.stderr, 'write').mockImplementation(take);
  return runProgram([
    'check',
    resolve(cases, file.endsWith('.ndjson') ? file : `${file}.ndjson`),
    '--model',
    model,
    ...argv,
  ]);
}

const options = (level: string, order = 'any') => ['--options', JSON.stringify({ level, order })];

test('a violation names its cause first, and then the transactions', async () => {
  expect(await check('txn-long-fork', 'rw-register', ...options('snapshot-isolation'))).toBe(1);
  const lines = printed.trim().split('\n');
  expect(lines[0]).toBe(
    'not snapshot-isolation: transactions saw independent writes in different orders (long-fork)',
  );
  expect(lines).toContain('  T3: read x = 1, read y = null');
  expect(lines.at(-1)).toBe(
    '  In the file, T1: lines 1 and 5; T2: lines 2 and 6; T3: lines 3 and 7; T4: lines 4 and 8',
  );
});

test('the level and the order are options', async () => {
  const file = 'txn-session-goes-back';
  expect(await check(file, 'rw-register', ...options('snapshot-isolation'))).toBe(0);
  expect(await check(file, 'rw-register', ...options('snapshot-isolation', 'session'))).toBe(1);
  expect(printed).toContain('T1 had ended before T2 began in the same session');
  expect(await check('txn-long-fork-lists', 'list-append', ...options('read-atomic'))).toBe(0);
});

test('without a level, only an anomaly that every level forbids is a violation', async () => {
  expect(await check('txn-lost-update', 'rw-register')).toBe(2);
  expect(printed).toContain('lost-update, which some isolation levels allow. Set `level`');
  expect(await check('txn-future-read', 'list-append')).toBe(1);
});

test('a history that can not be judged is unknown, and says why', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-transactions-'));
  const events = [0, 1].flatMap((process) =>
    ['invoke', 'ok'].map((type) => ({ process, type, f: 'txn', value: [['append', 'x', 1]] })),
  );
  const path = join(folder, 'twice.ndjson');
  writeFileSync(path, events.map((event) => JSON.stringify(event)).join('\n'));
  expect(await check(path, 'list-append')).toBe(2);
  expect(printed).toContain('unknown whether strict-serializable: 1 is appended to x twice');
  rmSync(folder, { recursive: true });
});

test('--json is one line', async () => {
  expect(
    await check('txn-lost-update', 'rw-register', ...options('serializable'), '--json', '--quiet'),
  ).toBe(1);
  const json = JSON.parse(printed) as { verdict: string; anomalies: { name: string }[] };
  expect(json.verdict).toBe('invalid');
  expect(json.anomalies.map(({ name }) => name)).toEqual(['lost-update']);
});

test.each([
  [
    'txn-long-fork',
    'list-append',
    [],
    'line 1, value: txn of a list-append takes a list of ["append"',
  ],
  ['txn-long-fork', 'rw-register', ['--html', 'page.html'], 'There is no page for transactions'],
  ['txn-long-fork', 'rw-register', ['--options', '{"lvel": 1}'], 'no option lvel'],
  ['txn-long-fork', 'rw-register', options('snapshots'), 'strict-serializable, not "snapshots"'],
])('%s as %s %j is refused', async (file, model, argv, message) => {
  const thrown: unknown = await check(file, model, ...argv).catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(UsageError);
  expect((thrown as UsageError).message).toContain(message);
});
