/** A fault tests nothing if the nodes do not use the links or the disks that it acts on. */
import type { Task } from '../../base/task.ts';
import { disksOf } from '../interfaces/machines.ts';
import { type HeldInjection, isServerOfService } from '../interfaces/primitives.ts';
import type { World } from '../interfaces/world.ts';

const SILENT = 'there was no traffic between the nodes';

export function* whyNodesAreSilent(world: World): Task<string | undefined> {
  const { links } = yield* world.probe({ probe: 'used-links' });
  return links?.length === 0 ? SILENT : undefined;
}

/** Returns a reason if the injections act on links between nodes, and none of these links has carried anything so far. */
export function* whyLinksAreSilent(
  world: World,
  injections: readonly HeldInjection[],
): Task<string | undefined> {
  const affected = injections
    .flatMap((one) => ('from' in one ? one : []))
    .filter(({ from, to }) => !isServerOfService(from) && !isServerOfService(to));
  if (affected.length === 0) return undefined;
  const { links } = yield* world.probe({ probe: 'used-links' });
  if (links === undefined) return undefined;
  // A connection needs both directions, whichever end has opened it.
  const isUsed = affected.some(({ from, to }) =>
    links.some((ends) => ends.includes(from) && ends.includes(to)),
  );
  if (isUsed) return undefined;
  return links.length === 0 ? SILENT : 'there was no traffic on its links';
}

/** A disk fault has affected the program if it did so on one of its victims. */
export function whyDisksAreUnmet(
  world: World,
  injections: readonly HeldInjection[],
): string | undefined {
  const reasons = injections.map((injection) => {
    const group = world.services?.groupAt(injection);
    if (group !== undefined) return group.whyUnmet?.(injection);
    // A node with services may keep nothing itself. Its power loss still leaves its sessions and locks behind.
    const mayBeStateless = world.services?.isEmpty === false && injection.action === 'power-loss';
    return mayBeStateless ? undefined : disksOf(world)?.whyUnmet(injection);
  });
  return reasons.includes(undefined) ? undefined : reasons[0];
}
