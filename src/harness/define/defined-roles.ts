/** Asks the nodes of a user's system whether they serve, and which role they have. */

import type { NodeAddress } from '../interfaces/node-address.ts';
import type { GroupModes } from '../interfaces/primitives.ts';
import type { AskedRoles } from '../interfaces/roles.ts';
import { acceptsConnections } from '../world/real/probes.ts';
import { requireStarted } from './module-client.ts';
import { nodeOf } from './node-source.ts';
import type { GivenSystem, GroupRole, Role } from './system-definition.ts';

export function definedRoles(definition: GivenSystem): AskedRoles {
  const { role, isReady, bootstrap, failoverMs } = definition;
  return {
    kind: role === undefined ? 'equal' : 'reported',
    failoverMs,
    async ask(address, all) {
      const node = nodeOf(address);
      if (role === undefined) {
        await (address.call ? requireStarted(address.call) : accepts(address));
        return 'equal';
      }
      const found = await role.call(definition, node, all.map(nodeOf));
      return found === undefined ? 'not-serving' : modeOf(found);
    },
    ...(bootstrap && {
      async bootstrap(all: readonly NodeAddress[]): Promise<boolean> {
        const listens = (node: NodeAddress): Promise<boolean> =>
          Promise.any(
            node.call
              ? [requireStarted(node.call)]
              : Object.values(node.ports).map((port) => accepts(node, port)),
          ).then(
            () => true,
            () => false,
          );
        if ((await Promise.all(all.map(listens))).includes(false)) return false;
        await bootstrap.call(definition, all.map(nodeOf), { ...all[0]?.uses });
        return true;
      },
    }),
    ...(isReady === undefined
      ? {}
      : { isReady: (all) => isReady.call(definition, all.map(nodeOf)) }),
  };
}

const roles: readonly unknown[] = ['leader', 'follower', 'equal'] satisfies Role[];

function modeOf(found: Role | GroupRole | readonly GroupRole[]): Role | GroupModes {
  if (roles.includes(found)) return found as Role;
  const all = [found].flat() as readonly (Partial<GroupRole> | null)[];
  const modes = new Map(all.map((one) => [`${one?.group}`, one?.role as Role]));
  const isValid = (one: (typeof all)[number]): boolean =>
    roles.includes(one?.role) &&
    ['string', 'number'].includes(typeof one?.group) &&
    one?.group !== '';
  if (all.every(isValid) && modes.size === all.length) return Object.fromEntries(modes);
  throw new Error(
    `role() returned ${JSON.stringify(found)}, which is not one of ${roles.join(', ')}, or { role, group } once for each group`,
  );
}

function accepts(
  { host, ports, isForwarded }: NodeAddress,
  port = Object.values(ports)[0] ?? 0,
): Promise<void> {
  return acceptsConnections({ host, port }, isForwarded);
}
