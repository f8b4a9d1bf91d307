/** A behaviour of a model, as part of a plan. The nodes take its steps one by one, in place of operations and faults. */

export interface BehaviourStep {
  readonly action: string;
  readonly params: Readonly<Record<string, unknown>>;
  /** A remark for readers, such as the step of Paxos that this one completes. */
  readonly note?: string;
  /** Only a mutant of the model takes this step. The harness tries it, and the nodes must stay as they are. */
  readonly isForbidden?: boolean;
}

export interface Behaviour {
  /** The model that chose the steps, such as `zab`. */
  readonly model: string;
  /** It completes "the steps of …". */
  readonly title: string;
  /** Present if the steps are the counterexample of this mutant, up to its mistake. */
  readonly mutant?: string;
  readonly scope: Readonly<Record<string, number | string | boolean>>;
  /** The name of a state with data on the disks. Default: empty disks. */
  readonly start?: string;
  /** Each completion of a disk is a step too. Otherwise the disks finish their work within each step. */
  readonly holdsDisks?: boolean;
  readonly steps: readonly BehaviourStep[];
}

/** Only a simulation can fill or hold the disks. */
export function controlsDisks(behaviour: Behaviour | undefined): boolean {
  return behaviour?.holdsDisks === true || behaviour?.start !== undefined;
}

/** A step of a model, beside the servers' part in it. */
export interface ComparedStep {
  readonly model: string;
  readonly servers: string;
  /** False if the servers took another way. */
  readonly isFollowed: boolean;
  /** The harness takes this step: it is a fault or its heal. */
  readonly isInjected?: true;
  /** The message that the step delivers, or a note at one node. */
  readonly arrows?: readonly {
    readonly from: string;
    readonly to?: string;
    readonly text: string;
  }[];
  readonly note?: string | undefined;
  readonly differences?: readonly string[];
  /** Present if time may be the cause of the differences. It says why. */
  readonly doubt?: string | undefined;
}

/** How far the nodes of one world followed the behaviours of one model. */
export interface Driven {
  readonly model: string;
  readonly world: string;
  readonly behaviours: number;
  readonly steps: number;
  readonly followed: number;
}
