/** Runs one of the small programs on real Node and in the simulation. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';

const same = join(import.meta.dirname, 'same.cjs');
export const programNames = Object.keys(createRequire(import.meta.url)(same));

interface Ending {
  readonly code: number | null | undefined;
  readonly output: string;
}

export function runReal(name: string, file = same): Ending {
  const cwd = mkdtempSync(join(tmpdir(), 'umpire-same-'));
  const { status, stdout } = spawnSync(process.execPath, [file, name], {
    cwd,
    env: {},
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  rmSync(cwd, { recursive: true });
  return { code: status, output: stdout.trim() };
}

/** The stack of a crash is left out, which real Node prints to stderr. */
export async function runInSimulation(name: string, file = same): Promise<Ending | undefined> {
  const [run] = await simulate({}, async (sim) => {
    const program = sim.spawn(file, [name], { mayCrash: true });
    await sim.until(() => program.exit, 3_000_000);
    const { code, reason = '' } = program.exit ?? {};
    return { code, output: program.output.join('\n').replace(reason, '').trim() };
  });
  return run?.value;
}
