/** The faults of a Compose file's services that are no nodes. They are those of `uses`, under the keys of the file. */
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { gapIn } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { Abilities } from '../interfaces/world.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { SERVICE_FAULTS, type ServiceFault, serviceFault } from '../nemesis/service-faults.ts';
import {
  type ComposeFile,
  type ComposeService,
  isJob,
  replicasOf,
} from '../world/container/compose/compose-file.ts';
import { mountOf } from '../world/container/compose/host-paths.ts';

/** The volumes are on no disk of the harness, so there is no power loss. */
const FAULTS = SERVICE_FAULTS.filter((fault) => fault !== 'power-loss');

/** A service without a volume, such as a cache, does not promise to keep its data over a restart. */
const keepsData = ({ volumes = [], volumes_from = [] }: ComposeService): boolean =>
  volumes_from.length > 0 ||
  volumes.map(mountOf).some(({ type, read_only }) => type !== 'tmpfs' && read_only !== true);

function kindOf(key: string, service: ComposeService, fault: ServiceFault): FaultKind {
  const mayForget = (fault === 'kill' || fault === 'sigterm') && !keepsData(service);
  const kind = serviceFault(key, fault);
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

/** Adds what only the file says: the replicas of the nodes, and the faults. A fault of the system replaces one with the same name. */
export function withComposeFile(system: System, file: ComposeFile): System {
  const { nodes, faults: own = [] } = system;
  if (nodes.kind !== 'compose') return system;
  // A service without replicas stays in the list, so that the run can refuse it.
  const ofNodes = nodes.services.flatMap((key) =>
    Array.from({ length: replicasOf(file.services[key] ?? {}) || 1 }, () => key),
  );
  const kinds = Object.entries(file.services)
    .filter(([key, one]) => !ofNodes.includes(key) && !isJob(file, key) && replicasOf(one) > 0)
    .flatMap(([key, one]) => FAULTS.map((fault) => kindOf(key, one, fault)));
  const isFree = ({ name }: FaultKind): boolean => own.every((kind) => kind.name !== name);
  return {
    ...system,
    nodes: { ...nodes, services: ofNodes },
    faults: [...own, ...kinds.filter(isFree)],
  };
}
