/** A fault of links between nodes tests nothing if the nodes do not use those links. */
import type { Task } from '../../base/task.ts';
import type { HeldInjection } from '../interfaces/primitives.ts';
import type { World } from '../interfaces/world.ts';

const SILENT = 'there was no traffic between the nodes';

export function* whyNodesAreSilent(world: World): Task<string | undefined> {
  const { links } = yield* world.probe({ probe: 'used-links' });
  return links?.length === 0 ? SILENT : undefined;
}

/** Returns a reason if the injections act on links, and none of these links has carried anything so far. */
export function* whyLinksAreSilent(
  world: World,
  injections: readonly HeldInjection[],
): Task<string | undefined> {
  const affected = injections.flatMap((one) => ('from' in one ? one : []));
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
