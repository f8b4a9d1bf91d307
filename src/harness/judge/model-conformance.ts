/** Judges the steps that nodes have reported by a model. `conformsTo` and the checkers of built-in systems share it. */

import { show, showStep } from '../../../spec/kernel/explain.ts';
import { type Interleaving, interleave } from '../../../spec/kernel/interleave.ts';
import type { Spec } from '../../../spec/kernel/model.ts';
import type { Refusal, SeenStep } from '../../../spec/kernel/seen-step.ts';
import { counted, formatCount } from '../../base/counted.ts';
import type { NodeWord } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import type { Goal } from '../interfaces/result.ts';

/** Its `time` is in nanoseconds on the harness's clock. */
export interface NodeStep extends SeenStep {
  readonly node: number;
  /** The place of its line among those of the node, counted from 1. */
  readonly line: number;
}

/** How `conformsTo` searches for an order of the steps. */
export interface ConformanceSearch<ActionName extends string = string> {
  /**
   * The harness receives a line at most so many milliseconds after its step. Lines that are further apart then keep their order.
   * Default: 0 in simulation, and on real nodes the time that Umpire may need to read a line. With `Infinity`, times rule out no order.
   */
  readonly maxDelayMs?: number;
  /**
   * Actions that never keep another node from a step, and lead to the same state before it as after it. They are taken as soon as
   * the model allows them, and no other order is tried.
   */
  readonly eager?: readonly ActionName[];
  /** After so many further tries than one pass needs, the verdict is `unknown`. Default: 1,000,000. */
  readonly budget?: number;
}

interface Conformance extends ConformanceSearch {
  readonly checker: string;
  readonly model: string;
  readonly nodeWord: NodeWord;
  readonly spec: Spec<object>;
  /** The steps of each node. */
  readonly streams: readonly (readonly NodeStep[])[];
  /** Names the line of a step, such as `line 7 of its output`. */
  sourceOf(step: NodeStep): string;
}

export interface Conformed {
  readonly result: CheckResult;
  readonly goals: readonly Goal[];
  /** For each node, the most steps that any order took. */
  readonly reached: readonly number[];
}

const DEFAULT_BUDGET = 1_000_000;
/** So many of the values that a refusal has read are shown. */
const READS_MAX = 8;
const VALUE_LENGTH = 200;

/** Throws ModelFailure if a function of the model throws. */
export function conform(given: Conformance): Conformed {
  const { checker, model, spec, streams } = given;
  const { maxDelayMs = Infinity, eager = [], budget = DEFAULT_BUDGET } = given;
  const found = interleave(spec, streams, { maxDelay: maxDelayMs * 1e6, eager, budget });
  const counts = new Map(Object.keys(spec.actions).map((name) => [name, 0]));
  for (const steps of streams) {
    for (const { action } of steps) counts.set(action, (counts.get(action) ?? 0) + 1);
  }
  const findings = Object.fromEntries([...counts].map(([name, count]) => [`steps ${name}`, count]));
  const unused = [...counts.keys()].filter((name) => counts.get(name) === 0);
  return {
    result: {
      checker,
      looked: found.taken,
      items: 'steps',
      findings,
      ...verdictOf(given, found, unused),
    },
    goals: Object.entries(found.witnessed).map(([name, count]) => ({
      name: `${model}: ${name}`,
      isOwed: false,
      count,
    })),
    reached: found.reached,
  };
}

function verdictOf(
  { model, nodeWord, streams, sourceOf, maxDelayMs = Infinity }: Conformance,
  { outcome, taken, refused, reads }: Interleaving<object, NodeStep>,
  unused: readonly string[],
): Pick<CheckResult, 'verdict' | 'summary' | 'anomalies'> {
  const total = streams.reduce((sum, { length }) => sum + length, 0);
  if (total === 0) {
    return {
      verdict: 'not-exercised',
      summary: `no node reported a step of the model ${model}`,
      anomalies: [],
    };
  }
  if (outcome === 'followed') {
    const rest = unused.length === 0 ? '' : `; never taken: ${unused.join(', ')}`;
    return {
      verdict: 'pass',
      summary: `The model ${model} allows the ${counted(total, 'step')} of the nodes${rest}`,
      anomalies: [],
    };
  }
  const [first, ...others] = refused.map(({ step, ...refusal }) => {
    const taking = showStep(step.action, step.params);
    const nearest = showStep(step.action, refusal.params);
    const choice = nearest === taking ? '' : ` for the nearest choice, ${nearest}`;
    return [
      `${nodeWord} ${step.node} took the step ${taking}`,
      `, but ${reasonOf(refusal)}${choice}`,
      ` (${sourceOf(step)})`,
    ];
  });
  const progress = `The best order has ${formatCount(taken)} of ${counted(total, 'step')}`;
  const step = refused[0]?.step;
  if (outcome === 'budget-used' || step === undefined || first === undefined) {
    const then = first === undefined ? '' : `. Then ${first.join('')}`;
    return {
      verdict: 'unknown',
      summary: `the search used up its budget. ${progress}${then}`,
      anomalies: [],
    };
  }
  const values = reads.slice(0, READS_MAX).map(({ name, value, changedBy: by }) => {
    const since =
      by === undefined
        ? 'as at the start'
        : by === step
          ? 'after this step'
          : `since the step ${showStep(by.action, by.params)} of ${nodeWord} ${by.node} (${sourceOf(by)})`;
    return `${name} is ${shortened(show(value), VALUE_LENGTH)}, ${since}`;
  });
  const story = [
    `The model ${model} allows the steps of the nodes in no order. ${progress}.`,
    ...values.slice(1).map((value) => `It read that ${value}`),
    ...(reads.length > READS_MAX
      ? [`It also read ${counted(reads.length - READS_MAX, 'older value')}.`]
      : []),
    ...others.map((other) => `The next step of another node does not help: ${other.join('')}`),
    ...(maxDelayMs === Infinity || streams.length === 1
      ? []
      : [
          `Lines that are more than ${maxDelayMs} ms apart keep their order. If a node prints a step after others can see its effect, raise \`maxDelayMs\`.`,
        ]),
  ];
  const { node, time } = step;
  const wording = inClauses(...first, values[0] === undefined ? '' : `. It read that ${values[0]}`);
  const anomaly = {
    kind: 'step-not-allowed',
    ...wording,
    entries: [],
    nodes: [node],
    time,
    story,
  };
  return { verdict: 'violation', summary: wording.message, anomalies: [anomaly] };
}

function reasonOf({ kind, label, values }: Refusal): string {
  switch (kind) {
    case 'parameter':
      return `the state of the model offers no such value of "${label}", only ${shortened(show(values), 120)}`;
    case 'guard':
      return `the guard "${label}" is false`;
    case 'invariant':
      return `it breaks the invariant "${label}"`;
    case 'impossible':
      return `the model calls it impossible that "${label}"`;
  }
}
