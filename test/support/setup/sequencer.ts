/** Starts the longest files first, so that no core is idle at the end. A new clone has no times of earlier runs for that. */
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import times from './file-times.json' with { type: 'json' };

/** A worker serves only one project, so shorter files stay in the order of their projects. */
const LONG_SECONDS = 30;

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const secondsOf = ({ moduleId }: TestSpecification): number => {
      const path = relative(this.ctx.config.root, moduleId).replaceAll('\\', '/');
      const wall = times[path]?.wall ?? 0;
      return wall < LONG_SECONDS ? 0 : wall;
    };
    return (await super.sort(files)).sort((a, b) => secondsOf(b) - secondsOf(a));
  }
}
