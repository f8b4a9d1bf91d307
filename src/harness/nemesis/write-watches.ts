/** Lets several parts of a run observe the writes of a node to a service. A link itself takes only one watch. */

import type { WriteWatch } from '../interfaces/breaks.ts';
import type { ServiceTarget } from '../interfaces/service-program.ts';
import type { World } from '../interfaces/world.ts';

const watchesByWorld = new WeakMap<World, Map<string, WriteWatch[]>>();

export function watchWrites(world: World, name: string, node: number, watch: WriteWatch): void {
  const byLink = watchesByWorld.get(world) ?? new Map<string, WriteWatch[]>();
  const watches = [...(byLink.get(`${name} ${node}`) ?? []), watch];
  watchesByWorld.set(world, byLink.set(`${name} ${node}`, watches));
  const service = world.services?.get(name) as Partial<ServiceTarget> | undefined;
  service?.linkOf?.(node).watchWrites?.((write) => watches.map((one) => one(write)).includes(true));
}
