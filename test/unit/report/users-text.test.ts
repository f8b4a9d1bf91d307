/** Names, keys and values of users stay text, and stay short, in every output. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shortened } from '../../../src/base/plain-text.ts';
import { RunningWorld } from '../../../src/harness/world/running/running-world.ts';
import { replayCommands } from '../../../src/jobs/stored/save-run.ts';
import { loadRun, reportInput } from '../../../src/jobs/stored/stored-run.ts';
import { writeRunReports } from '../../../src/report/index.ts';
import { filesIn, scratchFolder, umpire, unpack } from '../../support/cli/releases.ts';

const odd = 'Map<string> *all* &amp; \u001b[31m\u0007\r';
const CONTROL = /(?![\t\n])(?=\p{ASCII})\p{Cc}/u;

test('no report has markup or control characters of a name', () => {
  const { plan, result, recording } = loadRun(unpack('ca8249e8', 'runs/maelstrom'));
  const checks = result.checks.map((check) => ({
    ...check,
    checker: odd,
    items: odd,
    summary: odd,
  }));
  const goals = [{ name: odd, isOwed: true, count: 0 }];
  const named = { ...result, name: odd, workload: odd, seed: odd, sentence: odd, checks, goals };
  const folder = scratchFolder();
  writeRunReports(folder, reportInput(plan, named, recording));
  const files = filesIn(folder);
  for (const name of ['summary.md', 'junit.xml', 'report.html'])
    expect(CONTROL.test(files[name] ?? '\0'), name).toBe(false);
  expect(files['summary.md']).not.toMatch(/<string>|\*all\*| &amp/);
  expect(files['report.html']).not.toContain('<string>');
});

test('check shows odd keys and long values as short text', async () => {
  const folder = scratchFolder();
  const read = { process: 0, f: 'read', key: odd + 'k'.repeat(300_000) };
  const events = [
    { ...read, type: 'invoke' },
    { ...read, type: 'ok', value: 'v'.repeat(300_000) },
  ];
  const [file, page] = [join(folder, 'history.json'), join(folder, 'page.html')];
  writeFileSync(file, JSON.stringify(events));
  const { exitCode, text } = await umpire('check', file, '--model', 'register', '--html', page);
  expect(exitCode).toBe(1);
  expect(CONTROL.test(text)).toBe(false);
  expect(text.length).toBeLessThan(20_000);
  expect(filesIn(folder)['page.html']?.length).toBeLessThan(100_000);
});

test('the words between long values stay', () => {
  expect(shortened(`read ${'a'.repeat(9000)} and not ${'😀'.repeat(9000)}.`)).toMatch(
    /^read a+…\(9000 characters\)…a+ and not 😀+…\(18001 characters\)…😀+\.$/u,
  );
});

test.skipIf(process.platform === 'win32')(
  'a shell reads the path of a suggested command as one word',
  () => {
    const { plan, result } = loadRun(unpack('ca8249e8', 'runs/maelstrom'));
    const path = `Ann's "runs" & $more`;
    const words = replayCommands(path, plan, result)[0]?.split(' -- ')[1];
    expect(String(execFileSync('sh', ['-c', `printf '[%s]' ${words}`]))).toBe(`[${path}]`);
  },
);

test.each(['one>x:1', 'a b:1', '$x:1', '-x:1', '[a;b]:1'])(
  'the address %s reaches no shell',
  (node) => {
    const running = { nodes: [node], commands: { kill: 'echo {node}' } };
    expect(() => new RunningWorld({ running })).toThrow('is not the address of a node');
  },
);
