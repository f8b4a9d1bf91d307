/**
 * A branch is the plan of another run, its trunk, with one more fault at one protocol event. A simulation repeats the trunk exactly up
 * to that event, so the fault meets a window that random faults meet only by luck.
 */
import type { Prng } from '../../base/prng.ts';
import type { TimedEvent } from '../interfaces/evidence.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';

/** One event of a trunk. */
export interface BranchPoint {
  readonly trunk: Plan;
  /** The event with the role of its node, such as `RoleEnded while leading`. */
  readonly pair: string;
  readonly when: { readonly act: string; readonly node: number; readonly nth: number };
}

/** Returns the pair of each event of one node, or undefined for an event that gets no branch. */
export type PairsOf = (own: readonly TimedEvent[], recording: Recording) => (string | undefined)[];

/** The events before the end of the trunk's workload. Those of the start and the setup come before any fault. */
export function* pointsOf(
  trunk: Plan,
  recording: Recording,
  pairsOf: PairsOf,
): Generator<BranchPoint> {
  const [fromNs, untilNs] = recording.workloadNs;
  for (const [node, own] of recording.events) {
    const counts = new Map<string, number>();
    const pairs = pairsOf(own, recording);
    for (const [index, { act, time = 0 }] of own.entries()) {
      if (time <= fromNs || time >= Math.min(untilNs, fromNs + 1e6 * trunk.knobs.timeLimitMs))
        continue;
      const [pair, nth] = [pairs[index], (counts.get(act) ?? 0) + 1];
      counts.set(act, nth);
      if (pair !== undefined) yield { trunk, pair, when: { act, node, nth } };
    }
  }
}

type BranchFault = Pick<PlanFault, 'kind' | 'target' | 'params'> & {
  /** One of these lengths is drawn. */
  readonly forMs: readonly number[];
};

/** The longest time exceeds the bound of progress, and the second one the timeouts of the nodes. */
const OUTAGES_MS = [0, 0, 1500, 1500, 6000];
const HOLDS_MS = [150, 500, 1500];
const [reporter, partner] = [{ pick: 'reporter' }, { pick: 'partner' }] as const;

const faults: readonly BranchFault[] = [
  { kind: 'kill', target: reporter, params: { isAtOnce: true }, forMs: OUTAGES_MS },
  { kind: 'kill', target: partner, params: { isAtOnce: true }, forMs: OUTAGES_MS },
  { kind: 'power-loss', target: reporter, params: { isAtOnce: true }, forMs: OUTAGES_MS },
  {
    kind: 'power-loss',
    target: { pick: 'all' },
    params: { isAtOnce: true, staggerMs: 400 },
    forMs: [0],
  },
  { kind: 'partition-one', target: reporter, params: {}, forMs: OUTAGES_MS.slice(1) },
  { kind: 'hold-back', target: reporter, params: { item: 'sent' }, forMs: HOLDS_MS },
  { kind: 'hold-back', target: reporter, params: { item: 'received' }, forMs: HOLDS_MS },
  { kind: 'hold-back', target: reporter, params: { item: 'flush' }, forMs: HOLDS_MS },
];

/**
 * Returns a branch for each pair, each trunk that has it, and each fault. Each round has every pair once, so a rare event gets as many
 * of the first branches as a frequent one.
 */
export function branchRounds(points: Iterable<BranchPoint>, prng: Prng): Plan[][] {
  const byPair = new Map<string, Map<Plan, BranchPoint[]>>();
  for (const point of points) {
    const byTrunk = byPair.get(point.pair) ?? new Map<Plan, BranchPoint[]>();
    byPair.set(point.pair, byTrunk.set(point.trunk, [...(byTrunk.get(point.trunk) ?? []), point]));
  }
  const lists = [...byPair.values()].map((byTrunk) =>
    prng.shuffle(
      [...byTrunk.values()].flatMap((own) =>
        faults.map((fault) => branchAt(prng.pick(own), fault, prng)),
      ),
    ),
  );
  const length = Math.max(0, ...lists.map((list) => list.length));
  return Array.from({ length }, (_, round) =>
    prng.shuffle(lists.flatMap((list) => list[round] ?? [])),
  );
}

function branchAt(
  { trunk, pair, when }: BranchPoint,
  { forMs, ...fault }: BranchFault,
  prng: Prng,
): Plan {
  const heal = { after: prng.pick(forMs) };
  const added: PlanFault = { id: 'branch', branch: pair, when, ...fault, heal };
  return { ...trunk, trunkSeed: trunk.seed, faults: [...trunk.faults, added] };
}
