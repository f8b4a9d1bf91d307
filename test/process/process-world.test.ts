import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { processState } from '../../src/harness/world/real/process-state.ts';
import { umpireProcesses } from '../../src/systems/zookeeper/system.ts';
import { typeScriptArguments } from '../support/cli/programs.ts';
import { describeRealWorld } from '../support/contract/real-world-suite.ts';
import { rigCluster, until } from '../support/harness/world-rig.ts';
import { openServerBundle, type ServerBundle } from '../support/process/server-bundle.ts';

let bundle: ServerBundle;
beforeAll(async () => {
  bundle = await openServerBundle();
});
afterAll(() => bundle.remove());

describeRealWorld('process world', () => {
  const system = umpireProcesses(bundle.serverFile);
  return new ProcessWorld({ cluster: rigCluster, seed: '5eed', system });
});

test('nothing outlives a harness that is killed, not even a stopped server', async () => {
  const directory = bundle.directory();
  const script = join(import.meta.dirname, '../support/process/orphan-harness.ts');
  const harness = spawn(
    process.execPath,
    [...typeScriptArguments, script, bundle.serverFile, directory],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const line = await new Promise<string>((read) => {
    harness.stdout.once('data', (chunk: Buffer) => read(chunk.toString()));
  });
  const pids = JSON.parse(line) as number[];
  expect(pids).toHaveLength(2);
  harness.kill('SIGKILL');
  await until('all servers are gone', async () => processState(...pids) === 'dead');
});
