/** A check for test files: the lines that the nodes print must be steps of a model. */

import { showStep } from '../../../spec/kernel/explain.ts';
import { initialStates, type Model, type ParamsOf, type Spec } from '../../../spec/kernel/model.ts';
import { ModelFailure } from '../../../spec/kernel/seen-step.ts';
import { checkedSpec } from '../../../spec/kernel/shape.ts';
import { counted } from '../../base/counted.ts';
import { refuseUnknown } from '../../base/nearest.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import { messageOf } from '../../base/thrown.ts';
import type { Checker } from '../../checker/checker.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Goal } from '../interfaces/result.ts';
import { type ConformanceSearch, conform, type NodeStep } from '../judge/model-conformance.ts';
import type { LogFields } from '../output/json-line.ts';
import type { OutputLine } from '../output/timed-output.ts';
import { HarnessError } from '../support/harness-error.ts';
import { type LoggedSteps, type LoggingNode, quotedLine, readSteps } from './logged-steps.ts';
import { checkChoice, checkMilliseconds, requireMembers } from './required-members.ts';
import { defaultDelayMs, withLateSteps } from './step-times.ts';

/** An action of a model with its parameters. Those that are left out are searched. */
export type LoggedStep<Actions> = {
  [Name in keyof Actions]: readonly [action: Name, params?: Partial<ParamsOf<Actions[Name]>>];
}[keyof Actions];

/** The second argument of `conformsTo`. */
export interface ConformsToOptions<Scope, Actions, Line>
  extends ConformanceSearch<keyof Actions & string> {
  /** Gets each line that is a JSON object, and returns its step, several steps in their order, or undefined. */
  step(
    line: Line,
    node: LoggingNode,
  ): LoggedStep<Actions> | readonly LoggedStep<Actions>[] | undefined;
  /** Actions that need not be taken. Without a step of any other action, the test is not exercised. */
  readonly optional?: readonly (keyof Actions & string)[];
  /** The differences from the model's own scope. It must be large enough for a whole run. */
  readonly scope?: Partial<Scope> | ((cluster: { readonly nodes: number }) => Partial<Scope>);
}

/** An item of a workload's `check` that judges the output of the nodes. */
export interface OutputCheck extends Checker<Evidence> {
  /** The goals that `check` counted in this evidence. */
  goals(evidence: Evidence): readonly Goal[];
}

type Options = ConformsToOptions<object, Spec<object>['actions'], LogFields>;

interface Judged {
  readonly result: CheckResult;
  readonly goals?: readonly Goal[];
}

/**
 * Returns a check for `defineWorkload` that follows the JSON lines of the nodes through a model. A run passes if the model allows
 * all steps in an order that fits the times at which Umpire received them, and its invariants hold on the way.
 *
 * @example
 * ```ts
 * import { conformsTo } from 'umpire/harness';
 * import { actionsOn, model, range } from 'umpire/spec';
 * const action = actionsOn<{ term: number }>();
 * const terms = model({
 *   name: 'terms',
 *   about: 'A term has one leader.',
 *   scope: { terms: 3 },
 *   runs: { everyday: [{}] },
 *   define: (scope) => ({
 *     init: { term: 0 },
 *     actions: {
 *       lead: action({
 *         for: { term: range(scope.terms) },
 *         when: { 'the term is new': (s, { term }) => term > s.term },
 *         next: (_, { term }) => ({ term }),
 *       }),
 *     },
 *   }),
 * });
 * export const check = conformsTo(terms, {
 *   scope: { terms: 1000 },
 *   step: (line) => (line.event === 'elected' ? ['lead', { term: Number(line.term) }] : undefined),
 * });
 * ```
 */
export function conformsTo<Scope extends object, State extends object, Actions, Line = LogFields>(
  model: Model<Scope, State, Actions>,
  options: ConformsToOptions<NoInfer<Scope>, NoInfer<Actions>, Line>,
): OutputCheck {
  const given = [model, options ?? {}] as unknown as [Model<object>, Options];
  checkArguments(...given);
  const goals = new WeakMap<Evidence, Judged['goals']>();
  return {
    name: nameOf(model),
    promise: `the steps that the nodes log are a behaviour of the model ${model.name}`,
    property: `Differs from the model ${model.name}`,
    layer: 'protocol',
    check(evidence) {
      const judged = judgeOutput(...given, evidence);
      goals.set(evidence, judged.goals);
      return [judged.result];
    },
    goals: (evidence) => goals.get(evidence) ?? [],
  };
}

const nameOf = ({ name }: Pick<Model, 'name'>): string => `conforms-to-${name}`;

