/** The plan in which locks, counters and registration each meet a partition, a crash and a skewed clock. */

import { prngStream } from '../../../base/prng.ts';
import { generatePlan, type Plan, type Workload } from '../../../harness/index.ts';
import type { FaultKind } from '../../../harness/nemesis/fault-kind.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import type { PlanFault } from '../../../harness/plan/plan.ts';
import type { RunRequest } from '../../../harness/runner/plan-run.ts';
import { type Draw, seedOf } from './listed-run.ts';

const NODES = 3;
const FIRST_MS = 1500;

/** The faults strike the leader, so that every client feels them. `restMs` is the time to recover. */
const strikes = [
  // The majority has to notice the loss, elect a leader and take writes. Sessions of the minority expire.
  { kind: 'partition-one', holdMs: 7000, restMs: 2000 },
  { kind: 'kill', holdMs: 2000, restMs: 1500 },
  { kind: 'clock-bump', holdMs: 2000, restMs: 1000 },
] as const;
/** After this fault every acknowledged write has to come back from a disk. */
const lastStrike = { kind: 'kill-all', holdMs: 400, restMs: 2000 } as const;

/** Each fault of the request strikes once, in an order that the seed draws, and again until the time limit is reached. */
export function mixedPlan(
  draw: Draw,
  { nemesis, concurrency, timeLimitMs = 0 }: RunRequest,
  index = 0,
): Plan {
  const seed = seedOf(draw.seed, 'mixed', index);
  const prng = prngStream(seed, 'mixed');
  const faults: PlanFault[] = [];
  let at = FIRST_MS;
  do {
    for (const { kind, holdMs, restMs } of [...prng.shuffle(strikes), lastStrike]) {
      const isOfAll = kind === lastStrike.kind;
      const drawn = (faultKinds.get(kind) as FaultKind).draw(prng, {
        nodes: NODES,
        sessionTimeoutMs: 0,
      });
      faults.push({
        id: `f${faults.length + 1}`,
        at,
        kind,
        target: { pick: isOfAll ? 'all' : 'leader' },
        params: isOfAll ? {} : drawn.params,
        heal: { after: holdMs },
      });
      at += holdMs + restMs;
    }
  } while (at < timeLimitMs);
  const workload = draw.workloads.get('mixed') as Workload;
  const options = { seed, workload, concurrency, nodes: NODES, nemesis: [], timeLimitMs: at };
  return {
    ...generatePlan({ ...draw, ...options }),
    faults: faults.filter(({ kind }) => nemesis.includes(kind)),
  };
}
