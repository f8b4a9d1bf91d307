/** The faults of a Compose file's services that are no nodes. They are those of `uses`, under the keys of the file. */
import type { FaultKind } from '../interfaces/fault-kind.ts';
import type { System } from '../interfaces/system.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { SERVICE_FAULTS, type ServiceFault, serviceFault } from '../nemesis/service-faults.ts';
import { type ComposeFile, isJob, replicasOf } from '../world/container/compose/compose-file.ts';
import { gapOf } from '../world/shared/released-world.ts';

/** The volumes are on no disk of the harness, so there is no power loss. */
const FAULTS = SERVICE_FAULTS.filter((fault) => fault !== 'power-loss');

function kindOf(key: string, fault: ServiceFault): FaultKind {
  return {
    ...serviceFault(key, fault),
    ...(isBuiltInName(key) && { name: `service-${key}-${fault}` }),
    // The filter of a node carries out one fault at a time, and also shows whether the node uses the service.
    uses: 'addresses',
    whyNot: (world) =>
      gapOf(world, 'break') ?? (fault === 'pause' ? gapOf(world, 'pause') : undefined),
  };
}

/** A fault of the system replaces one with the same name. */
export function withComposeFaults(system: System, file: ComposeFile): System {
  const { compose, faults: own = [] } = system;
  const kinds = Object.entries(file.services)
    .filter(
      ([key, one]) => !compose?.nodes.includes(key) && !isJob(file, key) && replicasOf(one) > 0,
    )
    .flatMap(([key]) => FAULTS.map((fault) => kindOf(key, fault)));
  const isFree = ({ name }: FaultKind): boolean => own.every((kind) => kind.name !== name);
  return { ...system, faults: [...own, ...kinds.filter(isFree)] };
}
