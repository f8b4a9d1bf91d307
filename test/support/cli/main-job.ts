/** Runs the main job as a user does, and reads its result. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { runUmpire } from './command-line.ts';

export async function runMainJob(options: string) {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-job-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const finished = await runUmpire(folder, [
    'run',
    '--seed',
    '5eed',
    '--shrink-budget',
    '0',
    ...options.split(' '),
  ]);
  const file = join(folder, 'store/latest/result.json');
  const result = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { claims: [] };
  const verdicts = Object.fromEntries(result.claims.map(({ id, verdict }) => [id, verdict]));
  return { ...finished, result, verdicts, folder };
}
