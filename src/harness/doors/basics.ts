/** The interfaces, plans, results, faults and errors that all parts share. It also runs in a browser. */

export { HistoryRecorder } from '../history/history.ts';
export type { Ending } from '../history/outcome.ts';
export type { Evidence, TimedEvent } from '../interfaces/evidence.ts';
export {
  type FaultContext,
  type FaultKind,
  type FaultParams,
  type FaultSite,
  type FaultSteps,
  MIN_DELAY_MS,
} from '../interfaces/fault-kind.ts';
export { scenarioOf } from '../interfaces/feature.ts';
export {
  BufferedConnection,
  type HeldConnection,
  type HeldDial,
  type HeldNetwork,
} from '../interfaces/held-network.ts';
export type { NodeAddress } from '../interfaces/node-address.ts';
export { sparedNodes } from '../interfaces/node-kinds.ts';
export type { NodeProgram } from '../interfaces/node-program.ts';
export type { Operator } from '../interfaces/operator.ts';
export {
  type Done,
  type Effect,
  gapIn,
  type Injection,
  type Mode,
  type Primitives,
  type ProbeResult,
  type Steps,
} from '../interfaces/primitives.ts';
export type { Likelihood, Share, SourceLines } from '../interfaces/result.ts';
export {
  type Certainty,
  type Claim,
  ExitCode,
  type FaultRecord,
  type Goal,
  hasCounted,
  RESULT_FORMAT,
  RESULT_VERSION,
  type RunResult,
  type Verdict,
} from '../interfaces/result.ts';
export {
  fastDisks,
  type Overrides,
  plainScenario,
  type Scenario,
  type ScenarioDraw,
} from '../interfaces/scenario.ts';
export type { ScriptStep } from '../interfaces/script-step.ts';
export { type Choices, demand, type Search, type Subject } from '../interfaces/search.ts';
export {
  type HostAndPort,
  type Orphan,
  PRELOAD,
  type ReadChunk,
  type RefusalCommands,
  type Refusals,
  type ServiceChange,
  type ServiceLink,
  type ServiceProgram,
  type SteppedProgram,
} from '../interfaces/service-program.ts';
export type { AnsweringSystem, ClientCore, System, SystemGoal } from '../interfaces/system.ts';
export type {
  DamageRules,
  Drill,
  MakeNodeProgram,
  MakeServer,
  SessionJournal,
} from '../interfaces/system-capabilities.ts';
export type { SessionFormat, SystemTraits } from '../interfaces/traits.ts';
export type { UsedService } from '../interfaces/used-service.ts';
export type {
  Resume,
  RunningService,
  ServiceEnd,
  ServiceRun,
  ServiceSite,
  SimulatedService,
} from '../interfaces/used-services.ts';
export {
  type OperationContext,
  type OperationResult,
  type Workload,
  type WorkloadParams,
  withoutClients,
} from '../interfaces/workload.ts';
export {
  CLIENTS,
  type ClientObserver,
  type ClientSpec,
  type DrivenWorld,
  REMOVED_FILES,
  type ServerExit,
  type ServerFiles,
  type Service,
  type World,
  type WorldClient,
  type WorldName,
} from '../interfaces/world.ts';
export type { DurableFile, DurableFiles } from '../interfaces/world-capabilities.ts';
export { type Example, exampleOf, mentionsOf, wordsOfMessage } from '../messages/mentions.ts';
export {
  clientEndpoint,
  clientNumber,
  type Endpoint,
  type Link,
  linkKey,
  MessageRecorder,
  type MessageText,
  type MessageTrace,
  messagesUnderWay,
  TEST_ENDPOINT,
  type TracedMessage,
  type Traffic,
} from '../messages/message-trace.ts';
export { describeMessage, type Narrator, narrateAny } from '../messages/narrator.ts';
export {
  hexOf,
  NotOurs,
  type Parser,
  StreamParser,
  viewOf,
  type Want,
} from '../messages/wire-tap/stream-parser.ts';
export type { DecodeWire, WireEvent, WireRecording } from '../messages/wire-tap/wire-tap.ts';
export {
  type FaultKinds,
  familyOf,
  faultFamilies,
  faultKinds,
  faultKindsNamed,
  faultKindsOf,
  injects,
  isUsualOnlyInSimulation,
  laneOf,
  lanes,
  primitivesOf,
  usualFaults,
  whyNotInjectable,
  whyNotWithModule,
  whyNotWithNodes,
} from '../nemesis/faults.ts';
export { holdBack } from '../nemesis/hold-back.ts';
export {
  describeGaps,
  type FaultRequest,
  judgeNamedFaults,
  namedKinds,
  titleOf,
  withNamedFaults,
} from '../nemesis/named-faults.ts';
export {
  diskSetting,
  REFUSALS,
  SERVICE_FAULTS,
  type ServiceFault,
  serviceFault,
} from '../nemesis/service-faults.ts';
export { fieldsOfLine, fieldText, type LogFields } from '../output/json-line.ts';
export { lastWordOf } from '../output/last-words.ts';
export { type OutputLine, TimedOutput } from '../output/timed-output.ts';
export {
  type Behaviour,
  type ComparedStep,
  controlsDisks,
  type Driven,
} from '../plan/behaviour.ts';
export {
  type ClusterSpec,
  type FaultTarget,
  isTimed,
  type Plan,
  type PlanClient,
  type PlanFault,
  type PlanOperation,
  type RunningCluster,
} from '../plan/plan.ts';
export { planHash, toJson } from '../plan/plan-hash.ts';
export {
  type ArgumentsFor,
  fitsSeed,
  nameOfPlan,
  type ParsedSeed,
  parsePrintedSeed,
  printedSeed,
  type RunName,
} from '../plan/printed-seed.ts';
export { quorumRuleOf, voterCount } from '../plan/voters.ts';
export type { Recording, RoleSeen } from '../recording/recording.ts';
export { allEnded } from '../support/all-ended.ts';
export { HarnessError } from '../support/harness-error.ts';
export {
  checkVersion,
  damaged,
  isObject,
  parseJson,
  parseStored,
  parseStoredLines,
  type StoredFormat,
} from '../support/stored-format.ts';
