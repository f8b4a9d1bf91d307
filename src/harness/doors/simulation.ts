/** Drawing plans, and carrying them out in simulation. It also runs in a browser. */

export { ProgramClient } from '../define/program-client.ts';
export { generatePlan, type PlanOptions } from '../generate/generator.ts';
export { PHASES_MS } from '../generate/phases.ts';
export { cutBetween } from '../generate/script.ts';
export { ClientRunner, CRASHED, type RunContext } from '../run/client-runner.ts';
export { STEP_POLL_MS } from '../run/follow-steps.ts';
export type { RunStatus } from '../run/interpreter.ts';
export { checkRunnable, planMistake } from '../run/plan-mistakes.ts';
export {
  chooseFates,
  damageFile,
  endsAndMiddle,
  everyByte,
  FILE_DAMAGES,
  type FileDamage,
  type Loss,
  middle,
  type Offsets,
  usedBytesOf,
} from '../search/disk-outcomes.ts';
export { awaitServing } from '../world/shared/ensemble.ts';
export { ListingWorld } from '../world/shared/listing-world.ts';
export { requireWorld, whyNotOnPlatform } from '../world/shared/platform.ts';
export { type Abilities, gapOf } from '../world/shared/released-world.ts';
export { SimulatedDisk } from '../world/simulation/disk.ts';
export { EventQueue, type Scheduled } from '../world/simulation/event-queue.ts';
export { SimulationWorld } from '../world/simulation/simulation-world.ts';
export { TraceHash } from '../world/simulation/trace-hash.ts';
