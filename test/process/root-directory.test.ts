/** A server with a new data directory flushes the root of the file system. */
import fs, { fstatSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runTestServer } from '../support/real-servers/running-server.ts';

test('the root is flushed for an empty directory, and a refusal does not stop the start', async () => {
  const flushed: number[] = [];
  const spy = vi.spyOn(fs, 'fsyncSync').mockImplementation((file) => {
    flushed.push(fstatSync(file).ino);
    throw new Error('EROFS');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  const server = await runTestServer({});
  onTestFinished(server.close);
  expect(flushed).toContain(statSync('/').ino);
});
