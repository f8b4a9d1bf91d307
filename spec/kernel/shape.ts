/** Checks the shape of a user's model, which no compiler may have seen. A misspelt member would silently check nothing. */
import { refuseUnknown } from '../../src/base/nearest.ts';
import { type Action, initialStates, type Model, type Params, type Spec } from './model.ts';
import { isRecord } from './value.ts';

const OF_SPEC: Readonly<Record<keyof Spec<object>, true>> = {
  init: true,
  actions: true,
  always: true,
  onStep: true,
  sometimes: true,
  eventually: true,
  refines: true,
  refuted: true,
  terminal: true,
  ghosts: true,
  normal: true,
  symmetry: true,
  starts: true,
  mutants: true,
};
const OF_ACTION: Readonly<Record<keyof Action<object>, true>> = {
  for: true,
  when: true,
  next: true,
  chart: true,
  weight: true,
};

export function isModel(value: unknown): value is Model {
  return isRecord(value) && typeof value.define === 'function';
}

/** The spec of the default scope with these changes. Throws a TypeError that names the first mistake. */
export function checkedSpec(model: Model, changes: object = {}): Spec<object> {
  const { name, about, scope, runs } = model;
  demand(
    typeof name === 'string' && typeof about === 'string',
    'A model needs the texts `name` and `about`.',
  );
  demand(isRecord(scope), `The model ${name} needs a \`scope\`, such as { clients: 2 } or {}.`);
  demand(
    runs?.everyday?.length > 0,
    `The model ${name} needs \`runs\`, such as { everyday: [{}] }.`,
  );
  refuseUnknown(`The model ${name}`, Object.keys(model), [
    'name',
    'about',
    'scope',
    'runs',
    'define',
  ]);
  for (const run of Object.values(runs).flat()) checkRunKeys(name, run);
  refuseUnknown(`The scope of ${name}`, Object.keys(changes), Object.keys(scope));
  const spec = model.define({ ...scope, ...changes });
  demand(isRecord(spec), `define() of ${name} must return { init, actions, … }.`);
  refuseUnknown(`The spec of ${name}`, Object.keys(spec), Object.keys(OF_SPEC));
  const starts = initialStates(spec);
  demand(
    starts.length > 0 && starts.every(isRecord),
    `\`init\` of ${name} must be a record of fields, or a list of such records.`,
  );
  demand(
    isRecord(spec.actions) && Object.keys(spec.actions).length > 0,
    `The model ${name} needs \`actions\`, by their names.`,
  );
  for (const member of ['always', 'onStep', 'sometimes'] as const)
    demandLabels(`\`${member}\` of ${name}`, spec[member]);
  for (const [label, action] of Object.entries(spec.actions)) {
    demand(typeof action?.next === 'function', `The action ${label} needs a function \`next\`.`);
    refuseUnknown(`The action ${label}`, Object.keys(action), Object.keys(OF_ACTION));
    demandLabels(`\`when\` of the action ${label}`, action.when);
  }
  return spec;
}

export function checkRunKeys(model: string, run: object): void {
  refuseUnknown(`A run of ${model}`, Object.keys(run), ['scope', 'symmetry', 'ghosts', 'walks']);
}

/** A spec for random walks whose actions throw if they change a state in place, or return no state. */
export function withCheckedActions(spec: Spec<object>): Spec<object> {
  const actions = Object.entries(spec.actions).map(([label, action]) => {
    const next = (state: object, params: Params): object => {
      const before = JSON.stringify(state);
      const after = action.next(state, params);
      demand(
        JSON.stringify(state) === before,
        `The action ${label} changes its state in place. Return a changed copy, such as { ...s, count: 1 }.`,
      );
      demand(isRecord(after), `\`next\` of the action ${label} must return the next state.`);
      return after;
    };
    return [label, { ...action, next }];
  });
  return { ...spec, actions: Object.fromEntries(actions) };
}

function demandLabels(subject: string, value: unknown = {}): void {
  demand(
    isRecord(value) && Object.values(value).every((one) => typeof one === 'function'),
    `${subject} must hold functions by their labels, such as { 'it is free': (s) => … }.`,
  );
}

function demand(holds: boolean, sentence: string): void {
  if (!holds) throw new TypeError(sentence);
}
