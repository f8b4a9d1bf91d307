/** What the searches of the runtime share: a computer whose system calls have chosen results, and a core that follows a script. */
import { messageOf } from '../../../base/thrown.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import { CaseSite, oddResults } from '../../../harness/world/programs/case-site.ts';
import type { Computer } from '../../../harness/world/programs/computer.ts';
import type { OddCall, OddResult } from '../../../harness/world/programs/odd-results.ts';
import type { ClientEvent } from '../../../program/program.ts';
import { SocketDriver } from '../../../program/socket-driver.ts';
import type { ServerEffect, ServerEvent } from '../../../server/core/context/seam.ts';
import { Driver } from '../../../server/runtime/driver.ts';
import { silentLog } from '../../../server/runtime/logging/log.ts';

export type Side = 'server' | 'client';
export type Event = ServerEvent | ClientEvent;

export const LATE_TIMER_MS = 500;
/** The name of a listener or a timer whose events do not wait behind others. */
export const URGENT = 'urgent';
const LIMIT_MS = 600_000;

/** Returns bytes that differ at every offset of a stream, and between streams. */
export function patternOf(stream: number, offset: number, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  const period = bytes.subarray(0, 251);
  for (const at of period.keys()) period[at] = 1 + ((offset + at + 37 * stream) % 251);
  for (let done = period.length; done < sizeBytes; done *= 2) bytes.copyWithin(done, 0, done);
  return bytes;
}

export class Rig {
  readonly site: CaseSite;
  readonly computer: Computer;
  /** The odd results so far. */
  readonly odd: (readonly [OddCall, OddResult])[] = [];
  /** The arguments of each call of `onHalt`. */
  readonly halts: (readonly [code: number, reason: string])[] = [];
  mayHalt = false;
  onEvent: (event: Event) => void = () => {};
  #driver: Driver | SocketDriver | undefined;
  readonly #side: Side;
  readonly #choices: Choices;
  #actions: (() => readonly ServerEffect[])[] = [];
  #isEnding = false;

  /** Only `calls` have odd results, and in each case only some of them. */
  constructor(choices: Choices, side: Side, calls: readonly OddCall[], windowBytes?: number) {
    const chances = new Map(calls.map((call) => [call, choices.pick([0, 0, 0, 30, 200])]));
    const perMille = (call: OddCall): number => (this.#isEnding ? 0 : (chances.get(call) ?? 0));
    const odd = oddResults(choices, perMille, (...chosen) => this.odd.push(chosen));
    this.site = new CaseSite({ seed: `${choices.seed()}`, odd, windowBytes });
    this.computer = this.site.addComputer(side);
    this.#side = side;
    this.#choices = choices;
  }

  get server(): Driver {
    return this.#driver as Driver;
  }

  note(sentence: string): void {
    this.#choices.note(`At ${this.site.nowMs.toFixed(1)} ms, ${sentence}.`);
  }

  /** The core calls `action` in its next step, and has its effects. */
  act(action: () => readonly ServerEffect[]): void {
    this.#actions.push(action);
    if (this.#driver instanceof Driver) this.#driver.start(1, '');
    else this.#driver?.dispatch({ type: 'started' });
  }

  /** From now on every call has its usual result. */
  calm(): void {
    this.#isEnding = true;
  }

  /** Waits until `isDone`, and fails with the sentence of `late` after `limitMs`. */
  async until(isDone: () => boolean, limitMs: number, late: () => string): Promise<void> {
    const endMs = this.site.nowMs + limitMs;
    for (let pauseMs = 1; !isDone(); pauseMs = Math.min(2 * pauseMs, 200)) {
      if (this.site.nowMs > endMs) throw new Error(late());
      await this.site.pause(pauseMs);
    }
  }

  /** Runs a case, and then stops the driver, which must leave nothing open. */
  run(main: () => Promise<void>): void {
    const whole = async (): Promise<void> => {
      const driver = this.#start();
      this.#driver = driver;
      await main();
      this.calm();
      this.onEvent = ({ type }) => demand(false, `The core got ${type} after its end.`);
      await (driver instanceof Driver ? driver.abandon() : driver.stop());
      await this.site.demandNothingOpen('The driver');
    };
    this.site.run(this.computer, whole, LIMIT_MS, () => 'The driver never stopped.');
  }

  #start(): Driver | SocketDriver {
    const step = (event: Event, effects: { push(effect: never): void }): void => {
      try {
        this.onEvent(event);
      } catch (error) {
        this.site.failCase(messageOf(error));
      }
      for (const action of this.#actions.splice(0))
        for (const effect of action()) effects.push(effect as never);
    };
    if (this.#side === 'client')
      return new SocketDriver(
        { step },
        { programEnded() {}, sessionChanged() {}, external: () => Promise.resolve() },
      );
    return new Driver({
      core: { step },
      clock: { now: () => Math.trunc(performance.now()), wallMs: () => Date.now() },
      log: silentLog,
      lateTimerMs: LATE_TIMER_MS,
      urgent: new Set([URGENT]),
      onHalt: (...halt) => {
        this.halts.push(halt);
        if (!this.mayHalt) this.site.failCase(`The driver ended: ${halt[1]}`);
      },
    });
  }
}
