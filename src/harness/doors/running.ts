/** One whole run, and the worlds of real nodes. They need Node.js. */

export { defineSystem } from '../define/define-system.ts';
export {
  lostRun,
  type RunOutcome,
  runPlan,
  runSimulated,
  type SimulatedSettings,
  traceHashOf,
} from '../run/one-run.ts';
export { selectMessages, withMessageTrace } from '../run/trace-violation.ts';
export { inspector, isInspected, passOnInspection } from '../support/inspector.ts';
export { inheritedVariables, NAMED_VARIABLES } from '../support/node-variables.ts';
export { MOUNT } from '../world/container/agent-protocol.ts';
export {
  type ContainerHost,
  ContainerWorld,
  type ContainerWorldOptions,
} from '../world/container/container-world.ts';
export { whyNoFuse, whyNoMount } from '../world/fuse/mount.ts';
export { diskProgram } from '../world/fuse/mounted-disk.ts';
export { enterWorld, isInNamespaces, whyNoNamespaces } from '../world/namespace/enter.ts';
export { interceptorProgram } from '../world/namespace/interceptor-process.ts';
export { namespaceLinks, whyNoTool } from '../world/namespace/link-tools.ts';
export { NamespaceWorld } from '../world/namespace/namespace-world.ts';
export { ProcessWorld, processSupport } from '../world/process/process-world.ts';
export { faketimeLibrary } from '../world/real/clock-fault.ts';
export { LagMeter } from '../world/real/lag-meter.ts';
export { type Follower, LinkProxy } from '../world/real/link-proxy.ts';
export { askSocket, askText, roundTripMs } from '../world/real/probes.ts';
export { bringTo, processState, processTree, type RunState } from '../world/real/process-state.ts';
export { diskSupport } from '../world/real/real-disks.ts';
export type { RealHost } from '../world/real/real-server.ts';
export type { RealWorld, RealWorldOptions } from '../world/real/real-world.ts';
export { ServerLog } from '../world/real/server-log.ts';
export { Watchdog } from '../world/real/watchdog.ts';
export { RunningWorld } from '../world/running/running-world.ts';
export { endsWithin, STEP_LIMIT_MS } from '../world/shared/watchdog.ts';
