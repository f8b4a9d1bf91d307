/** The faults of a Compose file's services that are no nodes. They are those of `uses`, under the keys of the file. */

import type { ComposeDatabase } from '../interfaces/compose-database.ts';
import { type FaultKind, hasTag } from '../interfaces/fault-kind.ts';
import { gapIn } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { Abilities } from '../interfaces/world.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { backgroundFaults } from '../nemesis/process-faults.ts';
import { type ServiceFaultRow, serviceFault, serviceFaultRows } from '../nemesis/service-faults.ts';
import { HarnessError } from '../support/harness-error.ts';
import {
  type ComposeFile,
  type ComposeService,
  isJob,
  replicasOf,
} from '../world/container/compose/compose-file.ts';
import { keepsData } from '../world/container/compose/host-paths.ts';
import { workersIn } from './compose-workers.ts';

/** Returns undefined for a service that is no known database. */
export type FindDatabase = (service: ComposeService) => ComposeDatabase | undefined;

/** The volumes are on no disk of the harness, and the clocks of containers cannot be moved. */
const FAULTS = Object.entries<ServiceFaultRow>(serviceFaultRows).filter(
  ([fault, { occasion }]) => fault !== 'power-loss' && occasion !== 'by-name',
);

function inCompose(kind: FaultKind, key: string, isDurable: boolean): FaultKind {
  const mayForget = hasTag(kind, 'stops') && !isDurable;
  // The filter of a node carries out one fault at a time, and also shows whether the node uses the service.
  const whyNot = ({ primitives }: Abilities): string | undefined =>
    gapIn(primitives, 'break') ??
    (kind.name === `${key}-pause` ? gapIn(primitives, 'pause') : undefined);
  return {
    ...kind,
    name: isBuiltInName(key) ? `service-${kind.name}` : kind.name,
    ...(mayForget && { occasion: 'on-request' }),
    needs: [...kind.needs, { of: 'addresses' }, { of: 'world', whyNot }],
  };
}

/** Adds what only the file says: the replicas of the nodes, the workers, the databases and the faults. A fault of the system replaces one with the same name. */
export function withComposeFile(
  system: System,
  file: ComposeFile,
  findDatabase?: FindDatabase,
): System {
  const { nodes, faults: own = [] } = system;
  if (nodes.kind !== 'compose') return system;
  const taken = Object.keys(system.uses ?? {}).find((name) => Object.hasOwn(file.services, name));
  if (taken !== undefined) {
    throw new HarnessError(
      'definition-invalid',
      `\`uses\` of the system ${system.name} cannot have the name ${taken}, which is a service of its Compose file`,
      'Choose another word.',
    );
  }
  // A service without replicas stays in the list, so that the run can refuse it.
  const ofNodes = nodes.services.flatMap((key) =>
    Array.from({ length: replicasOf(file.services[key] ?? {}) || 1 }, () => key),
  );
  const others = Object.entries(file.services).filter(
    ([key, one]) => !ofNodes.includes(key) && !isJob(file, key) && replicasOf(one) > 0,
  );
  const databases = new Map<string, ComposeDatabase>();
  for (const [key, service] of others) {
    const database = findDatabase?.(service);
    if (database !== undefined) databases.set(key, database);
  }
  const candidates = others.map(([key]) => key).filter((key) => !databases.has(key));
  const background = workersIn(file, nodes.services, candidates);
  const kinds = others.flatMap(([key, service]) => {
    const worker = background.find(({ name }) => name === key);
    if (worker !== undefined) return backgroundFaults(worker);
    const database = databases.get(key);
    const ofAny = FAULTS.map(([fault, row]) => serviceFault(key, fault, row));
    return [...ofAny, ...(database?.faults(key) ?? [])].map((kind) =>
      inCompose(kind, key, keepsData(service, database)),
    );
  });
  const isFree = ({ name }: FaultKind): boolean => own.every((kind) => kind.name !== name);
  return {
    ...system,
    nodes: { ...nodes, services: ofNodes, count: ofNodes.length, databases },
    ...(background.length > 0 && { background }),
    faults: [...own, ...kinds.filter(isFree)],
  };
}
