/** Which workloads met which families of faults, in each world. */

import type { RunResult } from '../interfaces/result.ts';
import { hasCounted } from '../interfaces/result.ts';
import { familyOf } from '../nemesis/faults.ts';

export interface Coverage {
  readonly world: string;
  readonly workload: string;
  readonly family: string;
  /** The number of faults that were verified and held while the workload had operations. */
  readonly verified: number;
}

export { familyOf };

/** The parts of a combined workload count as workloads of their own. A run that proves nothing covers nothing. */
export function coverageOf(results: readonly RunResult[]): Coverage[] {
  const cells = new Map<string, Coverage>();
  for (const { world, workload: whole, faults, verdict } of results) {
    const isJudged = verdict !== 'harness-error' && verdict !== 'unknown';
    for (const fault of faults) {
      const family = familyOf(fault.kind);
      const isMet = isJudged && hasCounted(fault);
      for (const workload of fault.overlappedParts ?? [whole]) {
        const key = `${world} ${workload} ${family}`;
        const verified = (cells.get(key)?.verified ?? 0) + (isMet ? 1 : 0);
        cells.set(key, { world, workload, family, verified });
      }
    }
  }
  return [...cells].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, cell]) => cell);
}
