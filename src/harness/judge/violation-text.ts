/**
 * Explains a violation: the broken property with its earliest evidence, the faults that met it, what clients saw, and the other
 * findings. The result of a run and its report use the same sentences.
 */

import { counted, formatCount } from '../../base/counted.ts';
import { properties } from '../../base/properties.ts';
import { type Finding, relationOf } from '../../checker/findings.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf } from '../facts/facts.ts';
import type { Case } from '../interfaces/search.ts';
import { evidenceOf, lossOf, tell } from './headline.ts';
import { operationsOf, operationText, type Run, sceneOf } from './scene.ts';
import { errorsIn } from './workload-mistakes.ts';

const LAST_STEPS = 3;

/** The headline, its data, its circumstances, and the other findings. `findings` has the cause first. */
export function violationReasons(findings: readonly Finding[], run: Run): readonly string[] {
  const [cause, ...others] = findings;
  if (cause === undefined) return [];
  const symptom = symptomOf(findings);
  const lineOf = (other: Finding): string =>
    `${relationOf(other, cause)}: ${other.check.checker}: ${evidenceOf(other)}`;
  const { headline, detail } = tell(cause);
  return [
    headline,
    ...(detail === '' ? [] : [detail]),
    ...circumstancesOf(findings, run),
    ...others.filter((other) => other !== symptom).map(lineOf),
  ];
}

function describeCase({ faults, story }: Case): string {
  const told =
    faults.length > 0
      ? `its faults: ${faults.join(' ')}`
      : `it had no fault, and these last steps: ${story.slice(-LAST_STEPS).join(' ') || 'none'}`;
  return told.replace(/\.$/, '');
}

/** Clauses about the cause, which comes first in `findings`: the faults that met it, what clients saw, and its checker. */
export function circumstancesOf(findings: readonly Finding[], run: Run): readonly string[] {
  const [cause] = findings;
  if (cause === undefined) return [];
  const { checker, promise } = cause.check;
  const time = cause.anomaly?.time ?? operationsOf(cause, run).at(-1)?.invoke.time;
  const found = `found by the checker ${checker}${promise === undefined ? '' : `, which checks that ${promise}`}${kindsText(cause)}`;
  const { program } = factsOf(run);
  if (program !== undefined)
    return [['the smallest program that fails:', ...program].join('\n'), found];
  const [searched] = factsOf(run).notes('search');
  if (searched !== undefined) return [describeCase(searched.value), found];
  const steps = factsOf(run).notes('step');
  if (steps.length === 0)
    return [
      describeFaults(cause, run, time),
      ...describeClients(cause, findings, run, time),
      found,
    ];
  const faults = steps.flatMap(({ value }, place) =>
    value.isInjected === true ? `${value.model} at step ${place + 1}` : [],
  );
  return [`the faults of the model until then: ${faults.join(', ') || 'none'}`, found];
}

/** The headline has only one kind of anomaly. */
function kindsText({ check: { kinds = {}, loss } }: Finding): string {
  const counts = Object.entries(kinds).map(([kind, count]) => {
    // One anomaly stands for all writes that a read lacks.
    const isLoss = loss !== undefined && isLossKind(kind);
    return `${formatCount(isLoss ? loss.lost : count)} × ${kind}`;
  });
  return counts.length < 2 ? '' : `; it found ${counts.join(', ')}`;
}

const isLossKind = (kind: string): boolean =>
  (properties['Acknowledged write lost'].kinds as readonly string[]).includes(kind);

const SAID_MAX = 3;

function describeFaults(cause: Finding, run: Run, time: number | undefined): string {
  const { length } = factsOf(run).timeline.faults;
  const isLoss = lossOf(cause) !== undefined;
  if (time === undefined && !isLoss && length > 0)
    return `its time is not known, so only shrinking can show which of the ${counted(length, 'fault')} it needs`;
  const { met, faults } = sceneOf(cause, run, time ?? 0);
  // Readers take the first one for the cause.
  return faults.length > 1 && !isLoss
    ? `${met}. Only shrinking can show which of them it needs`
    : met;
}

function isSeenByClients({ check: { layer = 'application', loss } }: Finding): boolean {
  return loss !== undefined || layer === 'contract' || layer === 'application';
}

/** The finding that shows the effect on clients, unless the cause shows that itself. */
function symptomOf(findings: readonly Finding[]): Finding | undefined {
  const seen = findings.filter(isSeenByClients);
  if (seen[0] === findings[0]) return undefined;
  return seen.find(({ check }) => check.loss !== undefined) ?? seen[0];
}

/** Errors of operations within this time after a finding may be its effect. */
const AFTERMATH_NS = 2e9;

function describeClients(
  cause: Finding,
  findings: readonly Finding[],
  run: Run,
  time: number | undefined,
): readonly string[] {
  const symptom = symptomOf(findings);
  if (symptom !== undefined) {
    const { property, check } = symptom;
    return [`clients saw it as “${property}” (${check.checker}): ${evidenceOf(symptom)}`];
  }
  const operations = operationsOf(cause, run);
  if (operations.length > 0) {
    const said = operations.slice(-SAID_MAX).map(operationText);
    const earlier = operations.length - said.length;
    const more = earlier === 0 ? '' : `, after ${counted(earlier, 'earlier operation')}`;
    return [`clients saw: ${said.join('; ')}${more}`];
  }
  if (!isSeenByClients(cause) && findings.every(({ check }) => check.layer !== 'progress'))
    return ['clients saw nothing wrong yet: no check of their answers failed'];
  if (time === undefined) return [];
  const ends = factsOf(run)
    .operations.flatMap(({ completion }) => completion ?? [])
    .filter((entry) => time <= entry.time && entry.time < time + AFTERMATH_NS);
  if (ends.length === 0) return [];
  const errors = errorsIn(ends.filter((entry) => !isAnswered(entry)));
  const seen = errors === '' ? 'got an answer to every request' : `saw these errors: ${errors}`;
  return [`in the next ${AFTERMATH_NS / 1e9} s clients ${seen}`];
}
