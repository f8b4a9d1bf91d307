/** Python applications as real nodes: their tracebacks lead to the line, and the test that `init` writes runs. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const FAILING = join(import.meta.dirname, '../support/python/failing.ts');
const ONE_NODE = '--world process --nodes 1';

test.each([
  ['start', '', /HARNESS ERROR.*last words: failing\.OutOfStock: none left/s],
  ['always', '--time-limit 20s', /never succeeded.*^ {8}failing\.OutOfStock: none left$/ms],
  ['later', '--nemesis none --time-limit 4s', /VIOLATION.*^ {8}failing\.OutOfStock: none left$/ms],
  ['main', '--nemesis none', /VIOLATION.*crashed.*last words: OutOfStock: none left/s],
])('an exception (%s) gives the reason and the source row', async (FAILS, options, reason) => {
  const { output, run } = await runStack(FAILING, `${ONE_NODE} ${options}`.trim(), { FAILS });
  expect(output).toMatch(reason);
  expect(output).toMatch(/^source .*failing\.py:20 {2}raise OutOfStock\("none left"\)$/m);
  expect(readFileSync(run.file('report.html'), 'utf8')).toMatch(/<mark> +20 +raise OutOfStock/);
});

test('the test that init writes for Flask runs in its virtual environment', async () => {
  const folder = newFolder();
  mkdirSync(join(folder, '.venv/bin'), { recursive: true });
  symlinkSync('/usr/bin/python3', join(folder, '.venv/bin/python'));
  const files = {
    '.venv/pyvenv.cfg': 'home = /usr/bin\ninclude-system-site-packages = true\n',
    'requirements.txt': 'flask\ngunicorn\n',
    'app.py': 'from flask import Flask\ndef create_app():\n    return Flask(__name__)\n',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  expect((await runUmpire(folder, ['init'])).output).toContain('run `.venv/bin/python -m gunicorn');
  const options = `${ONE_NODE} --nemesis none --time-limit 1s`.split(' ');
  const { output } = await runUmpire(folder, ['test', ...options]);
  expect(output).toMatch(/NOT EXERCISED.*checks no data yet/);
});
