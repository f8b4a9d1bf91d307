/** Lets the services of a test file do their work that is needed once for all runs, such as a migration. */
import { dirname, resolve } from 'node:path';
import { programOf } from '../../harness/interfaces/nodes.ts';
import { clusterFor } from '../../harness/interfaces/planner.ts';
import type { System } from '../../harness/interfaces/system.ts';
import {
  NO_SERVICE,
  type PreparationPlace,
  type UsedService,
} from '../../harness/interfaces/used-service.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';

/** The results of `UsedService.prepare`, by the place of each service in the file. */
export type Prepared = Readonly<Record<string, string>>;

/** The node's own ports are 0, so a migration that starts the application takes none that is in use. */
function variablesOfNode(system: System, accesses: object): Readonly<Record<string, string>> {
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

/** A worker passes the results of the main thread as `known`, so that all runs of a command begin with the same data. */
export async function prepareServices(
  path: string,
  workloads: Iterable<Workload>,
  known: Prepared = {},
): Promise<Prepared> {
  const file = resolve(path);
  const prepared: Record<string, string> = {};
  const seen = new Set<UsedService>();
  for (const workload of workloads) {
    for (const [key, service] of Object.entries(workload.system.uses ?? {})) {
      if (service.prepare === undefined || seen.has(service)) continue;
      seen.add(service);
      const name = `${file} ${workload.name} ${key}`;
      const place: PreparationPlace = {
        folder: dirname(file),
        name,
        variablesWith: (access) => variablesOfNode(workload.system, { [key]: access }),
      };
      prepared[name] = await service.prepare(place, known[name]);
    }
  }
  return prepared;
}
