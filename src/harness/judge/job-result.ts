/** The findings of a job that belong to no single run. */
import type { Claim, Verdict } from '../interfaces/result.ts';
import type { ComparedStep } from '../plan/behaviour.ts';
import type { ToleranceTable } from '../tolerance/judge-tolerance.ts';

/** A run whose plan is a behaviour of a model. */
export interface ModelRun {
  readonly model: string;
  /** Present if the servers ran in lockstep. */
  readonly title?: string;
  readonly world: string;
  readonly nodes: number;
  readonly seed: string;
  readonly verdict: Verdict;
  readonly steps: readonly ComparedStep[];
}

export interface ModelContribution {
  readonly model: string;
  readonly sentence: string;
}

/** The lanes run at the same time. The time of a simulated part is the sum over its runs, of which several may run at once. */
export interface PartTime {
  readonly lane: string;
  readonly part: string;
  readonly durationMs: number;
}

export interface JobDetails {
  /** The model's table comes first. */
  readonly tolerance: readonly ToleranceTable[];
  /** How far the servers followed the behaviours of the models. A difference refutes none of the claims. */
  readonly lockstep?: Claim | undefined;
  readonly searches?: Claim | undefined;
  readonly models: readonly ModelContribution[];
  readonly modelRuns: readonly ModelRun[];
  readonly times: readonly PartTime[];
  /** Remarks that do not change the verdict, such as a run that was repeated. */
  readonly notes: readonly string[];
  /** Present for the short job. It says what the full one adds. */
  readonly fullAdds?: string;
  /** The reason why Docker could not be used. It may list every socket that was tried. */
  readonly whyNoContainers?: string | undefined;
}
