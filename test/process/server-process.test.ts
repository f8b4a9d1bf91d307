import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ServerProcess } from '../../src/harness/world/real/server-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-server-process-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const pass = (ms: number): Promise<void> => new Promise((passed) => setTimeout(passed, ms));

test('the signal that kills one life of a server never reaches the next one', async () => {
  const exits: unknown[] = [];
  const server = new ServerProcess({
    ...{ node: 1, directory: folder, clientHost: '127.0.0.1', clientPort: 1 },
    program: { command: ['sleep', '60'] },
    onExit: (exit) => exits.push(exit),
  });
  const act = (name: 'start' | 'kill') => new Promise((done) => server[name](done));
  for (let life = 0; life < 10; life++) {
    expect(await act('start')).toBeUndefined();
    await pass(5);
    expect(await act('kill')).toBeUndefined();
    expect(await act('start')).toBeUndefined();
    await pass(30);
    expect(exits).toEqual([]);
    await act('kill');
  }
});
