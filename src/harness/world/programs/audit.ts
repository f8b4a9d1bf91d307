/**
 * Looks for inputs that escape the simulation, in the runs of one seed. The first run names each real asynchronous resource
 * that a guest creates. Each later run names the first effect that differs.
 */
import { type AsyncHook, AsyncResource, createHook } from 'node:async_hooks';
import { hash32 } from '../../../base/prng.ts';
import { CallLogs } from '../stepped/call-logs.ts';
import { Adjustments } from './adjustments.ts';
import { runningGuest } from './guest.ts';
import { HARMLESS_MAKERS } from './internals.ts';
import { deepStack } from './place.ts';

const HARMLESS =
  /^(PROMISE|TickObject|Microtask|HTTPINCOMINGMESSAGE|HTTPCLIENTREQUEST|ZLIB|BLOBREADER|SIGNREQUEST|Timeout|Immediate|(TCP|PIPE)(SERVER)?WRAP)$/;

export interface AuditOptions {
  readonly watchesResources?: boolean;
  readonly adjustments?: Adjustments;
}

export class Audit {
  readonly adjustments: Adjustments;
  /** Where the present run logs its system calls. */
  callLogs: CallLogs | undefined;
  hasSteppedMachine = false;
  /** A sentence about the first system call in which the last run has differed. */
  differentCall: string | undefined;
  #firstCallLogs: CallLogs | undefined;
  #hasDifference = false;
  readonly #effects: number[] = [];
  /** Undefined in the first run. */
  #compared: number | undefined;
  readonly #watchesResources: boolean;
  /** Why a run ended early. */
  failure: string | undefined;

  constructor(options: AuditOptions = {}) {
    const { watchesResources = true, adjustments = new Adjustments() } = options;
    this.#watchesResources = watchesResources;
    this.adjustments = adjustments;
  }

  /** An audit for two more runs, which find the system call behind a difference. Undefined if there can be no such call. */
  withCallLogs(): Audit | undefined {
    if (!this.#hasDifference || !this.hasSteppedMachine) return undefined;
    const audit = new Audit({ watchesResources: false, adjustments: this.adjustments });
    audit.callLogs = new CallLogs();
    return audit;
  }

  /** Called instead of `endRun` if the run is void. */
  discardRun(): void {
    if (this.#compared === undefined) this.#effects.length = 0;
    else this.#compared = 0;
  }

  /** Called at the end of each run. The next run is compared with the first one. */
  endRun(failure: string | undefined): void {
    this.failure = failure;
    this.#compared = 0;
    if (this.callLogs === undefined) return;
    this.differentCall = this.#firstCallLogs?.differenceFrom(this.callLogs);
    this.#firstCallLogs ??= this.callLogs;
    this.callLogs = new CallLogs();
  }

  /** False if the first run had another effect here. Stacks are left out, because they reach into the harness. */
  agrees(traceHash: string, output = ''): boolean {
    const effect = hash32(traceHash + output.replace(/(\n|\\n) +(at |\.\.\. ).*/g, ''));
    if (this.#compared === undefined) this.#effects.push(effect);
    else if (this.#effects[this.#compared++] !== effect) this.#hasDifference = true;
    return !this.#hasDifference;
  }

  /** The hook slows down every promise, so later runs have none. */
  watchResources(): AsyncHook | undefined {
    if (this.#compared !== undefined || !this.#watchesResources) return undefined;
    return createHook({
      init(_id, type, _trigger, resource): void {
        const maker = runningGuest();
        if (maker === undefined || HARMLESS.test(type) || resource instanceof AsyncResource) return;
        if (type === 'FSREQCALLBACK' && maker.options.isScript !== true) return;
        if (HARMLESS_MAKERS.test(deepStack())) return;
        maker.site.fail(
          `${maker.options.name} made a real ${type}, which cannot be simulated`,
          "A script of simulate() must leave Node's modules to its programs. For a program, use --world process.",
        );
      },
    }).enable();
  }
}
