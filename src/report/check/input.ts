/** The data of the page about one verdict. Every operation has its text. */

import type { ProcessName } from '../../checker/history/processes.ts';

export interface CheckPageInput {
  /** Name of the history's file. */
  readonly title: string;
  readonly model: string;
  readonly verdict: 'linearizable' | 'non-linearizable' | 'unknown';
  readonly operations: number;
  readonly cpuMs: number;
  readonly parts: readonly PagePart[];
}

export interface PageOperation {
  /** Row in the history; identifies the operation. */
  readonly row: number;
  readonly process: ProcessName;
  readonly text: string;
  /** Such as `lines 3 and 8`. Empty if the history has no line numbers. */
  readonly lines: string;
  /** Ranks of the events. `end` is null if the history has no answer. */
  readonly start: number;
  readonly end: number | null;
}

/** One operation of a linearization, and what it leaves behind. */
export interface PageStep {
  readonly operation: PageOperation;
  readonly state: string;
}

/** A legal beginning, and why it can't go on. */
export interface PageWayOut {
  readonly order: readonly {
    readonly text: string;
    readonly isOfCore: boolean;
    readonly isUnanswered: boolean;
  }[];
  readonly next: string;
  readonly reason: string;
}

interface PartCommon {
  /** Empty if the history is one part. */
  readonly key: string;
  /** How the part was decided. It completes "found by …". */
  readonly method: string;
  readonly operations: number;
  readonly crashed: number;
}

export type PagePart = PartCommon &
  (
    | {
        readonly verdict: 'linearizable';
        /** Beginning of the order, as far as it is drawn. */
        readonly order: readonly PageStep[];
        readonly orderLength: number;
        /** Operations invoked during the drawn part that may not have happened and are not needed. */
        readonly leftOut: readonly PageOperation[];
      }
    | {
        readonly verdict: 'non-linearizable';
        readonly reasons: readonly string[];
        readonly core: readonly PageOperation[];
        /** Operations outside the core that the reason or a way out names. */
        readonly named: readonly PageOperation[];
        /** The operations that ran beside the core, for orientation. */
        readonly around: readonly PageOperation[];
        readonly waysOut: readonly PageWayOut[];
        /** Row of the operation whose answer no order explains. */
        readonly blocked: number;
        /** The heading above the core. */
        readonly title: string;
        /** Sentences on how the violation was found and cross-checked. */
        readonly proof: readonly string[];
      }
    | {
        readonly verdict: 'unknown';
        readonly cause: string;
        readonly progress: string;
        readonly passed: number;
        readonly total: number;
      }
  );
