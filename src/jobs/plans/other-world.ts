/** Finds out what the worlds of this host can inject, without starting a node. Errors and hints advise a world by that. */

import { messageOf } from '../../base/thrown.ts';
import { type FaultKind, hasCondition } from '../../harness/interfaces/fault-kind.ts';
import { programOf } from '../../harness/interfaces/nodes.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { Abilities, World, WorldName } from '../../harness/interfaces/world.ts';
import {
  faultKindsOf,
  primitivesOf,
  whyNotInjectable,
  whyNotWithModule,
} from '../../harness/nemesis/faults.ts';
import { controlsDisks } from '../../harness/plan/behaviour.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { promised } from '../../harness/support/promised.ts';
import { whyNoFuse } from '../../harness/world/fuse/mount.ts';
import { isInNamespaces, whyNoNamespaces } from '../../harness/world/namespace/enter.ts';
import { namespaceLinks } from '../../harness/world/namespace/link-tools.ts';
import { processSupport } from '../../harness/world/process/process-world.ts';
import { diskSupport } from '../../harness/world/real/real-disks.ts';
import { SimulationWorld } from '../../harness/world/simulation/simulation-world.ts';
import type { RunContext } from '../engine/run-context.ts';

/** The best world of this host for nodes that run as processes. */
export function worldOfProcesses(): 'namespace' | 'process' {
  return isInNamespaces() || whyNoNamespaces() === undefined ? 'namespace' : 'process';
}

/** Rejects with a HarnessError if the plan cannot run in that world at all. */
export async function abilitiesOf(
  name: WorldName,
  plan: Plan,
  system: System,
  { testbed, progress }: RunContext,
): Promise<Abilities> {
  if (name === 'simulation')
    return (await testbed.programWorld?.(plan)) ?? simulationOf(plan, system);
  const world = await testbed.makeWorld(name, plan, (text) => progress.line(text));
  const { error } = await promised(world.stop());
  if (error !== undefined) throw new Error(error);
  return world;
}

function simulationOf(plan: Plan, system: System): World {
  return system.nodes.simulate?.(plan) ?? new SimulationWorld({ plan, system });
}

/**
 * Returns a world that can inject one kind of each group, or undefined if none is known. Containers are not tried, because that
 * takes seconds.
 */
export async function worldWithFaults(
  plan: Plan,
  system: System,
  groups: readonly (readonly FaultKind[])[],
  context: RunContext,
): Promise<WorldName | undefined> {
  if (plan.running !== undefined) return undefined;
  const tryWorld = (name: WorldName): Promise<Abilities | undefined> =>
    abilitiesOf(name, plan, system, context).catch((error: unknown) => {
      context.progress.detail?.(`the ${name} world is not an alternative: ${messageOf(error)}`);
      return undefined;
    });
  const processes = await tryWorld('process');
  const hasNamespaces = programOf(system) !== undefined && worldOfProcesses() === 'namespace';
  const worlds = [
    processes && hasNamespaces ? inNamespaces(processes) : undefined,
    processes,
    plan.system === undefined ? await tryWorld('simulation') : undefined,
  ];
  const hasAll = (world: Abilities): boolean =>
    groups.every((kinds) =>
      kinds.some(
        (kind) =>
          (whyNotWithModule(kind, system) ?? whyNotInjectable(kind, world, plan.cluster.nodes)) ===
          undefined,
      ),
    );
  return worlds.find((world) => world !== undefined && hasAll(world))?.name;
}

/** A namespace world cannot be made outside of namespaces. It differs from the process world only in its links and its right to mount. */
function inNamespaces({ primitives }: Abilities): Abilities {
  return {
    name: 'namespace',
    primitives: { ...primitives, ...namespaceLinks(), ...diskSupport(whyNoFuse()?.why) },
    machines: { kind: 'real' },
  };
}

function kindsIn({ faults }: Plan, system: System): readonly FaultKind[] {
  const kinds = faultKindsOf(system);
  return faults.flatMap(({ kind }) => kinds.get(kind) ?? []);
}

/** True if the simulation of this system's cores has all faults of the plan. */
export function canBeSimulated(plan: Plan, system: System): boolean {
  const world = simulationOf(plan, system);
  const { nodes } = plan.cluster;
  return kindsIn(plan, system).every((kind) => whyNotInjectable(kind, world, nodes) === undefined);
}

/** True if the process world has all faults of the plan, on a host with every tool. */
export function mayRunAsProcesses(plan: Plan, system: System): boolean {
  if (controlsDisks(plan.behaviour) || plan.search !== undefined) return false;
  const support = processSupport(system);
  return kindsIn(plan, system).every(
    (kind) =>
      !hasCondition(kind, 'operator') &&
      primitivesOf(kind).every((name) => typeof support[name] === 'object'),
  );
}
