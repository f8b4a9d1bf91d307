/** The violation that the headline of a run names: when it showed, the faults that met it, and sentences about it. */

import {
  type Anomaly,
  type CheckResult,
  sentenceCase,
  violationsIn,
} from '../checker/doors/results.ts';
import { faultKinds } from '../harness/doors/basics.ts';
import {
  circumstancesOf,
  describeLikelihood,
  factsOf,
  type Scene,
  sceneOf,
  tell,
} from '../harness/doors/judging.ts';
import type { ReportInput } from './input.ts';
import type { PayloadCut } from './payload.ts';
import { anomalyTimes } from './times.ts';

export interface Failure extends Scene {
  readonly check: CheckResult;
  readonly anomaly: Anomaly;
  /** It begins with the property, also if the stored sentence does not. */
  readonly headline: string;
  readonly detail: string;
}

/** Undefined if the run has no violation, or none with an anomaly. */
export function failureOf(input: ReportInput): Failure | undefined {
  const { result, history } = input;
  const [cause] = result.verdict === 'violation' ? violationsIn(result.checks) : [];
  if (cause?.anomaly === undefined) return undefined;
  const { check, anomaly } = cause;
  const time = anomalyTimes(input)(anomaly);
  const run = { history, faults: result.faults };
  return { check, anomaly, ...tell(cause), ...sceneOf(cause, run, time) };
}

/** The last partition into two sides that was open when the violation showed. */
export function cutOf({ faults, from }: Failure, nodes: number): PayloadCut | null {
  const cut = faults.findLast(
    ({ kind, verified, held }) =>
      faultKinds.get(kind)?.isTwoSided && verified !== undefined && held.until >= from,
  );
  if (cut?.applied === undefined) return null;
  const others = Array.from({ length: nodes }, (_, index) => index + 1).filter(
    (node) => !cut.nodes.includes(node),
  );
  return { sides: [cut.nodes, others], from: cut.applied, to: cut.healed ?? null };
}

/** Sentences: the needed faults, the faults that met it, what clients saw, and the broken promise. */
export function reasonsOf({ result, history }: ReportInput): readonly string[] {
  const circumstances = circumstancesOf(violationsIn(result.checks), {
    history,
    faults: result.faults,
  });
  // The program of a search has a section of its own, which keeps its lines.
  const hasProgram = factsOf({ history }).program !== undefined;
  return [...describeLikelihood(result), ...circumstances.slice(hasProgram ? 1 : 0)].map(
    (one) => `${sentenceCase(one)}.`,
  );
}
