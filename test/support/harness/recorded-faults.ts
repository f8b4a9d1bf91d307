/** Makes the plan, the history and the records that a run with given faults would have. */
import type { FactSource } from '../../../src/harness/facts/faults.ts';

export interface GivenFault {
  /** Nanoseconds: requested, applied, verified, heal requested, healed, heal verified. */
  readonly at: readonly (number | undefined)[];
  readonly kind?: string;
  readonly nodes?: readonly number[];
  readonly injections?: readonly object[];
  readonly hasSteps?: true;
  readonly params?: object;
}

const MEMBERS = ['requested', 'applied', 'verified', 'healRequested', 'healed', 'healVerified'];
const STEPS = ['requested', 'applied', 'verified', undefined, 'healed', 'heal verified'];

/** `endNs`: the time of the history's last entry. */
export function recordOfFaults(given: readonly GivenFault[], endNs: number): Required<FactSource> {
  const all = given.map((fault, index) => ({
    id: `f${index}`,
    kind: 'fault',
    nodes: [],
    ...fault,
  }));
  const entries = all.flatMap(({ id, kind, at, nodes, injections = [], hasSteps }) =>
    STEPS.flatMap((step, place) =>
      step === undefined || at[place] === undefined
        ? []
        : { f: kind, op: id, time: at[place], value: { step, nodes, injections, hasSteps } },
    ),
  );
  return {
    plan: { faults: all.map(({ id, kind, params = {} }) => ({ id, kind, params })) },
    faults: all.map(({ id, kind, nodes, at }) => ({
      ...{ id, kind, nodes },
      ...Object.fromEntries(MEMBERS.map((member, place) => [member, at[place]])),
    })),
    history: [...entries, { f: 'phase', value: 'final', time: endNs }]
      .sort((one, other) => one.time - other.time)
      .map((entry, index) => Object.assign(entry, { index, process: 'nemesis', type: 'info' })),
  };
}
