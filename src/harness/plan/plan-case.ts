/** A case is one short experiment on fresh data. A run derives its cases from the steps that it has seen, and a plan can name some. */

/** One call to a service. `nth` counts the calls with that name. It is 0 for a call that an idle application repeats. */
export interface Step {
  readonly service: string;
  /** The text of the call without its values. */
  readonly name: string;
  readonly nth: number;
}

/** How far the clocks move: by 20 minutes, past the next midnight, by three days, or into the next month. */
export const spans = ['minutes', 'midnight', 'days', 'month'] as const;
export type Span = (typeof spans)[number];

/**
 * How the second request of a pair relates to the first. By default it has the same entities and the same login, but its own value.
 *
 * - `copy`: it repeats the first request exactly.
 * - `swapped`: its two entities of one kind are exchanged.
 * - `sibling`: its last entity is another one of that kind, with the same parents.
 * - `follower`: it uses the entity that the first request creates.
 * - `stranger`: it has another login.
 */
export const variants = ['copy', 'swapped', 'sibling', 'follower', 'stranger'] as const;

export interface Send {
  readonly do: 'send';
  readonly f: string;
  readonly variant?: (typeof variants)[number];
}

export type Move =
  | Send
  | { readonly do: 'skip-time'; readonly span: Span }
  | { readonly do: 'idle' }
  | { readonly do: 'restart'; readonly node: number };

export type StepFault = 'error' | 'lost-reply' | 'kill';
export type Role = 'main' | 'other';

/** What happens to the main move of a case. */
export type Experiment =
  | { readonly kind: 'alone' }
  /** It waits before each step, while the invariants are checked. */
  | { readonly kind: 'stepwise' }
  | { readonly kind: 'fault'; readonly step: Step; readonly fault: StepFault }
  /** The service has a fault of its own for the call of the step. `other` runs while that fault lasts. */
  | {
      readonly kind: 'service-fault';
      readonly step: Step;
      readonly fault: string;
      readonly other?: Send;
    }
  | { readonly kind: 'pair'; readonly step: Step; readonly other: Send }
  /** It waits before the step while its own background work runs. */
  | { readonly kind: 'delay'; readonly step: Step }
  /** It waits before the step while hours pass. */
  | { readonly kind: 'time'; readonly step: Step }
  /** Its copies wait for each other at each step. Unless they are spread, they use the same data. */
  | { readonly kind: 'burst'; readonly copies: number; readonly isSpread: boolean }
  /** The requests run one after the other, for a comparison. `isEager`: the second does not wait for the background work of the first. */
  | {
      readonly kind: 'serial';
      readonly other: Send;
      readonly order: readonly Role[];
      readonly isEager: boolean;
    };

/** The requests that create the entities of a move are sent when it needs them. */
export type PlanCase = Experiment & {
  readonly before: readonly Move[];
  readonly main: Move;
  readonly after: readonly Move[];
};

export interface PlanCases {
  /** The time for all cases. A simulation counts its work instead, so that a seed always gives the same cases. */
  readonly limitMs: number;
  /** The names of the faults that the cases may use. */
  readonly faults: readonly string[];
  /** These run before all others. If one fails, the run ends there. */
  readonly first?: readonly PlanCase[];
}

/** The ids of the operations and faults of cases begin with it. */
export const CASE_ID = 'case-';

export const isOfCase = (id: string | undefined): boolean => id?.startsWith(CASE_ID) === true;

export const hasFault = ({ kind }: PlanCase): boolean =>
  kind === 'fault' || kind === 'service-fault';

/** The second request of a case, if it has one. */
export const otherOf = (planned: PlanCase): Send | undefined =>
  'other' in planned ? planned.other : undefined;

export const skipsTime = ({ kind, before, main }: PlanCase): boolean =>
  kind === 'time' || [...before, main].some((move) => move.do === 'skip-time');
