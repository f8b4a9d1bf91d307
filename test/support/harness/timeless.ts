/** Results of many runs without what depends on the speed of the machine. */

import type { ManyRuns } from '../../../src/jobs/runs/many-runs.ts';

export function timeless(many: ManyRuns): unknown {
  return JSON.parse(
    JSON.stringify(many, (key, value: unknown) =>
      ['date', 'durationMs', 'checkMs'].includes(key) ? undefined : value,
    ),
  );
}
