/** Checks that a driver has a function for each action, and that the behaviours have used them all. */

import { isRecord, record } from '../../spec/kernel/value.ts';
import { counted } from '../base/counted.ts';
import { refuseUnknown } from '../base/nearest.ts';
import type { Source } from './sources.ts';
import { type Behaviour, DriveError, type DriveResult, type Driver } from './types.ts';

export class Coverage {
  readonly #source: Source;
  readonly #optional: readonly string[];
  readonly #goals: readonly string[];
  readonly #reached = new Set<string>();
  readonly #taken = new Map<string, number>();
  /** Traces do not list the actions of their model, so the driver's functions stand for them. */
  #actions: readonly string[] = [];

  constructor(source: Source, optional: readonly string[]) {
    this.#source = source;
    this.#optional = optional;
    this.#goals = Object.keys(source.spec?.sometimes ?? {});
  }

  checkDriver(driver: Driver): void {
    if (!isRecord(driver?.steps) || typeof driver.observe !== 'function') {
      throw new TypeError('The function that starts the system must return { steps, observe }.');
    }
    const { spec, actions } = this.#source;
    const names = Object.keys(driver.steps);
    refuseUnknown('The driver', Object.keys(driver), ['steps', 'observe']);
    if (spec !== undefined) refuseUnknown('`steps`', names, actions);
    const missing = actions.filter(
      (name) => !names.includes(name) || typeof driver.steps[name] !== 'function',
    );
    if (missing.length > 0)
      throw new TypeError(
        `\`steps\` has no function for ${missing.join(', ')}. Write one for each action.`,
      );
    refuseUnknown('The option `optional`', this.#optional, [...names, ...this.#goals]);
    this.#actions = names;
  }

  add({ start, steps }: Behaviour): void {
    for (const { action } of steps) this.#taken.set(action, (this.#taken.get(action) ?? 0) + 1);
    for (const [name, holds] of Object.entries(this.#source.spec?.sometimes ?? {})) {
      if (holds(start) || steps.some(({ after }) => holds(after))) this.#reached.add(name);
    }
  }

  /** Throws if the behaviours have left something out. */
  result(seed: string): DriveResult {
    const notExercised = (text: string): DriveError =>
      new DriveError(text, { code: 'not-exercised', seed, steps: [] });
    const steps = [...this.#taken.values()].reduce((sum, count) => sum + count, 0);
    if (steps === 0)
      throw notExercised(
        'No behaviour has a step, so nothing was tested. Check that the model allows an action at its start.',
      );
    const isRequired = (name: string): boolean => !this.#optional.includes(name);
    const gaps = [
      ...this.#actions
        .filter((name) => isRequired(name) && !this.#taken.has(name))
        .map((name) => `took the action ${name}`),
      ...this.#goals
        .filter((name) => isRequired(name) && !this.#reached.has(name))
        .map((name) => `reached "${name}"`),
    ];
    if (gaps.length > 0) {
      throw notExercised(
        `The system followed ${counted(steps, 'step')}, but no behaviour ${gaps.join(' or ')}. Use more or longer behaviours, or list these names in the option \`optional\`.`,
      );
    }
    return {
      behaviours: this.#source.count,
      steps,
      actions: record(this.#actions, (name) => this.#taken.get(name) ?? 0),
    };
  }
}
