/** Runs the main job as a user does, and reads its result. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runUmpire } from './command-line.ts';

export async function runMainJob(options: string) {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-job-'));
  try {
    const finished = await runUmpire(folder, ['run', '--seed', '1', ...options.split(' ')]);
    const file = join(folder, 'store/latest/result.json');
    const result = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { claims: [] };
    const verdicts = Object.fromEntries(result.claims.map(({ id, verdict }) => [id, verdict]));
    return { ...finished, result, verdicts };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
