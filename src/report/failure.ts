/** The violation that the headline of a run names: when it showed, the faults that met it, and sentences about it. */

import { counted } from '../base/counted.ts';
import { type NodeWord, nodeWordOf } from '../base/node-word.ts';
import { violationsIn } from '../checker/findings.ts';
import { sentenceCase } from '../checker/report.ts';
import type { Anomaly, CheckResult } from '../checker/verdict.ts';
import { factsOf } from '../harness/facts/facts.ts';
import { hasTag } from '../harness/interfaces/fault-kind.ts';
import type { RunResult } from '../harness/interfaces/result.ts';
import { circumstancesOf, type Headline, headlineOf } from '../harness/judge/finding-text.ts';
import { type Scene, sceneOf } from '../harness/judge/scene.ts';
import { faultKinds } from '../harness/nemesis/faults.ts';
import { describeLikelihood } from '../harness/shrink/likelihood.ts';
import type { ReportInput } from './input.ts';
import type { PayloadCut } from './payload.ts';
import { anomalyTimes } from './times.ts';

export interface Failure extends Scene, Headline {
  readonly check: CheckResult;
  readonly anomaly: Anomaly;
}

/** Undefined if the run has no violation, or none with an anomaly. */
export function failureOf(input: ReportInput): Failure | undefined {
  const { result, history } = input;
  const [cause] = result.verdict === 'violation' ? violationsIn(result.checks) : [];
  if (cause?.anomaly === undefined) return undefined;
  const { check, anomaly } = cause;
  const time = anomalyTimes(input)(anomaly);
  const run = { history, faults: result.faults };
  return {
    check,
    anomaly,
    ...headlineOf(cause, nodeWordOf(input.plan)),
    ...sceneOf(cause, run, time),
  };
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

export const SHRUNK_REPORT = 'shrunk/report.html';

/** Continues a sentence that begins with a link to the shrunk run. */
export function describeShrunkRun(shrunk: RunResult, word: NodeWord): string {
  if (shrunk.faults.length === 0) return 'shows the same violation without any fault.';
  const [needs] = describeLikelihood(shrunk, word);
  const size = `shows the same violation with ${counted(shrunk.faults.length, 'fault')}`;
  return needs === undefined ? `${size}.` : `${size}. In that run, ${needs}.`;
}

/** Sentences: the needed faults, the faults that met it, what clients saw, and the broken promise. */
export function reasonsOf({ plan, result, history }: ReportInput): readonly string[] {
  const word = nodeWordOf(plan);
  const run = { history, faults: result.faults };
  const circumstances = circumstancesOf(violationsIn(result.checks), run, word);
  // The program of a search has a section of its own, which keeps its lines.
  const hasProgram = factsOf({ history }).program !== undefined;
  return [...describeLikelihood(result, word), ...circumstances.slice(hasProgram ? 1 : 0)].map(
    (one) => `${sentenceCase(one)}.`,
  );
}
