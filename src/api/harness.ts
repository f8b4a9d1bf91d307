/** `umpire/harness`: systems, workloads, faults and runs. */

export type { Prng } from '../base/prng.ts';
export { drive } from '../drive/drive.ts';
export { type ItfOptions, type ItfTrace, readItf } from '../drive/itf.ts';
export {
  DriveError,
  type DriveOptions,
  type DriveResult,
  type Driver,
  type RealRun,
} from '../drive/types.ts';
export type { ModuleClient, TypedModule } from '../harness/define/checked-names.ts';
export type { ClientCommand, CommandClient } from '../harness/define/command-client.ts';
export { type ConformsToOptions, conformsTo } from '../harness/define/conforms-to.ts';
export { defineFault, type FaultDefinition, type Strike } from '../harness/define/define-fault.ts';
export { defineSystem } from '../harness/define/define-system.ts';
export {
  callLibrary,
  defineWorkload,
  type WorkloadDefinition,
} from '../harness/define/define-workload.ts';
export type { HttpClient, HttpRequest } from '../harness/define/http-client.ts';
export type { HttpResponse } from '../harness/define/http-exchange.ts';
export type {
  HttpWorkloadDefinition,
  LoginDefinition,
  RequestDefinition,
} from '../harness/define/http-requests.ts';
export type { InvariantDefinition } from '../harness/define/invariants.ts';
export type {
  DefinedSystem,
  OpaquePlan as Plan,
  OpaqueSystem as System,
  OpaqueWorkload as Workload,
} from '../harness/define/opaque.ts';
export { Refused } from '../harness/define/refused.ts';
export type {
  CommandDefinition,
  ComposeDefinition,
  GroupRole,
  ModuleDefinition,
  ModuleStart,
  Node,
  ProcessDefinition,
  ProcessesDefinition,
  Role,
  SystemDefinition,
} from '../harness/define/system-definition.ts';
export type { NodeStart } from '../harness/interfaces/nodes.ts';
export type { RunResult } from '../harness/interfaces/result.ts';
export type { ScriptStep } from '../harness/interfaces/script-step.ts';
export type { UsedService } from '../harness/interfaces/used-service.ts';
export { generatePlan, type PlanOptions, runSimulated } from '../harness/run/simulated-plans.ts';
export {
  type ScriptRun,
  type SimulateOptions,
  type Simulation,
  type SpawnOptions,
  simulate,
} from '../harness/world/programs/simulate.ts';
export type { SimulatedProgram } from '../harness/world/programs/spawned.ts';
export {
  runTestFile,
  type TestFileOptions,
  type TestFileResult,
} from '../jobs/test-file/run-test-file.ts';
