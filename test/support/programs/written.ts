/** Programs that a test writes into a temporary folder. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import {
  type SimulateOptions,
  type Simulation,
  simulate,
} from '../../../src/harness/world/programs/simulate.ts';

export function written(source: string, name = 'app.cjs'): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'umpire-program-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), source);
  return join(folder, name);
}

/** Returns the folder of a test file whose one operation is `ping`. */
export function project(app: string, system = "module: './app.mjs'", start = ''): string {
  const folder = dirname(written(app, 'app.mjs'));
  writeFileSync(
    join(folder, 'umpire.mjs'),
    `import { defineSystem, defineWorkload } from 'umpire/harness';
    ${start}
    export const workload = defineWorkload(defineSystem({ ${system} }), {
      name: 'ping', pauseMs: 100, draw: () => ({ f: 'ping' }), check() {}, ${start.includes('operations') ? 'operations' : ''}
    });`,
  );
  return folder;
}

/** Simulates the program until it ends, and checks that the first seed repeats. */
export async function outputOf(file: string, options: SimulateOptions = {}): Promise<string[]> {
  const script = async (sim: Simulation) => {
    const program = sim.spawn(file);
    await sim.until(() => program.exit);
    return program.output.join('\n');
  };
  const runs = await simulate(options, script);
  const [again] = await simulate({ ...options, runs: 1 }, script);
  const withoutStacks = (text = '') => text.replace(/(\n|\\n) +(at |\.\.\. ).*/g, '');
  expect(again?.traceHash).toBe(runs[0]?.traceHash);
  expect(withoutStacks(again?.value)).toBe(withoutStacks(runs[0]?.value));
  return runs.map(({ value }) => value);
}
