/** What the harness and the process of a disk agree on. */

import type { DamageKind, DiskFailure } from '../../interfaces/world.ts';
import type { Harm } from '../disk/drive.ts';

/** A file in the root that no listing shows. Probes write to it through the kernel, as the node would. */
export const PROBE_NAME = '.umpire-probe';

/** Counts the calls of the node since the mount, without those of probes. */
export interface DiskUse {
  writes: number;
  refusals: number;
  slowFlushes: number;
}

export interface DiskCommands {
  installed(): void;
  /** Until `losePower`, slow flushes fail at once. A killed process would wait for them. */
  dropFlushes(): void;
  losePower(seed: number): Harm;
  slow(delayMs: number): void;
  fail(failure: DiskFailure | undefined): void;
  damage(kind: DamageKind, seed: number, pathPart: string): Harm | undefined;
  repair(): boolean;
  use(): DiskUse;
  /** Writes the files back to the directory that they were loaded from. */
  save(): void;
}

export interface Command {
  readonly name: keyof DiskCommands;
  readonly args: readonly unknown[];
}
