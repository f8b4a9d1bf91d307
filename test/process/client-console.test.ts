/** `umpire client` with many commands: from a pipe, and from a terminal that `script` makes. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createServer, type EmbeddedServer } from '../../src/api/server.ts';
import { commandLineArguments } from '../support/cli/programs.ts';

let server: EmbeddedServer;
beforeAll(async () => {
  server = await createServer();
});
afterAll(() => server.close());

const main = [...commandLineArguments, 'client'];

class Console {
  readonly #child: ChildProcess;
  readonly ended: Promise<number | null>;
  output = '';

  constructor(command: string, words: readonly string[]) {
    this.#child = spawn(command, words, { stdio: ['pipe', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => {
        this.output += String(chunk);
      });
    }
    this.ended = new Promise((ended) => this.#child.on('close', ended));
  }

  write(text: string): void {
    this.#child.stdin?.write(text);
  }
  end(text: string): void {
    this.#child.stdin?.end(text);
  }
  async shows(text: string): Promise<void> {
    await expect.poll(() => this.output).toContain(text);
  }
}

it('runs the lines of a pipe, and exits with the code of the last failure', async () => {
  const console = new Console(process.execPath, [...main, server.connectString]);
  console.end(
    'create /piped "two words"\n\n# a comment\nget /piped\nget /no\nhistory\nredo 1\nquit\nls /\n',
  );
  expect(await console.ended).toBe(1);
  const lines = console.output.trimEnd().split('\n');
  expect(lines.filter((line) => line === 'two words')).toHaveLength(2);
  expect(lines).toContain('Node does not exist: /no');
  expect(lines).toContain('0 - create /piped "two words"');
  expect(console.output).not.toContain('[piped');
});

const hasScript = spawnSync('script', ['--version']).error === undefined;
if (!hasScript)
  console.log('client-console: one test is skipped, there is no `script` (util-linux)');

it.skipIf(!hasScript)('completes paths and prints events at a terminal', async () => {
  const command = [process.execPath, ...main, server.connectString].join(' ');
  const console = new Console('script', ['-qec', command, '/dev/null']);
  await console.shows('(CONNECTED) 0]');
  console.write('create /greeting hello\n');
  await console.shows('Created /greeting');
  console.write('get -w /gree\t');
  await console.shows('get -w /greeting');
  console.write('\n');
  await console.shows('(CONNECTED) 2]');
  console.write('set /greeting again\n');
  await console.shows('type:NodeDataChanged path:/greeting');
  // Ctrl-C empties the line, and Ctrl-D leaves.
  console.write('unfinished');
  await console.shows('unfinished');
  console.write('\u0003');
  console.write('\u0004');
  expect(await console.ended).toBe(0);
});
