/** `check` on files: verdicts and exit codes, the page, one line of JSON, and what is wrong with bad input. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { runProgram } from '../../../../../src/cli/program.ts';
import { CommandError } from '../../../../../src/jobs/summary/errors.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-check-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Ended {
  readonly exitCode: number;
  readonly text: string;
  readonly error: string;
}

/** Both streams: with `--json`, words go to the other one. */
async function run(...argv: string[]): Promise<Ended> {
  let text = '';
  const write = (chunk: unknown): boolean => {
    text += String(chunk);
    return true;
  };
  const spies = [
    vi.spyOn(process.stdout, 'write').mockImplementation(write),
    vi.spyOn(process.stderr, 'write').mockImplementation(write),
  ];
  try {
    return { exitCode: await runProgram(['check', ...argv]), text, error: '' };
  } catch (thrown) {
    if (!(thrown instanceof CommandError)) throw thrown;
    return { exitCode: thrown.exitCode, text, error: `${thrown.code}: ${thrown.message}` };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

function file(name: string, ...lines: readonly (object | string)[]): string {
  const path = join(folder, name);
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
  writeFileSync(path, texts.join('\n'));
  return path;
}

const invoke = (process: number, f: string, value?: unknown) => ({
  ...{ process, type: 'invoke', f },
  value,
});
const ok = (process: number, f: string, value?: unknown) => ({ process, type: 'ok', f, value });

const good = file(
  'good.ndjson',
  invoke(0, 'write', 1),
  invoke(1, 'read'),
  ok(1, 'read', 1),
  ok(0, 'write', 1),
  invoke(2, 'write', 2),
);
const bad = file(
  'bad.ndjson',
  ...[invoke(0, 'write', 1), ok(0, 'write', 1), invoke(1, 'read'), ok(1, 'read', null)],
);
const twice = file('twice.ndjson', invoke(0, 'write', 1), invoke(1, 'write', 1));

describe('check', () => {
  test('says what it found with its exit code', async () => {
    const passed = await run(good, '--model', 'register');
    expect(passed).toMatchObject({ exitCode: 0, error: '' });
    expect(passed.text).toContain(
      'linearizable: 3 operations\nUmpire found a valid order by matching each read with the write',
    );

    const failed = await run(bad, '--model', 'cas-register');
    expect(failed.exitCode).toBe(1);
    expect(failed.text).toContain('These 2 operations contradict one another');

    const open = await run(twice, '--model', 'register', '--engine', 'fast');
    expect(open.exitCode).toBe(2);
    expect(open.text).toContain('does not apply to this history (zones: 1 is written twice)');

    // Options reach the model: with reads of null that say nothing, all is well.
    const options = ['--options', '{"nilReads": "any"}'];
    expect((await run(bad, '--model', 'register', ...options)).exitCode).toBe(0);
  });

  test('names the lines of the file, and says "perhaps" only without a response', async () => {
    const counter = file(
      'counter.ndjson',
      { process: 'nemesis', type: 'info', f: 'start' },
      ...[invoke(0, 'add', 1), ok(0, 'add', 1), invoke(1, 'add', 10)],
      ...[invoke(2, 'read'), ok(2, 'read', 11), invoke(2, 'read'), ok(2, 'read', 1)],
    );
    const path = join(folder, 'counter.html');
    const { text } = await run(counter, '--model', 'counter', '--html', path);
    expect(text).toContain(
      'after add 1, perhaps add 10 (info), read → 11: read → 1 has to be next',
    );
    expect(text).toContain(`
  lines 2 and 3  process 0: add 1
  line 4         process 1: add 10 (info), which may or may not have taken effect
  lines 5 and 6  process 2: read → 11
  lines 7 and 8  process 2: read → 1
`);
    expect(text).toContain('proved the violation by comparing each response with the lowest');
    expect(text).toContain('(--model counter-bounds) is weaker, and can miss this bug');

    const page = readFileSync(path, 'utf8');
    expect(page).toContain('<p class="sentence">1 was returned after 11.</p>');
    expect(page).toContain('<td>lines 7 and 8</td><td>2</td><td><code>read → 1</code>');
    expect(page.match(/>perhaps [^<]*/g)).toEqual(['>perhaps add 10 (info)']);
    const styles = (pattern: RegExp): Set<string> =>
      new Set(page.match(pattern)?.flatMap((classes) => classes.split(' ')));
    expect(styles(/(?<=<i class="bar )[^"]*/g)).toEqual(styles(/(?<=<g class="bar )[^"]*/g));
  });

  test('ends --json with one line', async () => {
    const { text } = await run(bad, '--model', 'register', '--json', '--quiet');
    expect(text.trim().split('\n')).toHaveLength(1);
    const json = JSON.parse(text) as { verdict: string; parts: { core: { text: string }[] }[] };
    expect(json.verdict).toBe('non-linearizable');
    expect(json.parts[0]?.core.map((operation) => operation.text)).toEqual([
      'write 1',
      'read → null',
    ]);
  });

  test('writes a page without scripts and without anything from elsewhere', async () => {
    const path = join(folder, 'bad.html');
    const { text } = await run(bad, '--model', 'register', '--html', path);
    expect(text).toContain('bad.html');
    const page = readFileSync(path, 'utf8');
    expect(page).toContain('not linearizable');
    expect(page).toContain('Every possible order of these operations fails');
    expect(page).toContain('the register holds 1, not null');
    expect(page).not.toMatch(/<script|https?:|@import/);

    await run(good, '--model', 'register', '--html', path);
    const certificate = readFileSync(path, 'utf8');
    // Two operations take effect; the third has no answer and need not.
    expect(certificate.match(/class="point"/g)).toHaveLength(2);
    expect(certificate).toContain('The order, step by step');
  });

  // A file name on Windows cannot have angle brackets.
  test.skipIf(process.platform === 'win32')('a page escapes what histories say', async () => {
    const path = join(folder, 'escaped.html');
    const evil = '<img src=x onerror=alert(1)>';
    const history = file(
      '<s>.ndjson',
      ...[invoke(0, 'write', 1), ok(0, 'write', 1), invoke(0, 'read'), ok(0, 'read', evil)],
    );
    await run(history, '--model', 'register', '--html', path);
    const page = readFileSync(path, 'utf8');
    expect(page).not.toContain('<img');
    expect(page).not.toContain('<s>');
    expect(page).toContain('&lt;s&gt;.ndjson');
    expect(page).toContain('&lt;img src=x');
  });

  test.each<readonly [string, readonly (object | string)[], string]>([
    ['no JSON', ['{"process": 0,'], 'line 1: no JSON'],
    ['no event', ['{"a": 1}'], 'line 1, type: nothing is not one of invoke, ok, fail, info'],
    [
      'a process that was never asked',
      [invoke(0, 'read'), ok(1, 'read')],
      'line 2, process: process 1 completes an operation that it never invoked',
    ],
    [
      'a busy process',
      ['', invoke(0, 'read'), invoke(0, 'read')],
      'line 3, process: process 0 has not completed the operation that it invoked on line 2',
    ],
    [
      'an operation that the model does not have',
      [invoke(0, 'write', 1), invoke(1, 'raed')],
      'line 2, f: the cas-register model has no operation raed; it has read, write, cas',
    ],
    [
      'a value that the operation does not take',
      [invoke(0, 'cas', 1)],
      'line 1, value: cas of a cas-register takes [from, to], not 1',
    ],
    ['EDN that does not end', ['{:process 0, :type :invoke'], 'line 1: } is missing'],
    [
      'a line of a log',
      ['INFO  jepsen.util - 0 :asked :read nil'],
      'line 1, type: :asked is not one of',
    ],
  ])('names line, field and reason: %s', async (name, lines, why) => {
    const path = file(`${name}.history`, ...lines);
    const { exitCode, error } = await run(path, '--model', 'cas-register');
    expect(exitCode).toBe(64);
    expect(error).toContain(`bad-history: ${path} is not a history of a cas-register: ${why}`);
  });

  test.each<readonly [readonly string[], string]>([
    [[join(folder, 'none'), '--model', 'register'], 'unreadable'],
    [[folder, '--model', 'register'], 'unreadable'],
    [[file('empty', ''), '--model', 'register'], 'empty-history'],
    [[good], 'no-model'],
    [[good, '--model', 'regster'], 'bad-model: there is no model regster'],
    [[good, '--model', 'constructor'], 'bad-model: there is no model constructor'],
    [[good, '--model', 'semaphore'], 'bad-model: option permits must be a number'],
    [[good, '--model', 'register', '--options', '[1]'], 'bad-options'],
    [[good, '--model', 'register', '--options', '{"int": 5}'], 'has no option int; it has init'],
    [[good, '--model', 'register', '--options', '{"independent": 1}'], 'must be true or false'],
    [[good, '--model', 'rw-register', '--options', '{"independent": true}'], 'not [key, value]'],
    [[good, '--model', 'rw-register', '--engine', 'jit'], 'no-engine'],
    [[good, '--model', 'register', '--engine', 'best'], 'unknown-name'],
    [[good, '--model', 'register', '--engine', 'all'], 'unknown-name'],
    [[good, '--model', 'register', '--budget', 'soon'], 'soon'],
    [[good, '--model', 'register', '--html', join(folder, 'no/page.html')], 'page-unwritable'],
    [['--index', join(folder, 'none.json')], 'unreadable'],
    [['--index', file('index.txt', '{}')], 'bad-index'],
    [['--index', file('nameless.json', '[{"model": "register"}]')], 'see its entry 1'],
    [['--index', file('typo.json', '[{"file": "a", "model": "kv", "expected": "ok"}]')], 'entry 1'],
    [[good, '--model', 'unique-ids', '--budget', 'soon'], 'bad-duration'],
    [[folder, '--budget', 'soon'], 'bad-duration'],
    [[folder, '--engine', 'jit'], 'a stored run cannot use --engine'],
    [[folder, '--html', 'page.html'], 'a stored run cannot use --html'],
    [[folder, '--options', '{}'], 'a stored run cannot use --options'],
    [['--index', 'index.json', '--model', 'kv'], '--index cannot use --model'],
    [['--index', 'index.json', good], '--index cannot use the path'],
    [
      [
        file('set.ndjson', invoke(0, 'read'), ok(0, 'read', [])),
        '--model',
        'set',
        '--engine',
        'jit',
      ],
      'no-engine',
    ],
    [[good, '--model', 'bank', '--options', '{"total": "9"}'], 'total must be a number'],
  ])('refuses what makes no sense: %j', async (argv, why) => {
    const { exitCode, error } = await run(...argv);
    expect(exitCode).toBe(64);
    expect(error).toContain(why);
  });

  test.each([
    ['unique-ids', (id: number) => [invoke(0, 'generate'), ok(0, 'generate', id)]],
    [
      'kafka',
      (id: number) => [
        invoke(0, 'send', [['send', 'k', id]]),
        ok(0, 'send', [['send', 'k', [id, id]]]),
      ],
    ],
    ['bank', () => [invoke(0, 'read'), ok(0, 'read', { a: 1, b: 2 })]],
    ['rw-register', (id: number) => [invoke, ok].map((event) => event(0, 'txn', [['w', 'k', id]]))],
  ])('%s is unknown when its budget runs out', async (model, events) => {
    const path = file(
      'long.ndjson',
      ...Array.from({ length: 10_000 }, (_, id) => events(id)).flat(),
    );
    const { text } = await run(path, '--model', model, '--budget', '1ms', '--json', '--quiet');
    expect(JSON.parse(text)).toMatchObject({ model, verdict: 'unknown', exitCode: 2 });
    expect(text).toMatch(/budget of 1 ms ran out|stopped \(deadline\)/);
  });

  test('names processes and registers as the history does', async () => {
    const take = [
      { process: 'ann', type: 'invoke', f: 'acquire' },
      { process: 'ann', type: 'ok', f: 'acquire' },
    ];
    const held = file(
      'held.ndjson',
      ...take,
      ...take.map((event) => ({ ...event, process: 'bob' })),
    );
    const page = join(folder, 'held.html');
    const { text } = await run(held, '--model', 'mutex', '--html', page);
    expect(text).toContain('processes ann and bob held the lock at the same time');
    expect(text).toContain('process ann  ├ acquire ┤');
    expect(readFileSync(page, 'utf8')).toContain('process bob');

    const reads = [['read', 'constructor', null]];
    const unset = file('unset.ndjson', invoke(0, 'txn', reads), ok(0, 'txn', reads));
    expect((await run(unset, '--model', 'multi-register')).exitCode).toBe(0);
  });

  test('holds an index against what is known', async () => {
    const index = file(
      'index.json',
      JSON.stringify([
        { file: 'good.ndjson', model: 'register', expected: 'linearizable' },
        { file: 'bad.ndjson', model: 'register', expected: 'non-linearizable' },
        { file: 'bad.ndjson', model: 'register', nilReads: 'any', expected: 'undecided' },
      ]),
    );
    const agreed = await run('--index', index);
    expect(agreed.exitCode).toBe(0);
    expect(agreed.text).toContain('3 verdicts: 2 as expected, 1 without expectation, 0 unknown');

    const wrong = file(
      'wrong.json',
      JSON.stringify([{ file: 'bad.ndjson', model: 'register', expected: 'linearizable' }]),
    );
    const found = await run('--index', wrong, '--json');
    expect(found.exitCode).toBe(1);
    expect(found.text).toContain('MISMATCH');
    expect(found.text).toContain('"mismatches":1');
  });
});
