/** The environment variables that a node of a system would get, for use outside a run. */
import { programOf } from './nodes.ts';
import { clusterFor } from './planner.ts';
import type { System } from './system.ts';
import { NO_SERVICE } from './used-service.ts';

/** The node's own ports are 0, so a migration that starts the application takes none that is in use. */
export function sampleVariables(
  system: System,
  accesses: object = {},
): Readonly<Record<string, string>> {
  const { host } = NO_SERVICE;
  const forEach = <T>(names: object | undefined, value: T): Record<string, T> =>
    Object.fromEntries(Object.keys(names ?? {}).map((name) => [name, value]));
  const node = {
    node: 1,
    host,
    clientHost: host,
    ports: forEach(system.ports, 0),
    dial: forEach(system.ports, `${host}:0`),
    uses: { ...forEach(system.uses, NO_SERVICE), ...accesses },
  };
  const nodes = [1, 2, 3].map((id) => ({ ...node, node: id }));
  return programOf(system)?.(node, nodes, clusterFor(system, nodes.length)).environment ?? {};
}
