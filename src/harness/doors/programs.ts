/** The simulation of unchanged Node.js programs, and the checks of users' options that it shares with services. */

export { collectAssertions, forbidBroken } from '../define/own-assertions.ts';
export type { Assertion } from '../output/assertion-line.ts';
export { Audit } from '../world/programs/audit.ts';
export type { Aliases } from '../world/programs/guest.ts';
export { importModule } from '../world/programs/loader.ts';
export { ProgramWorld } from '../world/programs/program-world.ts';
export { replacements } from '../world/programs/resolve.ts';
export {
  checkArgument,
  checkOptionsBy,
  RULES,
  type Rule,
  whole,
} from '../world/programs/script-arguments.ts';
export { type Simulation, tryScript } from '../world/programs/simulate.ts';
export { installationOf } from '../world/stepped/installation.ts';
export { whyNoStepper } from '../world/stepped/stepper.ts';
