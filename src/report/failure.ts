/** The violation that the headline of a run names: when it showed, the faults that met it, and sentences about it. */

import { violationsIn } from '../checker/findings.ts';
import { sentenceCase } from '../checker/report.ts';
import type { Anomaly, CheckResult } from '../checker/verdict.ts';
import { factsOf } from '../harness/facts/facts.ts';
import { hasTag } from '../harness/interfaces/fault-kind.ts';
import { tell } from '../harness/judge/headline.ts';
import { type Scene, sceneOf } from '../harness/judge/scene.ts';
import { circumstancesOf } from '../harness/judge/violation-text.ts';
import { faultKinds } from '../harness/nemesis/faults.ts';
import { describeLikelihood } from '../harness/shrink/likelihood.ts';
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
      hasTag(faultKinds.get(kind), 'two-sided') && verified !== undefined && held.until >= from,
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
