/** A fault of links between nodes tests nothing if the nodes do not use those links. */
import type { HeldInjection } from '../interfaces/primitives.ts';
import type { World } from '../interfaces/world.ts';

type Answer = (why: string | undefined) => void;

const SILENT = 'there was no traffic between the nodes';

/** A world that cannot see its traffic gives no reason. */
export function whyNodesAreSilent(world: World, done: Answer): void {
  if (world.usedLinks === undefined) done(undefined);
  else world.usedLinks((links) => done(links?.length === 0 ? SILENT : undefined));
}

/** Calls back with a reason if the injections act on links, and none of these has carried anything so far. */
export function whyLinksAreSilent(
  world: World,
  injections: readonly HeldInjection[],
  done: Answer,
): void {
  const struck = injections.flatMap((one) => ('from' in one ? one : []));
  if (struck.length === 0 || world.usedLinks === undefined) {
    done(undefined);
    return;
  }
  world.usedLinks((links) => {
    // A connection needs both directions, whichever end has dialled it.
    const isMet = struck.some(({ from, to }) =>
      links?.some((ends) => ends.includes(from) && ends.includes(to)),
    );
    if (links === undefined || isMet) done(undefined);
    else done(links.length === 0 ? SILENT : 'there was no traffic on its links');
  });
}
