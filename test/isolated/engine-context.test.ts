/**
 * The engine of the current `docker context` serves dockerode and testcontainers alike. Testcontainers keeps its first engine, so
 * this test needs a process of its own.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { findEngine } from '../../src/harness/world/container/docker.ts';
import { addressOf, type EngineAddress } from '../../src/harness/world/container/engine-address.ts';
import { engineMissing, openSandbox } from '../support/container/sandbox.ts';

const title = engineMissing === undefined ? '' : ` (not here: ${engineMissing})`;

test.skipIf(engineMissing !== undefined)(`an engine behind a context${title}`, async () => {
  const real = await findEngine();
  const address = addressOf((real as { host: string }).host) as EngineAddress;
  const folder = mkdtempSync(join(tmpdir(), 'umpire-context-'));
  const socket = join(folder, 'engine.sock');
  let asked = '';
  const proxy = createServer((client) => {
    const engine = 'host' in address ? connect(address) : connect(address.socketPath);
    client.on('data', (chunk: Buffer) => {
      asked += chunk.toString('latin1');
    });
    client.pipe(engine).pipe(client);
    for (const side of [client, engine]) side.on('error', () => client.destroy());
  });
  await new Promise<void>((ready) => proxy.listen(socket, ready));
  const id = createHash('sha256').update('elsewhere').digest('hex');
  mkdirSync(join(folder, 'contexts/meta', id), { recursive: true });
  writeFileSync(join(folder, 'config.json'), '{"currentContext": "elsewhere"}');
  const endpoints = { docker: { Host: `unix://${socket}` } };
  const meta = JSON.stringify({ Name: 'elsewhere', Endpoints: endpoints });
  writeFileSync(join(folder, 'contexts/meta', id, 'meta.json'), meta);
  vi.stubEnv('DOCKER_CONFIG', folder);
  vi.stubEnv('DOCKER_HOST', '');
  try {
    const engine = await findEngine();
    expect(engine).toMatchObject({ host: `unix://${socket}` });
    await openSandbox(engine);
    expect(asked).toContain('User-Agent: tc-node');
    expect(asked).toMatch(/POST \/[^ ]*containers\/create/);
    // What a `docker` command started from here would ask.
    expect(process.env.DOCKER_HOST).toBe(`unix://${socket}`);
  } finally {
    vi.unstubAllEnvs();
    proxy.close();
    rmSync(folder, { recursive: true });
  }
});
