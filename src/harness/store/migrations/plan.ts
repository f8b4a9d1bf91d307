/** Upgrades `plan.json`. An upgraded plan has to keep its hash, because its result has that hash: see `planHash`. */
import { PLAN_VERSION } from '../../plan/plan.ts';
import type { Trigger } from '../../plan/plan-fault.ts';
import { SERVICE_WRITE } from '../../plan/plan-hash.ts';
import { isObject } from '../../support/stored-format.ts';

export interface UpgradedPlan {
  /** Not checked yet. */
  readonly plan: object;
  readonly umpireVersion: string | null;
}

/** Until version 3, these properties of a fault said when it starts and ends. Their values are checked after the upgrade. */
interface FlatTiming {
  readonly at?: number;
  readonly during?: string;
  readonly when?: Trigger & { readonly write?: string };
  readonly branch?: string;
  readonly isScripted?: boolean;
  readonly servingWithinMs?: number;
  readonly insteadOf?: string;
  readonly heal?: { readonly after: number } | 'final';
  readonly failover?: object;
  readonly takeoverMs?: number;
  readonly endsInCall?: boolean;
}

/**
 * Version 2 of the file adds `umpireVersion`, version 3 allows `generated`, and version 4 gives each fault `start` and `end`. The plan in
 * it keeps `PLAN_VERSION`.
 */
export function upgradePlan(stored: Readonly<Record<string, unknown>>): UpgradedPlan {
  const { umpireVersion, ...fields } = stored;
  const { faults } = fields;
  return {
    plan: {
      ...fields,
      v: PLAN_VERSION,
      ...(Array.isArray(faults) && { faults: faults.map(upgradeFault) }),
    },
    umpireVersion: typeof umpireVersion === 'string' ? umpireVersion : null,
  };
}

function upgradeFault(stored: unknown): unknown {
  if (!isObject(stored) || !('heal' in stored)) return stored;
  const timing: FlatTiming = stored;
  const { at = 0, during, when, branch, isScripted, servingWithinMs, insteadOf, ...rest } = timing;
  const { heal, failover, takeoverMs, endsInCall, ...fault } = rest;
  const start = { atMs: at, servingWithinMs, insteadOf };
  return {
    ...fault,
    start: defined({ ...cueOf({ during, when, branch, isScripted }), ...start }),
    end: defined(endOf({ heal, failover, takeoverMs, endsInCall, isScripted })),
  };
}

type Timing = { readonly [Name in keyof FlatTiming]?: FlatTiming[Name] | undefined };

function cueOf({ during: operation, when, branch, isScripted }: Timing): object {
  if (isScripted === true) return { on: 'script' };
  if (when?.act === SERVICE_WRITE)
    return { on: 'write', withinMs: when.withinMs ?? 0, write: when.write };
  if (when !== undefined) return { on: 'event', when, operation, branch };
  return { on: operation === undefined ? 'time' : 'operation', operation };
}

function endOf({ heal, failover, takeoverMs, endsInCall, isScripted }: Timing): object {
  if (heal === 'final') return { on: 'final' };
  const afterMs = heal?.after;
  if (isScripted === true) return { on: 'script', afterMs };
  if (failover !== undefined) return { on: 'failover', afterMs, ...failover };
  if (takeoverMs === undefined) return { on: 'time', afterMs, endsInCall };
  return { on: 'takeover', afterMs, withinMs: takeoverMs, endsInCall };
}

const defined = (properties: object): object =>
  Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== undefined));
