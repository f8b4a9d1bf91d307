/** Upgrades `plan.json`. No field of a plan may be added, renamed or removed here, because its result has its hash. */
import { PLAN_VERSION } from '../../plan/plan.ts';

export interface UpgradedPlan {
  /** Not checked yet. */
  readonly plan: object;
  readonly umpireVersion: string | null;
}

/** Version 2 of the file adds `umpireVersion`, and version 3 allows `generated`. The plan in it keeps `PLAN_VERSION`, and so its hash. */
export function upgradePlan(stored: Readonly<Record<string, unknown>>): UpgradedPlan {
  const { umpireVersion, ...fields } = stored;
  return {
    plan: { ...fields, v: PLAN_VERSION },
    umpireVersion: typeof umpireVersion === 'string' ? umpireVersion : null,
  };
}
