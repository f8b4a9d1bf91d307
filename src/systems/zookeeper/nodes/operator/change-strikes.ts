/** Crashes at the moment of a change of the members. Only scripts ask for them, because no other fault of a process could be verified meanwhile. */

import { sleep, type Task } from '../../../../base/task.ts';
import type { FaultContext, FaultSite } from '../../../../harness/interfaces/fault-kind.ts';

const DOWN_MS = 1500;

/**
 * Strikes at the first proposal of a change:
 * - `crashAfterMs` later all servers are killed, when only some have saved or logged it. Its leader comes back last.
 * - The server `restartedAtChange` is killed and started at once.
 */
export function strikeAtChange(
  { nodes, params: { crashAfterMs, restartedAtChange } }: FaultContext,
  { world, stopNode, startNode, spawn }: FaultSite,
): void {
  function* crashAll(leader: number): Task<void> {
    yield* sleep(world, Number(crashAfterMs));
    for (const node of nodes) yield* stopNode(node);
    for (const node of nodes) if (node !== leader) yield* startNode(node);
    yield* sleep(world, DOWN_MS);
    yield* startNode(leader);
  }
  function* restart(node: number): Task<void> {
    yield* sleep(world, 0);
    yield* stopNode(node);
    yield* startNode(node);
  }
  if (crashAfterMs === undefined && restartedAtChange === undefined) return;
  let isArmed = true;
  world.on('protocol', ({ act, args, node }) => {
    if (!isArmed || act !== 'ProposalSent' || !('members' in args)) return;
    isArmed = false;
    const task = crashAfterMs === undefined ? restart(Number(restartedAtChange)) : crashAll(node);
    spawn(task);
  });
}
