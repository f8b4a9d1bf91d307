/** The outcome of a start that the simulation has tried beside a run. */
import type { TracedEvent } from '../../base/server-core.ts';

/** One change to the files of a simulated node, and how the node would start after a loss of power directly after it. */
export interface CrashPoint {
  readonly node: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  /** Such as `removing /data/log.1`. */
  readonly change: string;
  /** Present if the node ended instead of starting. */
  readonly exit?: string;
  /** The lines that it logged at `warn` or above. */
  readonly warnings: readonly string[];
  /** Its state at the last event that it reported. */
  readonly state?: TracedEvent['post'];
}
