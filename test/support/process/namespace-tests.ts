/** Runs test/namespace inside of network namespaces. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { typeScriptArguments } from '../cli/programs.ts';

/** `prefix` is a command that changes the user. `filters` choose files. */
export async function expectNamespaceTestsToPass(
  prefix: readonly string[],
  filters: readonly string[],
): Promise<void> {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--project', 'namespace'];
  const inside = [...typeScriptArguments, 'test/support/process/run-in-namespaces.ts'];
  const [command = '', ...args] = [
    ...prefix,
    process.execPath,
    ...inside,
    process.execPath,
    ...vitest,
    ...filters,
    // Without it, an ordinary user would have to write into node_modules.
    ...['--configLoader', 'native'],
  ];
  // Vitest writes a token into the user's data folder.
  const data = mkdtempSync(join(tmpdir(), 'umpire-vitest-'));
  chmodSync(data, 0o777);
  onTestFinished(() => rmSync(data, { recursive: true }));
  const child = spawn(command, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...cleanEnvironment(), XDG_DATA_HOME: data },
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  const code = await new Promise((ended) => child.once('close', ended));
  expect(code, output).toBe(0);
  // CI allows no skip here, and sees only the report of the outer run.
  if (process.env.CI) expect(output).not.toMatch(/\d+ skipped/);
}

/** Vitest's own variables would confuse the inner run. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(VITEST|VITE|NODE_ENV|TEST)/.test(name),
  );
  return { ...Object.fromEntries(own), NO_COLOR: '1' };
}
