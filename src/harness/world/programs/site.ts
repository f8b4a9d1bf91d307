/** The stage of simulated Node.js programs. While it is driven, it replaces the parts of Node.js that they use, and watches for endless loops. */

import { performance } from 'node:perf_hooks';
import { RandomStreams } from '../../../base/prng.ts';
import type { HostName } from '../../interfaces/host-name.ts';
import type { SimulationKnobs } from '../../plan/plan.ts';
import { isInspected } from '../../support/inspector.ts';
import { endsWithin, STEP_LIMIT_MS } from '../shared/watchdog.ts';
import type { Machine, WatchSegment } from '../simulation/network.ts';
import { rangeUs, Stage } from '../simulation/stage.ts';
import type { CallLogs } from '../stepped/call-logs.ts';
import type { Adjustments } from './adjustments.ts';
import type { Audit } from './audit.ts';
import {
  type Aliases,
  type Guest,
  leaveGuest,
  outside,
  runningGuest,
  type Surroundings,
} from './guest.ts';
import { HookGuard } from './hook-guard.ts';
import { checkInternals, closeAsyncContexts } from './internals.ts';
import type { ChooseResult } from './odd-results.ts';
import { Patches } from './patches.ts';
import { placeInProgram } from './place.ts';

export interface SiteOptions {
  readonly seed: string;
  readonly knobs: Pick<SimulationKnobs, 'networkLatencyMs' | 'databaseLatencyMs' | 'splitPerMille'>;
  readonly windowBytes?: number | undefined;
  readonly aliases?: Aliases | undefined;
  readonly watch?: WatchSegment | undefined;
  readonly audit?: Audit | undefined;
  /** Without them, a refusal or a busy host ends the run. */
  readonly adjustments?: Adjustments | undefined;
  /** The programs get other modules than they import. Only the simulation of Node.js can do that. */
  readonly replacesModules?: boolean | undefined;
  /** Processor time after which a callback counts as an endless loop. */
  readonly callbackLimitMs?: number | undefined;
  readonly odd?: ChooseResult | undefined;
  /** A program that does not get something ends the run, also if it could do without. */
  readonly refusesLack?: boolean | undefined;
  /** Replaces the parts of Node.js that the guests use. */
  readonly patch: (patches: Patches) => void;
}

/** Real time between two starts of the watchdog. */
const SLICE_MS = 100;
/** Real time between the limit and the termination, in which the hooks are turned off. */
const GRACE_MS = 400;
/** A callback that had less than this share of its limit as processor time gets more real time, if the run can begin again. */
const FAIR_SHARE = 0.7;
/** With less than this share, it may only have been kept waiting. */
const STARVED_SHARE = 0.1;
/** A run goes on for so much simulated time after its first refusal. */
const AFTER_REFUSAL_US = 5e6;
const REFUSALS_MAX = 20;
export const AFTER_REFUSAL =
  'Use umpire test with --world process, or replace the module by simulatedModules.';

function processorMs(): number {
  const { user, system } = outside(() => process.threadCpuUsage());
  return (user + system) / 1000;
}

function withPlace(what: string): string {
  const place = runningGuest() && outside(placeInProgram);
  return place === undefined ? what : `${what}, at ${place}`;
}

