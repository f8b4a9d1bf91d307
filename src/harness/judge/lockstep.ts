/** Judges how far the nodes followed the behaviour of a plan. */

import { counted } from '../../base/counted.ts';
import type { Checker } from '../../checker/checker.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Behaviour, Driven } from '../plan/behaviour.ts';

/** A sentence names so many differences. The report shows all. */
const SAID_MAX = 2;

export const lockstepChecker: Checker<Evidence> = {
  name: 'lockstep',
  promise: 'after each step of the model, the servers have its state and have sent its messages',
  layer: 'protocol',
  check: (evidence) => [checkSteps(evidence, evidence.plan.behaviour as Behaviour)],
};

function checkSteps(evidence: Evidence, { steps, title, mutant }: Behaviour): CheckResult {
  const taken = factsOf(evidence).notes('step');
  const result = { checker: 'lockstep', looked: taken.length, items: 'steps', anomalies: [] };
  const place = taken.findIndex(({ value }) => !value.isFollowed);
  const failed = taken[place];
  if (failed === undefined) {
    const isWhole = taken.length === steps.length && taken.length > 0;
    const summary =
      isWhole && mutant !== undefined
        ? `the servers refused ${title} at step ${taken.length}`
        : `the servers followed ${taken.length} of ${counted(steps.length, 'step')} of ${title}`;
    return { ...result, verdict: isWhole ? 'pass' : 'not-exercised', summary };
  }
  const { model, differences = [], doubt } = failed.value;
  const said = differences.slice(0, SAID_MAX);
  if (differences.length > SAID_MAX) said.push(`and ${differences.length - SAID_MAX} more`);
  const clauses = said.map((text, index) => (index === 0 ? `: ${text}` : `; ${text}`));
  const wording = inClauses(`at step ${place + 1}, ${model}`, ...clauses);
  const { message } = wording;
  if (doubt !== undefined)
    return { ...result, verdict: 'unknown', summary: `${message}. ${doubt}` };
  // The step is the cause of what other checkers find within it.
  const times = { time: failed.time, causeTime: taken[place - 1]?.time ?? 0 };
  const anomaly = { kind: 'step-differs', ...wording, entries: [failed.index], ...times };
  return { ...result, verdict: 'violation', summary: message, anomalies: [anomaly] };
}

/** A forbidden step is not a step of the model, so it is not counted. */
export function drivenIn(evidence: Evidence, { model, steps }: Behaviour, world: string): Driven {
  const taken = factsOf(evidence).notes('step');
  const outcomes = steps.flatMap(({ isForbidden }, place) =>
    isForbidden === true ? [] : [taken[place]?.value.isFollowed === true],
  );
  const followed = outcomes.filter(Boolean).length;
  return { model, world, behaviours: 1, steps: outcomes.length, followed };
}

/** Adds up the counts of runs, for each model and world. */
export function sumDriven(runs: readonly { readonly driven?: readonly Driven[] }[]): Driven[] {
  const sums = new Map<string, Driven>();
  for (const one of runs.flatMap(({ driven = [] }) => driven)) {
    const key = `${one.model} ${one.world}`;
    const { behaviours = 0, steps = 0, followed = 0 } = sums.get(key) ?? {};
    sums.set(key, {
      ...one,
      behaviours: behaviours + one.behaviours,
      steps: steps + one.steps,
      followed: followed + one.followed,
    });
  }
  return [...sums.values()];
}
