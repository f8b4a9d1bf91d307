/**
 * The namespace world. Its tests (test/namespace) run inside of network namespaces, which they are given here. Root gets
 * them in another way than an ordinary user.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { until } from '../support/harness/world-rig.ts';
import { expectNamespaceTestsToPass } from '../support/process/namespace-tests.ts';
import { sized } from '../support/setup/size.ts';

const obstacle = whyNoNamespaces();
if (obstacle !== undefined) {
  console.warn(`no network namespaces here: ${obstacle.why} (${obstacle.remedy})`);
}

const isRoot = process.getuid?.() === 0;
const ordinaryUser = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
const users: [name: string, prefix: readonly string[]][] = isRoot
  ? [
      ['root', []],
      ['an ordinary user', ordinaryUser],
    ]
  : [['this user', []]];

const INNER_TIMEOUT_MS = 600_000;

describe.skipIf(obstacle !== undefined)('network namespaces', () => {
  let folder = '';
  let harness = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'umpire-namespaces-'));
    chmodSync(folder, 0o755);
    harness = await bundleServer({
      entryPoint: 'test/support/process/namespace-harness.ts',
      outputFile: join(folder, 'harness.mjs'),
    });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const children: ChildProcess[] = [];
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  test.each(users)(
    '%s can run the tests of the namespace world',
    // Root also runs the example systems, so a part is enough for it.
    (name, prefix) =>
      expectNamespaceTestsToPass(prefix, name === 'root' ? sized(['bad-links'], []) : []),
    INNER_TIMEOUT_MS,
  );

  interface Started {
    readonly child: ChildProcess;
    /** In the command lines of all its processes. */
    readonly mark: string;
  }

  function start(prefix: readonly string[] = []): Started {
    const mark = randomUUID();
    const [command, ...args] = [...prefix, process.execPath, harness, mark];
    const temporary = join(folder, mark);
    mkdirSync(temporary);
    chmodSync(temporary, 0o777);
    const env = { ...process.env, TMPDIR: temporary };
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'], env });
    children.push(child);
    return { child, mark };
  }

  /** All processes have ended, and no temporary file is left. */
  const isGone = ({ mark }: Started): Promise<void> =>
    until('all processes and files are gone', async () => {
      return processesWith(mark).length === 0 && readdirSync(join(folder, mark)).length === 0;
    });

  const isUp = ({ child }: Started): Promise<string> =>
    new Promise((read) => child.stdout?.once('data', (chunk: Buffer) => read(chunk.toString())));

  test.each(users)(
    'nothing outlives a harness of %s that is killed at any moment',
    async (_, prefix) => {
      const first = start(prefix);
      expect(await isUp(first)).toBe('up\n');
      // The harness on both sides, the first process of the namespaces, and two for each node.
      expect(processesWith(first.mark).length).toBeGreaterThanOrEqual(6);
      first.child.kill('SIGKILL');
      await isGone(first);
      const others = Array.from({ length: 5 }, () => start(prefix));
      await Promise.all(
        others.map(async (started, index) => {
          await new Promise((passed) => setTimeout(passed, 100 + 300 * index));
          started.child.kill('SIGKILL');
          await isGone(started);
        }),
      );
    },
  );

  test('where a program is missing, the error names its package', () => {
    const env = { ...process.env, PATH: folder };
    const { status, stderr } = spawnSync(process.execPath, [harness], { env, encoding: 'utf8' });
    expect(status).not.toBe(0);
    expect(stderr).toContain('This host cannot give the nodes network namespaces of their own.');
    expect(stderr).toContain('apt-get install util-linux iproute2');
  });

  test('an interrupt reaches the harness, and its exit code comes back', async () => {
    const started = start();
    await isUp(started);
    started.child.kill('SIGINT');
    expect(await new Promise((ended) => started.child.once('exit', ended))).toBe(77);
    await isGone(started);
  });
});

function processesWith(mark: string): string[] {
  return readdirSync('/proc').filter((name) => {
    if (!/^\d+$/.test(name)) return false;
    try {
      return readFileSync(`/proc/${name}/cmdline`, 'latin1').includes(mark);
    } catch {
      return false;
    }
  });
}
