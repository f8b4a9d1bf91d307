/** The bug of the file that `umpire init` writes, on real processes. `npm run try-package` finds it in simulation. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runDecided, runUmpire } from '../support/cli/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-offered-bug-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const umpire = (...argv) => runUmpire(folder, argv);

test('the bug that init offers is found; the stored run can be judged and replayed', async () => {
  await umpire('init');
  const file = join(folder, 'umpire.ts');
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, text.replace('hasBug = false', 'hasBug = true'));
  const broken = await runDecided(
    folder,
    'test --world process --seed 5eed --time-limit 5s --nemesis kill-all'.split(' '),
  );
  expect(broken.output).toContain('found by the checker unique-ids');
  expect(broken.exitCode).toBe(1);
  const checked = await umpire('check', 'store/latest');
  expect(checked.output).toContain('checked again: still violation');
  // The timing of real processes differs, so that the violation need not come back.
  const replayed = await umpire('replay', 'store/latest', '--times', '1');
  expect(replayed.output).toMatch(/RE-RUN in real processes .*: [01] of 1 violated/);
});
