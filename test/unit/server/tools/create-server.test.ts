import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/api/client.ts';
import { createServer } from '../../../../src/api/server.ts';

test('an embedded server serves a client, and a second life finds what was written', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'umpire-embedded-'));
  const first = await createServer({ dataDir, tickTimeMs: 200 });
  const writer = await ZooKeeper.connect(first.connectString);
  await writer.create('/kept', new Uint8Array([1, 2, 3]));
  await writer.close();
  await first.close();
  expect(readdirSync(join(dataDir, 'version-2')).some((name) => name.startsWith('log.'))).toBe(
    true,
  );

  const second = await createServer({ dataDir, tickTimeMs: 200 });
  const reader = await ZooKeeper.connect(second.connectString);
  expect((await reader.getData('/kept')).data).toEqual(new Uint8Array([1, 2, 3]));
  await reader.close();
  await second.close();
  await second.close();
  rmSync(dataDir, { recursive: true });
});

test('without a directory the server has a temporary one, until it is closed', async () => {
  const server = await createServer();
  const client = await ZooKeeper.connect(server.connectString);
  await client.create('/first');
  await server.kill();
  await server.start();
  expect(await client.getData('/first')).toBeDefined();
  await client.close();
  expect(existsSync(server.dataDir)).toBe(true);
  await server.close();
  expect(existsSync(server.dataDir)).toBe(false);
  await expect(server.start()).rejects.toThrow('was closed');
});

test('a process that ends without closing its server leaves no directory', () => {
  const index = new URL('../../../../src/api/server.ts', import.meta.url).href;
  const program = `import(${JSON.stringify(index)}).then(async ({ createServer }) => {
    process.stdout.write((await createServer()).dataDir);
    process.exit();
  })`;
  const args = ['--import', 'tsx', '--eval', program];
  const dataDir = execFileSync(process.execPath, args, { encoding: 'utf8' });
  expect(dataDir).toContain('umpire-embedded-');
  // Windows may keep files that were open at the end.
  if (process.platform !== 'win32') expect(existsSync(dataDir)).toBe(false);
});

test('a port in use is an error, not a hang', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'umpire-embedded-'));
  const first = await createServer({ dataDir: join(dataDir, 'a'), tickTimeMs: 200 });
  const second = createServer({ dataDir: join(dataDir, 'b'), port: first.port });
  await expect(second).rejects.toThrow(/EADDRINUSE/);
  await first.close();
  rmSync(dataDir, { recursive: true });
});
