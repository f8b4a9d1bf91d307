import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { ServerLog } from '../../../../../src/harness/world/real/server-log.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-server-log-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('what a server says', () => {
  test('every line is kept in the file, warnings in memory', () => {
    const log = new ServerLog(join(folder, 'a.log'));
    const lines = [
      '{"level":30,"msg":"serving"}',
      '{"level":40,"msg":"stopped following"}',
      'Error: boom',
      '    at main.mjs:1',
      '12 [main] INFO org.apache.zookeeper.Main - fine',
      '13 [main] WARN org.apache.zookeeper.Main - not fine',
    ];
    for (const line of lines) log.add(line);
    expect(readFileSync(log.path, 'utf8')).toBe(`${lines.join('\n')}\n`);
    expect(log.warnings).toEqual([lines[1], lines[2], lines[3], lines[5]]);
  });

  test('of a long log, the file keeps the newest whole lines, and says so', () => {
    const log = new ServerLog(join(folder, 'long.log'));
    log.maxBytes = 1000;
    for (let number = 1; number <= 500; number++) log.add(`line ${number} é`);
    const [first, second, ...rest] = readFileSync(log.path, 'utf8').trimEnd().split('\n');
    expect(first).toContain('earlier lines are left out');
    expect(second).toMatch(/^line \d+ é$/);
    expect(rest.at(-1)).toBe('line 500 é');
    expect(statSync(log.path).size).toBeLessThanOrEqual(1000);
    expect(statSync(log.path).size).toBeGreaterThan(450);
  });

  test('a signal, a broken invariant and an exception are crashes; a decision to stop is none', () => {
    const log = new ServerLog(join(folder, 'b.log'));
    expect(log.describeExit(1, -1, '9').isCrash).toBe(true);
    expect(log.describeExit(1, 70, undefined).isCrash).toBe(true);
    expect(log.describeExit(1, 1, undefined).isCrash).toBe(true);
    expect(log.describeExit(1, 10, undefined)).toMatchObject({ code: 10, isCrash: false });
  });

  test('the last output has the message of an uncaught error, and not only its stack', () => {
    const log = new ServerLog(join(folder, 'd.log'));
    const message = 'Error: listen EADDRINUSE: address already in use 127.0.0.1:7000';
    const frames = Array.from({ length: 8 }, (_, line) => `    at run (node:net:${line}:1)`);
    const emitted = "Emitted 'error' event on Server instance at:";
    const fields = ["code: 'EADDRINUSE',", 'errno: -98,', "syscall: 'listen',", 'port: 7000'];
    const lines = [message, ...frames, emitted, ...frames, ...fields.map((field) => `  ${field}`)];
    for (const line of [...lines, '}', '', 'Node.js v20.20.2']) log.add(line);
    expect(log.describeExit(1, 1, undefined).output?.[0]).toBe(message);
  });

  test('the reason of a crash is the error of this life, not what Node.js prints below it', () => {
    const log = new ServerLog(join(folder, 'e.log'));
    const stack = ['SyntaxError: Unexpected end of JSON input', '    at JSON.parse (<anonymous>)'];
    for (const line of [...stack, '', 'Node.js v20.20.2']) log.add(line);
    expect(log.describeExit(1, 1, undefined).reason).toBe(
      'exit code 1; last words: SyntaxError: Unexpected end of JSON input',
    );
    log.add('no free port');
    expect(log.describeExit(1, 1, undefined).reason).toBe('exit code 1; last words: no free port');
    expect(log.describeExit(1, 1, undefined).reason).toBe('exit code 1; last words: none');
  });

  test.each([
    [
      ['umpire-server: the data cannot be read back', '  why: log.1 has a gap', '  do:  run it'],
      'umpire-server: the data cannot be read back: log.1 has a gap',
    ],
    [
      [
        'java.lang.RuntimeException: Unable to run quorum server',
        '\tat org.apache.Main.run(Main.java:1)',
        'Caused by: java.io.IOException: The current epoch is older',
        '\t... 4 more',
      ],
      'java.io.IOException: The current epoch is older',
    ],
    [
      [
        'Error',
        '    at run (query.js:5:2) {',
        "  name: 'DatabaseError',",
        '  parent: error: ended',
        "    severity: 'ERROR',",
        '}',
      ],
      'error: ended',
    ],
    [['starting', 'Run failed: the disk is full'], 'Run failed: the disk is full'],
    [['store: no such option', "Try 'store --help' for more."], 'store: no such option'],
  ])('the last words are the reason, and not the advice or a wrapper: %j', (lines, words) => {
    const log = new ServerLog(join(folder, 'words.log'));
    for (const line of lines) log.add(line);
    expect(log.describeExit(1, 3, undefined).reason).toBe(`exit code 3; last words: ${words}`);
  });

  test('the reason of a panic of Go is its message, not the end of its stack', () => {
    const log = new ServerLog(join(folder, 'go.log'));
    const frame = 'example.org/store.(*Log).read(0xc0000ce000, {0x2?})\n\tstore/log.go:31 +0x29d\n';
    const stack = `goroutine 22 [running]:\n${frame.repeat(20)}created by main.run\n\tmain.go:8`;
    for (const line of ['panic: out of range', '', ...stack.split('\n')]) log.add(line);
    expect(log.describeExit(1, 2, undefined).reason).toMatch(/last words: panic: out of range$/);
  });

  test.skipIf(!existsSync('/dev/full'))('a full disk is reported, and does not throw', () => {
    const log = new ServerLog('/dev/full');
    log.add('Error: boom');
    expect(log.failure).toMatch(/^the disk is full: .*\/dev\/full\. Free some space/);
    expect(log.warnings).toEqual(['Error: boom']);
  });

  test('memory is bounded', () => {
    const log = new ServerLog(join(folder, 'c.log'));
    for (let count = 0; count < 500; count++) log.remember(`line ${count}`);
    expect(log.warnings).toHaveLength(200);
    expect(log.warnings.at(-1)).toBe('line 499');
  });
});

test("the fields of a database's error do not displace its message", () => {
  const log = new ServerLog(join(folder, 'pg.log'));
  const fields = Array.from({ length: 16 }, (_, at) => `  field${at}: ${at < 5 ? at : undefined},`);
  for (const line of ['error: terminating connection', ...fields, '}', 'Node.js v20.20.2'])
    log.add(line);
  const { reason, output } = log.describeExit(1, 1, undefined);
  expect(reason).toBe('exit code 1; last words: error: terminating connection');
  expect(output[0]).toBe('error: terminating connection');
});
