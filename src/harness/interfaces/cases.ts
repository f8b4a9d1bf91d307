/** What the cases of a run leave in its history. */
import type { PlanCase } from '../plan/plan-case.ts';

/** One line of a case. Without `column`, it concerns all columns. */
export interface CaseRow {
  readonly column?: number;
  readonly text: string;
  readonly reply?: string;
  /** What Umpire has done here, such as holding the call. */
  readonly mark?: string;
}

/** The requests of a case side by side, statement by statement. */
export interface CaseStory {
  /** What the case does, in one clause. */
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly CaseRow[];
}

/** A difference from each outcome that `atomic` allows. */
export interface AtomicFinding {
  /** A test accepts a finding by it. */
  readonly name: string;
  /** Findings that share one of these are reported together. */
  readonly causes: readonly string[];
  /** The wrong rows or responses, beside the nearest allowed outcome. */
  readonly differences: readonly string[];
}

export interface FailedCase extends CaseStory {
  /** These cases repeat the failure. */
  readonly cases: readonly PlanCase[];
  /** The checker that reports the failure. It is absent for the case that has ended the run. */
  readonly checker?: string;
  readonly atomic?: AtomicFinding;
  /** The indices of the invocations of its requests. */
  readonly entries: readonly number[];
}

export interface CaseCoverage {
  /** The cases that ran, and those that the run knew of, by their kind. */
  readonly kinds: Readonly<Record<string, { readonly ran: number; readonly known: number }>>;
  readonly steps: number;
  /** The steps that were seen once, but that no case got to. */
  readonly unreached: readonly string[];
  /** What was not tried, each with the reason. */
  readonly gaps: readonly string[];
  /** The cases whose outcome `atomic` has compared. */
  readonly compared: number;
}
