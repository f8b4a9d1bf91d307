/** Crashes at the moment of a change of the members. Only scripts ask for them, because no other fault of a process could be verified meanwhile. */
import type { FaultContext, FaultSite } from '../../../../harness/interfaces/fault-kind.ts';
import { perform, type Task, until } from './administration.ts';

const DOWN_MS = 1500;

/**
 * Strikes at the first proposal of a change:
 * - `crashAfterMs` later all servers are killed, when only some have saved or logged it. Its leader comes back last.
 * - The server `restartedAtChange` is killed and started at once.
 */
export function strikeAtChange(
  { nodes, params: { crashAfterMs, restartedAtChange } }: FaultContext,
  { world, stopNode, startNode }: FaultSite,
): void {
  function* crashAll(leader: number): Task<void> {
    yield* until<void>((done) => world.schedule(Number(crashAfterMs), done));
    for (const node of nodes) yield* until((done) => stopNode(node, done));
    for (const node of nodes)
      if (node !== leader) yield* until((done) => startNode(node, undefined, done));
    yield* until<void>((done) => world.schedule(DOWN_MS, done));
    yield* until((done) => startNode(leader, undefined, done));
  }
  function* restart(node: number): Task<void> {
    yield* until<void>((done) => world.schedule(0, done));
    yield* until((done) => stopNode(node, done));
    yield* until((done) => startNode(node, undefined, done));
  }
  if (crashAfterMs === undefined && restartedAtChange === undefined) return;
  let isArmed = true;
  world.onEvent(({ act, args, node }) => {
    if (!isArmed || act !== 'ProposalSent' || !('members' in args)) return;
    isArmed = false;
    const task = crashAfterMs === undefined ? restart(Number(restartedAtChange)) : crashAll(node);
    perform(task, () => undefined);
  });
}
