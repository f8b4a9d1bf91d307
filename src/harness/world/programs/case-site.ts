/**
 * Runs one case of a search whose subject is code of this project that uses promises, sockets, files and timers. That code is not loaded
 * anew, so only the parts of Node.js below it are simulated.
 */

import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { messageOf } from '../../../base/thrown.ts';
import { ChoiceError, type Choices, demand } from '../../interfaces/search.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import type { WatchSegment } from '../simulation/network.ts';
import { Computer } from './computer.ts';
import { randomBytes, randomUUID } from './crypto.ts';
import { countOpenFiles } from './descriptors.ts';
import { patchErrors } from './errors.ts';
import { patchFiles } from './fs.ts';
import { guest, runningGuest } from './guest.ts';
import { checkInternals, whyUnfit } from './internals.ts';
import { patchSockets } from './net.ts';
import { type ChooseResult, ODD_RESULTS, type OddCall, type OddResult } from './odd-results.ts';
import type { Patches } from './patches.ts';
import { eventLoopUtilization } from './performance.ts';
import { Site } from './site.ts';
import { patchTimers } from './timers.ts';

export interface CaseOptions {
  readonly seed: string;
  readonly odd?: ChooseResult | undefined;
  readonly watch?: WatchSegment;
  readonly windowBytes?: number | undefined;
  readonly callbackLimitMs?: number;
}

const CALLBACK_LIMIT_MS = 10_000;
/** No driver keeps a closed connection for longer. */
const LINGER_MS = 3000;

/** Returns undefined if this version of Node.js can run such cases. */
export function whyNoCaseSite(): string | undefined {
  const why = whyUnfit();
  return why && `Node.js ${process.version} cannot be simulated. ${why}`;
}

/** The search gives each call one of its odd results with the chance that `perMille` returns for it. */
export function oddResults(
  choices: Choices,
  perMille: (call: OddCall) => number,
  chosen: (call: OddCall, result: OddResult) => void,
): ChooseResult {
  return <Call extends OddCall>(call: Call) => {
    const chance = perMille(call);
    if (chance === 0 || !choices.chance(chance)) return undefined;
    const result = choices.pick<OddResult<Call>>(ODD_RESULTS[call]);
    choices.noteFault(`The result of ${call} is ${result}.`);
    chosen(call, result);
    return result;
  };
}

function patchBelowOwnCode(patches: Patches): void {
  const { pid } = process;
  patches.atEnd(syncBuiltinESMExports);
  patches.method(crypto, 'randomUUID', randomUUID);
  patches.method(crypto, 'randomBytes', randomBytes);
  patches.method(os, 'hostname', () => guest().options.hostname);
  patches.define(process, 'pid', { get: () => (runningGuest() === undefined ? pid : 1) });
  syncBuiltinESMExports();
  for (const patch of [patchTimers, patchSockets, patchFiles, patchErrors]) patch(patches);
  patches.method(Date, 'now', () => guest().dateMs());
  patches.method(performance, 'now', () => guest().uptimeMs());
  patches.method(performance, 'eventLoopUtilization', eventLoopUtilization);
  patches.method(process, 'cpuUsage', (before) => {
    const isBusy = before !== undefined && guest().site.odd?.('cpu time') !== undefined;
    return { user: isBusy ? 1000 * guest().uptimeMs() : 0, system: 0 };
  });
}

export class CaseSite extends Site {
  /** The limit of `run` begins anew. */
  renewLimit = (): void => {};
  #failure: string | undefined;

  constructor(options: CaseOptions) {
    super({
      callbackLimitMs: CALLBACK_LIMIT_MS,
      ...options,
      knobs: { networkLatencyMs: [0.1, 1], splitPerMille: 100 },
      patch: patchBelowOwnCode,
    });
  }

  get nowMs(): number {
    return this.queue.nowUs / 1000;
  }

  /** Adds a machine with a process. An uncaught error there fails the case. */
  addComputer(name: string): Computer {
    const computer = new Computer(this, {
      name,
      hostname: name,
      disk: 'strict',
      print: (line) => this.failCase(`The process of ${name} printed: ${line.split('\n')[0]}`),
      onExit: ({ reason }) => this.failCase(`The process of ${name} crashed: ${reason}`),
    });
    computer.startResident();
    return computer;
  }

  failCase(sentence: string): void {
    this.#failure ??= sentence;
  }

  /** The calling process waits. No odd result changes this time. */
  pause(ms: number): Promise<void> {
    const own = guest();
    return new Promise((wake) => this.queue.after(1000 * ms, () => own.post(wake)));
  }

  /** Rejects if anything would keep the calling process from ending. `who` begins the sentence. */
  async demandNothingOpen(who: string): Promise<void> {
    await this.pause(LINGER_MS);
    const { references, timers, options } = guest();
    demand(countOpenFiles() === 0, `${who} has left a file open.`);
    demand(
      references.size + options.machine.listeners.size === 0,
      `${who} has left a socket open.`,
    );
    demand(![...timers].some((timer) => timer.hasRef()), `${who} has left a timer running.`);
  }

  /** Runs `main` in a process until it has ended. Throws if the case fails. `late` says what has not happened within the limit. */
  run(
    { guest: own }: Computer,
    main: () => Promise<void>,
    limitMs: number,
    late: () => string,
  ): void {
    try {
      checkInternals();
    } catch (cause) {
      throw new ChoiceError(messageOf(cause), { cause });
    }
    let isDone = false;
    own?.post(() => {
      main().then(
        () => {
          isDone = true;
        },
        (error: unknown) => this.failCase(messageOf(error)),
      );
    });
    let limit: Scheduled | undefined;
    this.renewLimit = () => {
      limit?.cancel();
      limit = this.queue.after(1000 * limitMs, () => this.failCase(late()));
    };
    this.renewLimit();
    const failure = this.drive(() => isDone || this.#failure !== undefined) ?? this.#failure;
    if (this.isStarved) throw new ChoiceError(failure);
    demand(failure === undefined, failure ?? '');
  }
}
