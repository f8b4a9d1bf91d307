/** Machines whose code differs must not share a campaign. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Testbed } from '../../../../src/jobs/engine/testbed.ts';
import { codeVersion } from '../../../../src/jobs/runs/code-version.ts';
import { workloads } from '../../../../workloads/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-code-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const versionOf = (code: string, bugs: string, names: readonly string[]): Promise<string> => {
  const file = join(folder, 'engine.mjs');
  writeFileSync(file, code);
  const own = new Map([...workloads].filter(([name]) => names.includes(name)));
  const testbed = {
    engineFile: async () => file,
    importEngine: async () => ({ workloads: own }),
    knownBugs: () => bugs,
  };
  return codeVersion({ testbed: testbed as unknown as Testbed });
};

test('a version names the engine, the known bugs and the plans', async () => {
  const first = await versionOf('run();\n', 'a bug', ['lock', 'queue']);
  expect(first).toMatch(/^[0-9a-f]{16}$/);
  const map = '//# sourceMappingURL=/home/me/engine.mjs.map\n';
  expect(await versionOf(`run();\n${map}`, 'a bug', ['lock', 'queue'])).toBe(first);
  const others = [
    await versionOf('walk();\n', 'a bug', ['lock', 'queue']),
    await versionOf('run();\n', 'another bug', ['lock', 'queue']),
    await versionOf('run();\n', 'a bug', ['lock']),
  ];
  expect(new Set([first, ...others]).size).toBe(4);
});