export class Site extends Stage implements Surroundings {
  readonly aliases: Aliases;
  readonly hosts = new Map<string, string>();
  readonly hostNames = new Map<string, HostName>();
  readonly sources = new Map<string, string>();
  /** The versions of the real servers in this run. */
  readonly servers: Set<string> = new Set();
  /** The interpreter of each machine on which Python has run. */
  readonly pythons = new Map<Machine, string>();
  /** Set if a stepped program of the user has run. It is a digest of the path and the names in its folder. */
  projectFolder: string | undefined;
  /** Stepped programs may use the terminal, for a debugger. */
  hasTerminal = false;
  /** Called after each step of a stepped machine. */
  afterStep: (() => void) | undefined;
  readonly cleanups = new Set<() => void>();
  readonly hooks = new HookGuard(() => this.#failAsEndless(runningGuest()));
  readonly odd: ChooseResult | undefined;
  readonly databaseLatencyUs: readonly [number, number];
  /** The first thing that a program did not get, and may have needed. */
  lack: string | undefined;
  /** The watchdog has ended the run while this process hardly ran. That says nothing about the simulated code. */
  protected isStarved = false;
  readonly #options: SiteOptions;
  /** Several processes may meet one refusal. It is listed for the first. */
  readonly #refusals = new Map<string, string>();
  /** The main files of the Node.js programs that could run on a stepped machine, by the names of their computers. */
  readonly #movable = new Map<string, string>();
  #failure: string | undefined;
  #processorMsAtProgress = 0;

  constructor(options: SiteOptions) {
    super(new RandomStreams(options.seed), options);
    const { aliases = new Map(), audit, knobs } = options;
    this.databaseLatencyUs = rangeUs(knobs.databaseLatencyMs ?? knobs.networkLatencyMs);
    this.#options = options;
    this.#failure = audit?.failure;
    this.aliases = aliases;
    this.odd = options.odd;
    options.adjustments?.beginRun();
  }

  fail(what: string, next: string): void {
    this.#failure ??= `${withPlace(what)}. ${next}`;
  }

  /** Returns true if an earlier run has moved the program to a stepped machine. Otherwise a refusal may still do that. */
  isMoved(computer: string, file: string): boolean {
    if (this.#options.replacesModules !== true) this.#movable.set(computer, file);
    return this.#options.adjustments?.stepped.has(file) === true;
  }

  addSteppedMachine(): CallLogs | undefined {
    const { audit } = this.#options;
    if (audit !== undefined) audit.hasSteppedMachine = true;
    return audit?.callLogs;
  }

  noteModule(file: string, digest: string): void {
    this.sources.set(file, digest);
    this.#processorMsAtProgress = processorMs();
  }

  refuse(what: string, culprit = runningGuest()): void {
    if (this.#failure !== undefined || this.#refusals.size === REFUSALS_MAX) return;
    const text = withPlace(what);
    const file = culprit && this.#movable.get(culprit.options.name);
    const { adjustments } = this.#options;
    if (file !== undefined && outside(() => adjustments?.moveToStepped(file, text))) {
      this.#failure = `${text}. ${AFTER_REFUSAL}`;
      return;
    }
    const key = text.slice(text.indexOf(' uses '));
    if (this.#refusals.size === 0) this.queue.after(AFTER_REFUSAL_US, () => this.fail(what, ''));
    if (!this.#refusals.has(key)) this.#refusals.set(key, text);
  }

  noteLack(what: string): void {
    this.lack ??= withPlace(what);
    if (this.#options.refusesLack === true) this.refuse(what);
  }

  witness(who: string, kind: string, text?: string): void {
    if (this.#options.audit?.agrees(this.hash.hex(), text) !== false) return;
    this.fail(
      `two runs of one seed differ, first in the ${kind} of ${who}`,
      'A value there comes from outside of the simulation, or from an earlier run. Remove it, or use --world process.',
    );
  }

  /** Runs until `isDone`, or returns why it cannot. It must not be called in a promise reaction, and only once. */
  override drive(isDone: () => boolean): string | undefined {
    checkInternals();
    const { audit, adjustments, callbackLimitMs = STEP_LIMIT_MS, patch } = this.#options;
    const isOver = (): boolean => this.#failure !== undefined || isDone();
    const patches = new Patches(runningGuest, (what) => this.refuse(what));
    const hook = audit?.watchResources();
    if (hook !== undefined) this.hooks.add(hook);
    const limitMs = Math.ceil(callbackLimitMs * (adjustments?.patience ?? 1)) + SLICE_MS;
    try {
      patch(patches);
      while (!isOver()) {
        this.#processorMsAtProgress = processorMs();
        this.hooks.deadlineMs = isInspected() ? Infinity : performance.now() + limitMs;
        if (endsWithin(limitMs + GRACE_MS, () => this.#slice(isOver))) continue;
        const culprit = runningGuest();
        leaveGuest();
        this.#failAsEndless(culprit);
        closeAsyncContexts(patches);
      }
    } finally {
      leaveGuest();
      this.hooks.disableAll();
      patches.restore();
      for (const cleanup of this.cleanups) cleanup();
      this.cleanups.clear();
      this.queue.clear();
    }
    if (this.#refusals.size > 0)
      this.#failure = `${[...this.#refusals.values()].join('.\n')}. ${AFTER_REFUSAL}`;
    if (adjustments?.needsNewRun === true) audit?.discardRun();
    else audit?.endRun(this.#failure);
    return this.#failure;
  }

  #slice(isOver: () => boolean): void {
    const endMs = performance.now() + SLICE_MS;
    const problem = super.drive(() => isOver() || performance.now() >= endMs);
    if (problem === undefined) return;
    const advice = this.hasTooManyEvents
      ? 'Look for a loop of setImmediate, or shorten the run.'
      : 'Look for a promise that is never settled.';
    this.fail(problem, advice);
  }

  /** The time before the last module was loaded does not count, because a large program loads them all in one callback. */
  #failAsEndless(culprit: Guest | undefined): void {
    if (this.#failure !== undefined) return;
    const { adjustments, callbackLimitMs = STEP_LIMIT_MS } = this.#options;
    const usedMs = Math.round(processorMs() - this.#processorMsAtProgress);
    const share = usedMs / callbackLimitMs;
    if (share < FAIR_SHARE) adjustments?.waitLonger(share);
    this.isStarved = share < STARVED_SHARE;
    this.fail(
      `${culprit?.options.name ?? 'the simulation'} did not return to its event loop after ${usedMs} ms of processor time, ${this.when()}`,
      this.isStarved
        ? 'Run again on a less busy machine, or look for a call that blocks.'
        : 'Look for an endless loop, also of promises or ticks.',
    );
  }
}
