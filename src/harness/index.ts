/** The documented names of `umpire/harness`: systems, workloads, plans and runs. */

export type { Prng } from '../base/prng.ts';
export type { ModuleClient, TypedModule } from './define/checked-names.ts';
export type { ClientCommand, CommandClient } from './define/command-client.ts';
export { type ConformsToOptions, conformsTo } from './define/conforms-to.ts';
export { defineFault, type FaultDefinition, type Strike } from './define/define-fault.ts';
export {
  type ComposeDefinition,
  type DefinedSystem,
  defineSystem,
  type GroupRole,
  type ModuleDefinition,
  type ModuleStart,
  type Node,
  Refused,
  type Role,
  type SystemDefinition,
} from './define/define-system.ts';
export { callLibrary, defineWorkload, type WorkloadDefinition } from './define/define-workload.ts';
export { generatePlan, type PlanOptions } from './generate/generator.ts';
export type { RunResult } from './interfaces/result.ts';
export type { ScriptStep } from './interfaces/script-step.ts';
export type { System } from './interfaces/system.ts';
export type { NodeStart } from './interfaces/system-capabilities.ts';
export type { UsedService } from './interfaces/used-service.ts';
export type { Workload } from './interfaces/workload.ts';
export type { Service } from './interfaces/world.ts';
export type { Plan } from './plan/plan.ts';
export { runPlan, runSimulated } from './run/one-run.ts';
export { enterNamespaces } from './world/namespace/enter.ts';
export { NamespaceWorld } from './world/namespace/namespace-world.ts';
export { ProcessWorld } from './world/process/process-world.ts';
export {
  type ScriptRun,
  type SimulateOptions,
  type Simulation,
  type SpawnOptions,
  simulate,
} from './world/programs/simulate.ts';
export type { SimulatedProgram } from './world/programs/spawned.ts';
