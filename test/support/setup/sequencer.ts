/** Starts the longest files first, so that no core is idle at the end. A new clone has no times of earlier runs for that. */
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Files and folders in the order of their start. All others follow, project by project, because a worker serves only one project.
 * `.ci/run` prints the files that take longest.
 */
export const FIRST: readonly string[] = [
  'test/manual/pages.test.ts',
  'test/planted/planted-bugs.test.ts',
  'test/container/compose-files.test.ts',
  'test/systems/example-systems.test.ts',
  'test/process/main-job.test.ts',
  'test/process/disk-verdicts.test.ts',
  'test/planted/',
  'test/bench/',
  'test/process/users-jobs.test.ts',
  'test/process/namespaces.test.ts',
  'test/process/runtime-bugs.test.ts',
  'test/container/',
  'test/systems/',
  'test/simulation/evidence-experiments.test.ts',
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const path = relative(this.ctx.config.root, moduleId).replaceAll('\\', '/');
      const rank = FIRST.findIndex((first) => path.startsWith(first));
      return rank === -1 ? FIRST.length : rank;
    };
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b));
  }
}
