/** Notices that a system recovers more slowly than the plan assumes. The next generated fault then waits until the system serves again. */

import type { Task } from '../../base/task.ts';
import { lacksWrites, successfulWrites } from '../facts/writes-between-faults.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { idsUpTo } from '../interfaces/processes.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import type { Workload } from '../interfaces/workload.ts';
import { isServingMode, probeModes } from '../world/shared/ensemble.ts';
import type { NemesisContext } from './nemesis-context.ts';
import type { ProgressWatch } from './reactions.ts';

/** Within this time after its restart, a node may get the next fault although it does not serve yet. */
const START_NS = 1.5e9;

export function* isRecoveringSlowly(
  { plan, world, recorder }: NemesisContext,
  faults: readonly { readonly kind: FaultKind; readonly record: FaultRecord }[],
  workload: Workload,
  progress: ProgressWatch,
): Task<boolean> {
  const records = faults.map(({ record }) => record);
  const nowNs = world.nowNs();
  const lastWrite = recorder.entries.findLast(successfulWrites(plan, workload));
  if (lacksWrites(records, lastWrite?.time ?? 0, nowNs)) return true;

  // A node with a role may have started, and only lack a quorum.
  if (reportsRoles(workload.system)) return false;
  const silent = idsUpTo(plan.cluster.nodes).filter((node) => {
    const last = faults.findLast(
      ({ kind, record }) => !kind.service && record.nodes.includes(node),
    );
    const healedNs = last?.record.healed ?? Infinity;
    return healedNs + START_NS <= nowNs && !progress.hasAnswered(node, healedNs);
  });
  if (silent.length === 0) return false;
  const responses = yield* probeModes(world, silent);
  return responses.some(({ mode }) => !isServingMode(mode));
}
