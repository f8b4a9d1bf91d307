/** Model-based testing: a user's model drives the user's system step for step. */
import type { AnyActions, Model } from '../../spec/kernel/model.ts';
import { isRecord } from '../../spec/kernel/value.ts';
import { checkOptionsBy, RULES, type Rule, whole } from '../harness/support/arguments.ts';
import { Audit } from '../harness/world/programs/audit.ts';
import type { Simulation } from '../harness/world/programs/simulate.ts';
import { Attempt, type Failure, type Setup } from './attempt.ts';
import { Coverage } from './coverage.ts';
import { errorOf } from './failure.ts';
import type { ItfTrace } from './itf.ts';
import { sourceOf } from './sources.ts';
import type { Behaviour, DriveOptions, DriveResult, Driver, RealRun } from './types.ts';

const TEXT: Rule = ['a string', (value) => typeof value === 'string'];
const OPTIONS: Readonly<Record<keyof DriveOptions, Rule>> = {
  world: ["'simulation' or 'real'", (value) => value === 'simulation' || value === 'real'],
  seed: TEXT,
  runs: whole(1),
  maxSteps: whole(1),
  scope: ['an object', isRecord],
  from: TEXT,
  view: RULES.condition,
  stepLimitMs: whole(1, 2 ** 31 - 1),
  settleMs: RULES.delay,
  shrinkRuns: whole(0),
  optional: ['an array of names', Array.isArray],
};

/**
 * Carries out behaviours of a model, or the traces of `readItf`, on your system. `start` makes a new instance for each
 * behaviour, and gets its first state. The states are compared at the start and after each step. At the first failure it
 * shrinks the behaviour, and rejects with a `DriveError`.
 *
 * @example
 * ```ts
 * import { drive, readItf } from 'umpire/harness';
 * export const test = () =>
 *   drive(readItf('traces'), {}, async (sim) => {
 *     const server = sim.spawn('counter.js');
 *     await sim.until(() => server.output.some((line) => line.includes('ready')));
 *     return {
 *       steps: { add: ({ amount }) => fetch(`http://n1/add/${amount}`) },
 *       observe: async () => (await fetch('http://n1/state')).json(),
 *     };
 *   });
 * ```
 */
export async function drive<
  S extends object,
  Scope extends object,
  Actions = AnyActions<S>,
  World extends 'simulation' | 'real' = 'simulation',
>(
  model: Model<Scope, S, Actions> | readonly ItfTrace<S>[],
  options: DriveOptions<NoInfer<S>, NoInfer<Scope>, World>,
  start: NoInfer<
    (
      world: World extends 'real' ? RealRun : Simulation,
      state: S,
    ) => Driver<S, Actions> | Promise<Driver<S, Actions>>
  >,
): Promise<DriveResult> {
  if (typeof start !== 'function')
    throw new TypeError('drive() takes a model, options and a function that starts the system.');
  checkOptionsBy('drive', options, OPTIONS);
  const { seed: firstSeed = '1', stepLimitMs = 10_000, settleMs = 0, shrinkRuns = 100 } = options;
  const source = sourceOf(model, options);
  const { spec } = source;
  const coverage = new Coverage(source, options.optional ?? []);
  const withoutGhosts = (state: object): object =>
    Object.fromEntries(Object.entries(state).filter(([name]) => !spec?.ghosts?.includes(name)));
  const setup: Setup = {
    start: start as unknown as Setup['start'],
    checkDriver: (driver) => coverage.checkDriver(driver),
    view: options.view ?? withoutGhosts,
    stepLimitMs,
    settleMs,
  };
  const isReal = options.world === 'real';
  const carryOut = (attempt: Attempt, audit?: Audit): Promise<Failure | undefined> =>
    isReal ? attempt.real() : attempt.simulated(audit);
  for (let index = 0; index < source.count; index++) {
    const seed = index === 0 ? firstSeed : `${firstSeed}-${index}`;
    const retry = (one: Behaviour, audit?: Audit): Promise<Failure | undefined> =>
      carryOut(new Attempt(setup, one, seed), audit);
    const behaviour = source.behaviour(index, seed);
    const attempt = new Attempt(setup, behaviour, seed);
    // The first seed runs twice, to find what escapes the simulation.
    const audit = index === 0 && !isReal ? new Audit() : undefined;
    let failure = await carryOut(attempt, audit);
    if (audit !== undefined) failure ??= await retry(behaviour, audit);
    if (failure !== undefined)
      throw await errorOf({ spec, behaviour, seed, failure }, retry, shrinkRuns);
    for (const line of attempt.printed) console.log(line);
    coverage.add(behaviour);
  }
  return coverage.result(firstSeed);
}
