/** `check` with the checkers of Jepsen's family. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { runProgram } from '../../../../../src/cli/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-check-jepsen-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function check(lines: readonly string[], ...argv: string[]) {
  const path = join(folder, 'history');
  writeFileSync(path, lines.join('\n'));
  let text = '';
  const spies = (['stdout', 'stderr'] as const).map((stream) =>
    vi.spyOn(process[stream], 'write').mockImplementation((chunk: unknown) => {
      text += String(chunk);
      return true;
    }),
  );
  try {
    return { exitCode: await runProgram(['check', path, ...argv]), text };
  } catch (thrown) {
    return { exitCode: 64, text: String(thrown) };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

/** Maelstrom's own history of a counter. */
const counter = (read: number): readonly string[] => [
  '{:process 0, :type :invoke, :f :add, :value 2, :time 1000000, :index 0}',
  '{:process 0, :type :ok, :f :add, :value 2, :time 2000000, :index 1}',
  '{:process 1, :type :invoke, :f :add, :value -3, :time 3000000, :index 2}',
  '{:process 1, :type :info, :f :add, :value -3, :error :net-timeout, :time 4000000, :index 3}',
  '{:process 0, :type :invoke, :f :read, :value nil, :final? true, :time 5000000, :index 4}',
  `{:process 0, :type :ok, :f :read, :value ${read}, :final? true, :time 6000000, :index 5}`,
];

test('a counter passes, or the read that is wrong is named', async () => {
  const passed = await check(counter(-1), '--model', 'pn-counter');
  expect(passed.exitCode).toBe(0);
  expect(passed.text).toBe('pass: Every final read is a possible sum (final reads: 1)\n');
  const failed = await check(counter(3), '--model', 'pn-counter');
  expect(failed.exitCode).toBe(1);
  expect(failed.text).toBe(
    'violation: read by process 0 at 0.006 s got 3; the acknowledged adds sum to 2, and with the add ' +
      'that got no response, the sum may be -1 or 2 (1 × impossible-sum)\n  events 5, 6 of the clients\n',
  );
});

test('processes keep their names, and --json is one line', async () => {
  const event = { process: 'ann', f: 'read' };
  const lines = [
    { ...event, type: 'invoke' },
    { ...event, type: 'ok', value: 1 },
  ].map((line) => JSON.stringify(line));
  const { text } = await check(lines, '--model', 'g-counter', '--json', '--quiet');
  expect(JSON.parse(text)).toMatchObject({
    verdict: 'violation',
    anomalies: [{ message: 'read by process ann got 1; the acknowledged adds sum to 0' }],
  });
});

test('what can not be judged is 2 or 3, and bad input 64', async () => {
  expect((await check(counter(0).slice(0, 4), '--model', 'pn-counter')).exitCode).toBe(3);
  const { exitCode, text } = await check(counter(0), '--model', 'g-counter');
  expect(exitCode).toBe(64);
  expect(text).toContain('line 3, value: add of a g-counter takes a natural number, not -3');
  for (const argv of [
    ['--html', 'page.html'],
    ['--engine', 'jit'],
    ['--options', '{"a":1}'],
  ]) {
    expect((await check(counter(0), '--model', 'pn-counter', ...argv)).exitCode).toBe(64);
  }
});

test('a log in the form of Maelstrom', async () => {
  const events = (offset: number): readonly string[] => [
    '{:process 0, :type :invoke, :f :send, :value [[:send "k" 5]], :time 1000000}',
    '{:process 0, :type :ok, :f :send, :value [[:send "k" [0 5]]], :time 2000000}',
    '{:process 1, :type :invoke, :f :assign, :value ["k"], :time 3000000}',
    '{:process 1, :type :ok, :f :assign, :value ["k"], :time 4000000}',
    '{:process 1, :type :invoke, :f :poll, :value [[:poll]], :time 5000000}',
    `{:process 1, :type :ok, :f :poll, :value [[:poll {"k" [[${offset} 5]]}]], :time 6000000}`,
  ];
  const passed = await check(events(0), '--model', 'kafka', '--options', '{"isReadToEnd": true}');
  expect(passed.text).toBe('pass: Every log has one order and lost nothing (polled records: 1)\n');
  const failed = await check(events(1), '--model', 'kafka');
  expect(failed.exitCode).toBe(1);
  expect(failed.text).toContain(
    'took effect more than once: 5 of k is at two offsets: send by process 0 at 0.002 s',
  );
  const refused = await check(events(0), '--model', 'kafka', '--options', '{"isReadToEnd": 1}');
  expect(refused.text).toContain('The option isReadToEnd must be true or false, not 1');
});

test.each([
  [
    'set-full',
    [
      ['add', 1],
      ['add', 2],
      ['read', null, [1, 2]],
      ['read', null, [2]],
    ],
    'element-lost',
  ],
  [
    'total-queue',
    [
      ['enqueue', 1],
      ['enqueue', 2],
      ['drain', null, [2]],
    ],
    'value-lost',
  ],
  [
    'unique-ids',
    [
      ['generate', null, 7],
      ['generate', null, 7],
    ],
    'id-twice',
  ],
  [
    'long-fork',
    [
      ['write', ['x', 1]],
      ['write', ['y', 1]],
      [
        'read',
        null,
        [
          ['x', 1],
          ['y', null],
        ],
      ],
      [
        'read',
        null,
        [
          ['x', null],
          ['y', 1],
        ],
      ],
    ],
    'long-fork',
  ],
])('%s on a file: all but the last operation pass', async (model, steps, kind) => {
  const events = steps.flatMap(([f, value, answer = value]) => [
    JSON.stringify({ process: 0, type: 'invoke', f, value }),
    JSON.stringify({ process: 0, type: 'ok', f, value: answer }),
  ]);
  const failed = await check(events, '--model', model);
  expect(failed.text).toContain(`1 × ${kind}`);
  expect(failed.exitCode).toBe(1);
  if (model === 'total-queue') return;
  expect((await check(events.slice(0, -2), '--model', model)).exitCode).toBe(0);
});
