/** Carries out one behaviour on a new instance of the system, simulated or real. */
import { messageOf } from '../base/thrown.ts';
import type { Audit } from '../harness/world/programs/audit.ts';
import { type Simulation, tryScript } from '../harness/world/programs/simulate.ts';
import { differences, plainData } from './plain-data.ts';
import type { Behaviour, DriveError, Driver, RealRun } from './types.ts';

export interface Setup {
  start(world: Simulation | RealRun, state: object): Driver | Promise<Driver>;
  /** Throws if the driver does not fit the model. */
  checkDriver(driver: Driver): void;
  view(state: object): unknown;
  readonly stepLimitMs: number;
  readonly settleMs: number;
}

export interface Failure {
  readonly code: DriveError['code'];
  /** The number of steps that were begun. */
  readonly count: number;
  readonly text: string;
  readonly cause?: unknown;
  /** The last lines that the simulated programs printed. */
  readonly output?: readonly string[];
}

const POLL_MS = 10;

export class Attempt {
  /** The lines that the driver printed in a simulation. */
  readonly printed: string[] = [];
  readonly #setup: Setup;
  readonly #behaviour: Behaviour;
  readonly #seed: string;
  #count = 0;
  /** A failure of the system. Every other error is a mistake in the call of `drive`, and is thrown. */
  #failure: Failure | undefined;

  constructor(setup: Setup, behaviour: Behaviour, seed: string) {
    this.#setup = setup;
    this.#behaviour = behaviour;
    this.#seed = seed;
  }

  async simulated(audit?: Audit): Promise<Failure | undefined> {
    const thrown: unknown[] = [];
    const script = (sim: Simulation): Promise<void> =>
      this.#follow(sim).catch((error: unknown) => {
        thrown.push(error);
        throw error;
      });
    // Each call has its own limit, so this one is never reached.
    const { stepLimitMs, settleMs } = this.#setup;
    const limitMs = (this.#behaviour.steps.length + 2) * (2 * stepLimitMs + settleMs + POLL_MS);
    const end = await tryScript({ seed: this.#seed, limitMs }, script, this.printed, audit);
    if (!('error' in end)) return undefined;
    if (!thrown.includes(end.error)) {
      const code = end.isOfSimulator ? 'not-simulated' : 'crashes';
      return { code, count: this.#count, text: messageOf(end.error), output: end.lines };
    }
    if (this.#failure === undefined) throw end.error;
    return { ...this.#failure, output: end.lines };
  }

  async real(): Promise<Failure | undefined> {
    const stops: (() => unknown)[] = [];
    let isOver = false;
    // A call that has passed its time limit may still start something.
    const onEnd = (stop: () => unknown): void => void (isOver ? stop() : stops.push(stop));
    try {
      await this.#follow({ seed: this.#seed, onEnd });
    } catch (thrown) {
      if (this.#failure === undefined) throw thrown;
    } finally {
      for (let stop = stops.pop(); stop !== undefined; stop = stops.pop()) {
        // The failure is recorded, and the other functions must still run.
        await this.#call('a function of onEnd()', stop).catch(() => {});
      }
      isOver = true;
    }
    return this.#failure;
  }

  async #follow(world: Simulation | RealRun): Promise<void> {
    // The driver gets copies, so that it cannot change the model's states.
    const { start, steps } = this.#behaviour;
    const state = plainData(start, 'the start') as object;
    const driver = await this.#call('the function that starts the system', () =>
      this.#setup.start(world, state),
    );
    this.#setup.checkDriver(driver);
    await this.#compare(driver, start);
    for (const step of steps) {
      this.#count++;
      const copy = plainData(step, step.action) as typeof step;
      await this.#call(`steps.${step.action}()`, () =>
        driver.steps[step.action]?.(copy.params, copy),
      );
      await this.#compare(driver, step.after);
    }
  }

  async #compare(driver: Driver, state: object): Promise<void> {
    // A misspelt field is undefined, and would equal the same mistake in `observe`.
    const expected = plainData(this.#setup.view(state), 'view()', true);
    const endMs = performance.now() + this.#setup.settleMs;
    for (;;) {
      const observed = await this.#call('observe()', async () =>
        plainData(await driver.observe(), 'result'),
      );
      const lines = differences(expected, observed);
      if (lines.length === 0) return;
      if (performance.now() >= endMs)
        this.#fail('differs', ['the system differs from the model.', ...lines].join('\n  '));
      await new Promise((done) => setTimeout(done, POLL_MS));
    }
  }

  /** Calls the user's code within the time limit. In a simulation the global timers are simulated. */
  async #call<T>(subject: string, work: () => T | Promise<T>): Promise<T> {
    const { stepLimitMs } = this.#setup;
    let timer: NodeJS.Timeout | undefined;
    const end = await new Promise<{ value: T } | { error: unknown } | 'late'>((done) => {
      timer = setTimeout(() => done('late'), stepLimitMs);
      Promise.resolve()
        .then(work)
        .then(
          (value) => done({ value }),
          (error: unknown) => done({ error }),
        );
    });
    clearTimeout(timer);
    if (end === 'late')
      this.#fail(
        'hangs',
        `${subject} did not end within ${stepLimitMs} ms. If it needs longer, raise stepLimitMs.`,
      );
    if ('error' in end)
      this.#fail('throws', `${subject} failed: ${messageOf(end.error)}`, end.error);
    return end.value;
  }

  #fail(code: Failure['code'], text: string, cause?: unknown): never {
    const first = this.#failure;
    this.#failure =
      first === undefined
        ? { code, count: this.#count, text, cause }
        : { ...first, text: `${first.text}\nThen ${text}` };
    throw new Error(text);
  }
}
