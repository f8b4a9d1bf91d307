/** The client of a user's system: a program, the HTTP client of the harness, or what `open` returns. */

import type { ClassifyError, ClientLibrary, ClientSite } from '../interfaces/client-driver.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import { outside } from '../world/programs/guest.ts';
import { errorOf } from './client-errors.ts';
import { ClientProcess } from './command-client.ts';
import { NodeHttpClient } from './http-client.ts';
import { kindsOf } from './node-members.ts';
import { type NodeSource, nodeOf } from './node-source.ts';
import type { GivenSystem, Node } from './system-definition.ts';

export function definedClient(
  { name, isModule }: NodeSource,
  definition: GivenSystem,
): ClientLibrary {
  let hasWarned = false;
  const isRefusal = (error: unknown): boolean => {
    const answer: unknown = definition.isRefusal?.(error);
    if (answer && answer !== true && !hasWarned) {
      hasWarned = true;
      const warning = `Warning: isRefusal of the system ${name} returned a value that is not true or false, which counts as false.\n`;
      // In a simulation the warning is no output of the run, because a second run of the seed would lack it.
      outside(() => process.stderr.write(warning));
    }
    return answer === true;
  };
  const classify: ClassifyError = (error) => errorOf(error, isRefusal);
  const {
    client: command,
    close,
    open = isModule ? (node: Node): Node => node : undefined,
  } = definition;
  if (command !== undefined) {
    return {
      kind: 'command',
      async open(address, all, site) {
        const request = { node: nodeOf(address), nodes: all.map(nodeOf), uses: address.uses ?? {} };
        return await ClientProcess.open(command, request, site as ClientSite);
      },
      close: (opened) => (opened as ClientProcess).close(),
      errorOf: classify,
    };
  }
  if (open === undefined) {
    const urlOf = ({ host, ports }: NodeAddress): string =>
      `http://${host}:${Object.values(ports)[0]}`;
    return {
      kind: 'library',
      speaksHttp: true,
      async open(address, all) {
        const served = nodesTaking('clients', { name, ...kindsOf(name, definition) }, all.length);
        const nodes = all.filter(({ node }) => served.includes(node));
        return new NodeHttpClient(
          urlOf(address),
          new Map(nodes.map((one) => [urlOf(one), one.node])),
        );
      },
      errorOf: classify,
    };
  }
  return {
    kind: 'library',
    open: async (address, all) =>
      await open.call(definition, nodeOf(address), all.map(nodeOf), { ...address.uses }),
    ...(close && { close: (opened: unknown) => close.call(definition, opened) }),
    errorOf: classify,
  };
}
