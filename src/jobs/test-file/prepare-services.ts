/** Lets the services of a test file do their work that is needed once for all runs, such as a migration. */
import { dirname, resolve } from 'node:path';
import { sampleVariables } from '../../harness/interfaces/sample-node.ts';
import type { PreparationPlace, UsedService } from '../../harness/interfaces/used-service.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';

/** The results of `UsedService.prepare`, by the place of each service in the file. */
export type Prepared = Readonly<Record<string, string>>;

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
        variablesWith: (access) => sampleVariables(workload.system, { [key]: access }),
      };
      prepared[name] = await service.prepare(place, known[name]);
    }
  }
  return prepared;
}
