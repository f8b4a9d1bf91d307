/** The examples of applications on ZooKeeper, and the finding that each naive program must get. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finished, runUmpire } from '../cli/command-line.ts';

export const applications = [
  { name: 'leader', says: /both claimed to lead/ },
  { name: 'jobs', says: /lists \d+ (twice|\d+ times)/ },
  { name: 'registration', says: /reaches ZooKeeper, but was missing/ },
] as const;

export const fileOf = (name: string): string =>
  join(import.meta.dirname, '../../../examples/zookeeper-applications', name, 'umpire.ts');

/** `umpire test` in simulation, with a store that is removed afterwards. */
export async function simulateApplication(name: string, options: string): Promise<Finished> {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-application-'));
  try {
    return await runUmpire(folder, [
      'test',
      fileOf(name),
      ...`--world simulation --seed 1 --shrink-budget 0 ${options}`.split(' '),
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
