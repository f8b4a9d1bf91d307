/** Notices that a system recovers more slowly than the plan assumes. The next generated fault then waits until the system serves again. */

import type { Task } from '../../base/task.ts';
import { lacksWrites, successfulWrites } from '../facts/writes-between-faults.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import type { Workload } from '../interfaces/workload.ts';
import { isServingMode, probeModes } from '../world/shared/ensemble.ts';
import type { NemesisContext } from './nemesis-context.ts';

/** Within this time after its restart, a node may get the next fault although it does not serve yet. */
const START_NS = 1.5e9;

export function* isRecoveringSlowly(context: NemesisContext, workload: Workload): Task<boolean> {
  const { plan, world, recorder, progress, faults, nodes } = context;
  if (progress === undefined) return false;
  const records = faults.map(({ record }) => record);
  const nowNs = world.nowNs();
  const lastWrite = recorder.entries.findLast(successfulWrites(plan, workload));
  if (lacksWrites(records, lastWrite?.time ?? 0, nowNs)) return true;

  // A node with a role may have started, and only lack a quorum.
  if (reportsRoles(workload.system)) return false;
  const silent = nodes.filter((node) => {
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
