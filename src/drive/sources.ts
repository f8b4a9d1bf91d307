/** The behaviours that `drive` carries out: random walks of a model, or ITF traces. */
import { renderTrace } from '../../spec/kernel/explain.ts';
import type { Spec } from '../../spec/kernel/model.ts';
import { checkedSpec, isModel, withCheckedActions } from '../../spec/kernel/shape.ts';
import { simulate } from '../../spec/kernel/simulate.ts';
import type { Trace } from '../../spec/kernel/trace.ts';
import { refuseUnknown } from '../base/nearest.ts';
import type { ItfTrace } from './itf.ts';
import { type Behaviour, DriveError, type DriveOptions } from './types.ts';

export interface Source {
  /** Traces have none. */
  readonly spec?: Spec<object>;
  /** The actions for which the driver needs a function. */
  readonly actions: readonly string[];
  readonly count: number;
  behaviour(index: number, seed: string): Behaviour | ItfTrace;
}

const ONLY_FOR_MODELS = ['runs', 'maxSteps', 'scope', 'from', 'shrinkRuns'] as const;

export function sourceOf(given: unknown, options: DriveOptions): Source {
  if (isModel(given)) {
    const spec = withCheckedActions(checkedSpec(given, options.scope));
    if (options.from !== undefined)
      refuseUnknown('The option `from`', [options.from], Object.keys(spec.starts ?? {}));
    return {
      spec,
      actions: Object.keys(spec.actions),
      count: options.runs ?? 20,
      behaviour: (_, seed) => walk(spec, seed, options),
    };
  }
  if (!Array.isArray(given) || !given.every((trace) => Array.isArray(trace?.steps))) {
    throw new TypeError(
      'The first argument of drive() must be a result of model() or of readItf().',
    );
  }
  const refused = ONLY_FOR_MODELS.find((name) => options[name] !== undefined);
  if (refused !== undefined) {
    throw new TypeError(
      `The option \`${refused}\` needs a model, because each trace runs once as it is. Leave the option out.`,
    );
  }
  const traces = given as readonly ItfTrace[];
  return {
    actions: [...new Set(traces.flatMap(({ steps }) => steps.map(({ action }) => action)))],
    count: traces.length,
    behaviour: (index) => traces[index] as ItfTrace,
  };
}

function walk(spec: Spec<object>, seed: string, { maxSteps = 30, from }: DriveOptions): Behaviour {
  const walked: Trace[] = [];
  const isRequired = (property: string): boolean => spec.refuted?.includes(property) !== true;
  const { violations } = simulate(
    spec,
    { walks: 1, steps: maxSteps, seed, ...(from === undefined ? {} : { from }) },
    {
      onWalk: (trace) => walked.push(trace),
      isEnough: (violated) => [...violated.keys()].some(isRequired),
    },
  );
  const violation = violations.find(({ property }) => isRequired(property));
  if (violation !== undefined) {
    const { property, detail, trace } = violation;
    const lines = [
      `The model itself violates "${property}"${detail === undefined ? '' : ` (${detail})`}. Fix the model first.`,
      renderTrace(spec, trace),
      `Repeat it with { seed: '${seed}' }.`,
    ];
    throw new DriveError(lines.join('\n'), { code: 'model-violated', seed, steps: trace.steps });
  }
  const { start, steps } = walked[0] as Trace;
  return {
    start,
    steps: steps.map(({ action, params, state }, at) => ({
      before: steps[at - 1]?.state ?? start,
      action,
      params,
      after: state,
    })),
  };
}