function checkArguments(model: Model<object>, options: Options): void {
  if (typeof model?.define !== 'function') {
    throw new HarnessError(
      'definition-invalid',
      'the first argument of conformsTo is not a model',
      'Pass the result of model() from umpire/spec.',
    );
  }
  checkedSpec(model as Model);
  const subject = `conformsTo(${model.name})`;
  for (const name of Object.keys(options)) {
    checkChoice(subject, 'options', name, [
      'step',
      'scope',
      'maxDelayMs',
      'eager',
      'optional',
      'budget',
    ]);
  }
  requireMembers(subject, options, ['step']);
  const { maxDelayMs, budget = 0, eager = [], optional = [] } = options;
  if (maxDelayMs !== Infinity) checkMilliseconds(subject, 'maxDelayMs', maxDelayMs, 0);
  if (!Number.isSafeInteger(budget) || budget < 0) {
    throw new HarnessError(
      'definition-invalid',
      `\`budget\` of ${subject} is ${String(budget)}, but must be a whole number from 0`,
      'Write a number of tries, such as 5_000_000.',
    );
  }
  for (const [name, list] of Object.entries({ eager, optional })) {
    if (Array.isArray(list)) continue;
    throw new HarnessError(
      'definition-invalid',
      `\`${name}\` of ${subject} is not a list`,
      "Write names of actions, such as ['vote'].",
    );
  }
}

/** Throws if the options do not fit the model. */
function specOf(
  model: Model<object>,
  { scope, eager = [], optional = [] }: Options,
  nodes: number,
): Spec<object> {
  const sizes = (typeof scope === 'function' ? scope({ nodes }) : scope) ?? {};
  const spec = checkedSpec(model as Model, sizes);
  refuseUnknown('The option `eager`', eager, Object.keys(spec.actions));
  refuseUnknown('The option `optional`', optional, Object.keys(spec.actions));
  for (const [label, holds] of Object.entries(spec.always ?? {})) {
    if (spec.refuted?.includes(label) || initialStates(spec).every((state) => holds(state)))
      continue;
    throw new Error(`an initial state breaks the invariant "${label}". Correct the model`);
  }
  return spec;
}

const TORN = ['an incomplete line', 'Print each line with one write'] as const;
const HIDDEN = [
  'a step behind other text',
  'Print each step on a line of its own, or let step() ignore such objects',
] as const;
const CUT_OFF = [
  'output that still waited at the end',
  'Print less, because a program that prints faster than Umpire reads loses its last lines',
] as const;

/** So many characters in this time fill a pipe. Each line counts 64 more. */
const FLOOD = { characters: 64_000, withinNs: 250e6 };

/** The number of the first line with which a life of a real node was ended in a flood of output. More may have waited in the node. */
function floodAtEnd(lines: readonly OutputLine[], evidence: Evidence): number | undefined {
  const { isSimulated, history } = evidence;
  if (isSimulated) return undefined;
  const kills = factsOf(evidence).timeline.faults.filter(
    (fault) => fault.effects.includes('stop') && fault.nodes.includes(lines[0]?.node ?? 0),
  );
  const ends = kills.map(({ requested, healRequested }) => [requested, healRequested] as const);
  for (const [fromNs = 0, untilNs = Infinity] of [...ends, [history.at(-1)?.time]]) {
    const count = lines.findLastIndex(({ time }) => time < untilNs) + 1;
    const lastNs = lines[count - 1]?.time ?? 0;
    const recent = lines.slice(0, count).filter(({ time }) => time > lastNs - FLOOD.withinNs);
    const characters = recent.reduce((sum, { text }) => sum + text.length + 64, 0);
    if (lastNs > fromNs - FLOOD.withinNs && characters >= FLOOD.characters) return count;
  }
  return undefined;
}

