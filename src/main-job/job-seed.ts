/** The same sources give the same first job. So a new clone runs the plans that CI has run, and each change meets new ones. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { sourcesSeed } from '../build/umpire-version.ts';
import { Store } from '../report/store-page/index.ts';

/** The folder of the main job in a store. */
export const JOB_FOLDER = 'default';

/**
 * Undefined once a job in this store has passed with that seed, or has found a violation. An interrupted job leaves it unused. So does
 * a job with other planted bugs than those of `zoo`, because it has run other code.
 */
export function unusedSourcesSeed(store: string, zoo: readonly string[] = []): string | undefined {
  const [seed, folder] = [sourcesSeed(), join(store, JOB_FOLDER)];
  const jobs = existsSync(folder) ? new Store(folder).read() : [];
  const keyOf = (bugs: readonly string[]): string => [...new Set(bugs)].sort().join();
  const verdicts = jobs
    .filter((job) => job.seed === seed && keyOf(job.plantedBugs) === keyOf(zoo))
    .map(({ verdict }) => verdict);
  return verdicts.includes('pass') || verdicts.includes('violation') ? undefined : seed;
}
