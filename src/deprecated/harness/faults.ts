/** The table of faults as releases had it. */
import { faultKinds as current, type FaultKinds } from '../../harness/nemesis/faults.ts';

/** @deprecated Not in the documented API. */
export const faultKinds: FaultKinds = new Map(
  [...current].map(([name, kind]) => [
    name,
    kind.family === 'links' ? { ...kind, isRealOnly: true } : kind,
  ]),
);
