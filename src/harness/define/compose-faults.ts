/** The faults of a Compose file's services that are no nodes. They are those of `uses`, under the keys of the file. */
import type { ComposeDatabase } from '../interfaces/compose-database.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { gapIn } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { Abilities } from '../interfaces/world.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { faultsWith, type ServiceFault, serviceFault } from '../nemesis/service-faults.ts';
import {
  type ComposeFile,
  type ComposeService,
  isJob,
  replicasOf,
} from '../world/container/compose/compose-file.ts';
import { keepsData } from '../world/container/compose/host-paths.ts';

/** Returns undefined for a service that is no known database. */
export type FindDatabase = (service: ComposeService) => ComposeDatabase | undefined;

function kindOf(
  key: string,
  service: ComposeService,
  fault: ServiceFault,
  database: ComposeDatabase | undefined,
): FaultKind {
  const mayForget = (fault === 'kill' || fault === 'sigterm') && !keepsData(service, database);
  const kind = serviceFault(key, fault, database?.refusals);
  const { tags = [] } = kind;
  // The filter of a node carries out one fault at a time, and also shows whether the node uses the service.
  const whyNot = ({ primitives }: Abilities): string | undefined =>
    gapIn(primitives, 'break') ?? (fault === 'pause' ? gapIn(primitives, 'pause') : undefined);
  return {
    ...kind,
    name: isBuiltInName(key) ? `service-${kind.name}` : kind.name,
    tags: mayForget ? [...tags, 'on-request'] : tags,
    needs: [...kind.needs, { of: 'addresses' }, { of: 'world', whyNot }],
  };
}

/** Adds what only the file says: the replicas of the nodes, the databases and the faults. A fault of the system replaces one with the same name. */
export function withComposeFile(
  system: System,
  file: ComposeFile,
  findDatabase?: FindDatabase,
): System {
  const { nodes, faults: own = [] } = system;
  if (nodes.kind !== 'compose') return system;
  // A service without replicas stays in the list, so that the run can refuse it.
  const ofNodes = nodes.services.flatMap((key) =>
    Array.from({ length: replicasOf(file.services[key] ?? {}) || 1 }, () => key),
  );
  const others = Object.entries(file.services).filter(
    ([key, one]) => !ofNodes.includes(key) && !isJob(file, key) && replicasOf(one) > 0,
  );
  const databases = new Map<string, ComposeDatabase>();
  const kinds: FaultKind[] = [];
  for (const [key, service] of others) {
    const database = findDatabase?.(service);
    if (database !== undefined) databases.set(key, database);
    const faults = faultsWith({ refusals: database?.refusals, standbyFor: database && 'failover' });
    // The volumes are on no disk of the harness, so there is no power loss.
    for (const fault of faults.filter((one) => one !== 'power-loss'))
      kinds.push(kindOf(key, service, fault, database));
  }
  const isFree = ({ name }: FaultKind): boolean => own.every((kind) => kind.name !== name);
  return {
    ...system,
    nodes: { ...nodes, services: ofNodes, databases },
    faults: [...own, ...kinds.filter(isFree)],
  };
}
