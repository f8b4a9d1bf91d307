/** A real PostgreSQL that a fault has killed or paused leaves nothing on the host. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { processState } from '../../src/harness/world/real/process-state.ts';

const PROGRAM = join(import.meta.dirname, '../support/stacks/hold-postgres.ts');

const segments = () =>
  readFileSync('/proc/sysvipc/shm', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/ +/)[1]);

async function hold(fault: string) {
  const harness = spawn(process.execPath, ['--import', 'tsx', PROGRAM, fault], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void harness.stdin.end());
  const [line] = await once(createInterface(harness.stdout), 'line');
  const { pids, files, segment } = JSON.parse(line);
  const left = () => ({
    files: files.filter(existsSync),
    hasSegment: segments().includes(segment),
    state: processState(...pids),
  });
  expect(files).not.toEqual([]);
  expect(left()).toMatchObject({ files, hasSegment: true });
  return { harness, left };
}

const NOTHING = { files: [], hasSegment: false, state: 'dead' };

test.each(['kill', 'pause'])('kill -9 of the harness after a %s', async (fault) => {
  const { harness, left } = await hold(fault);
  harness.kill('SIGKILL');
  await expect.poll(left, { timeout: 20_000 }).toEqual(NOTHING);
});

test('a run that ends after a kill removes only the memory of its own server', async () => {
  const other = await hold('kill');
  const before = other.left();
  const { harness, left } = await hold('kill');
  harness.stdin.end();
  await expect.poll(left, { timeout: 20_000 }).toEqual(NOTHING);
  expect(other.left()).toEqual(before);
});
