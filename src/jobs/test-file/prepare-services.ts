/** Lets the services of a test file do their work that is needed once for all runs, such as a migration. */
import { dirname, resolve } from 'node:path';
import { sampleVariables } from '../../harness/interfaces/sample-node.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { PreparationPlace, UsedService } from '../../harness/interfaces/used-service.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import { workerModule } from './user-modules.ts';

/** The results of `UsedService.prepare`, by the place of each service in the file. */
export type Prepared = Readonly<Record<string, string>>;

/** Yields each service that has such work once, with the name of its place. */
export function* servicesToPrepare(
  file: string,
  workloads: Iterable<Workload>,
): Generator<{ name: string; key: string; service: UsedService; system: System }> {
  const seen = new Set<UsedService>();
  for (const { name, system } of workloads) {
    for (const [key, service] of Object.entries(system.uses ?? {})) {
      if (service.prepare === undefined || seen.has(service)) continue;
      seen.add(service);
      yield { name: `${file} ${name} ${key}`, key, service, system };
    }
  }
}

/** A worker passes the results of the main thread as `known`, so that all runs of a command begin with the same data. */
export async function prepareServices(
  path: string,
  workloads: Iterable<Workload>,
  surroundings: Pick<PreparationPlace, 'isSimulated' | 'sandbox'>,
  known: Prepared = {},
): Promise<Prepared> {
  const file = resolve(path);
  const prepared: Record<string, string> = {};
  for (const { name, key, service, system } of servicesToPrepare(file, workloads)) {
    const place: PreparationPlace = {
      ...surroundings,
      folder: dirname(file),
      name,
      variablesWith: (access) => sampleVariables(system, { [key]: access }),
      ownCodeCommand: (argument) => [
        process.execPath,
        workerModule({}, 'src/jobs/test-file/own-code-main.ts'),
        file,
        `${Object.keys(prepared).length}`,
        argument,
      ],
    };
    prepared[name] = (await service.prepare?.(place, known[name])) as string;
  }
  return prepared;
}
