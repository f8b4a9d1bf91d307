/** The members that the trial starts of earlier releases filled. Nothing sets them. */
import type { Evidence } from '../../harness/interfaces/evidence.ts';

interface WithCrashPoints {
  /** @deprecated It is never set. */
  readonly crashPoints?: Evidence['crashPoints'];
}

declare module '../../harness/interfaces/world.ts' {
  interface World extends WithCrashPoints {}
}

declare module '../../harness/recording/recording.ts' {
  interface Recording extends WithCrashPoints {}
}

declare module '../../harness/world/simulation/simulation-world.ts' {
  interface SimulationWorld extends WithCrashPoints {}
}