function judgeOutput(model: Model<object>, options: Options, evidence: Evidence): Judged {
  const { plan, wholeOutput } = evidence;
  const checker = nameOf(model);
  const empty = { checker, looked: 0, items: 'steps', anomalies: [] };
  if (wholeOutput === undefined) {
    const summary =
      'this run did not keep all output of its nodes. If it was stored without this check, replay it';
    return { result: { ...empty, verdict: 'not-exercised', summary } };
  }
  if (wholeOutput.omitted > 0) {
    const summary = `the nodes printed ${counted(wholeOutput.omitted, 'line')} more than a run keeps. Print less, or lower --time-limit`;
    return { result: { ...empty, verdict: 'unknown', summary } };
  }
  const { nodes } = plan.cluster;
  const nodeWord = nodeWordOf(plan);
  const outputs = Array.from({ length: nodes }, (_, index) =>
    wholeOutput.lines.filter(({ node }) => node === index + 1),
  );
  const sourceOf = ({ node, line }: Pick<NodeStep, 'node' | 'line'>): string =>
    quotedLine(outputs[node - 1] as OutputLine[], line);
  try {
    const spec = specOf(model, options, nodes);
    const logs = outputs.map((lines, index) =>
      readSteps(spec, index + 1, lines, options.step, nodeWord),
    );
    const isTimed = options.maxDelayMs !== undefined;
    const streams = logs.map(({ steps }) => (isTimed ? steps : withLateSteps(steps, evidence)));
    const { result, goals, reached } = conform({
      ...options,
      maxDelayMs: options.maxDelayMs ?? defaultDelayMs(evidence),
      checker,
      model: model.name,
      nodeWord,
      spec,
      streams,
      sourceOf,
    });
    // An incomplete line excuses a violation. The other gaps may also hide one.
    const gaps = logs.flatMap(({ steps, torn, hidden }, index) => {
      const node = index + 1;
      const flood = floodAtEnd(outputs[index] as OutputLine[], evidence);
      const cutOff =
        flood === undefined
          ? []
          : [{ line: flood, stepsBefore: steps.filter(({ line }) => line <= flood).length }];
      const found = [
        ...hidden.map((gap) => ({ ...gap, why: HIDDEN })),
        ...cutOff.map((gap) => ({ ...gap, why: CUT_OFF })),
        ...(result.verdict === 'pass' ? [] : torn.map((gap) => ({ ...gap, why: TORN }))),
      ];
      return found
        .filter(({ stepsBefore }) => stepsBefore <= (reached[index] as number))
        .map(
          ({ line, why: [what, next] }) =>
            `${what} of ${nodeWord} ${node} (${sourceOf({ node, line })}). ${next}`,
        );
    });
    const required = Object.keys(spec.actions)
      .filter((name) => options.optional?.includes(name) !== true)
      .map((name) => actionGoal(name, model.name, streams));
    return { result: withUnusedLines(result, logs, gaps[0]), goals: [...required, ...goals] };
  } catch (error) {
    let summary = messageOf(error);
    if (error instanceof ModelFailure) {
      const step = error.step as NodeStep;
      summary = `the model threw at the step ${showStep(step.action, step.params)} of ${nodeWord} ${step.node} (${sourceOf(step)}): ${messageOf(error.cause)}. Correct the model, or add a guard`;
    }
    return { result: { ...empty, verdict: 'unknown', isMistake: true, summary } };
  }
}

/** A misspelt name of an event would otherwise leave its steps unjudged, and the run would pass. */
function actionGoal(
  action: string,
  model: string,
  streams: readonly (readonly NodeStep[])[],
): Goal {
  const count = streams.flat().filter((step) => step.action === action).length;
  const detail = 'check that step() returns it, or list it in the option `optional`';
  return {
    name: `a step ${action} of the model ${model}`,
    isOwed: true,
    count,
    ...(count === 0 && { detail }),
  };
}

/** `gap` names a place that the search came to, and at which a step may be missing. */
function withUnusedLines(
  result: CheckResult,
  logs: readonly LoggedSteps[],
  gap: string | undefined,
): CheckResult {
  const sum = (count: (log: LoggedSteps) => number): number =>
    logs.reduce((all, log) => all + count(log), 0);
  const unused = Object.entries({
    'the line is not a JSON object': sum(({ texts }) => texts),
    'the line is incomplete JSON': sum(({ torn }) => torn.length),
    'step() returned no step for the line': sum(({ ignored }) => ignored),
  }).filter(([, count]) => count > 0);
  const annotated =
    unused.length === 0 ? result : { ...result, excused: Object.fromEntries(unused) };
  const { verdict, summary } = result;
  if (verdict === 'not-exercised' && gap === undefined) {
    const why =
      unused.map(([reason, count]) => `${count} × ${reason}`).join('; ') ||
      'the nodes printed nothing';
    return {
      ...annotated,
      summary: `${summary} (${why}). Print one JSON object on a line for each step`,
    };
  }
  if (verdict === 'unknown')
    return {
      ...annotated,
      summary: `${summary}. To decide it, lower \`maxDelayMs\`, set \`eager\`, or raise \`budget\``,
    };
  if (gap === undefined) return annotated;
  return {
    ...annotated,
    verdict: 'unknown',
    anomalies: [],
    summary: `${summary}. ${verdict === 'pass' ? 'But that leaves out' : 'The cause may be'} ${gap}`,
  };
}
