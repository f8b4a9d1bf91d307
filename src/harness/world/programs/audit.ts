/**
 * Looks for inputs that escape the simulation, in the runs of one seed. The first run names each real asynchronous resource
 * that a guest creates. Each later run names the first effect that differs.
 */
import { type AsyncHook, AsyncResource, createHook } from 'node:async_hooks';
import { hash32 } from '../../../base/prng.ts';
import { runningGuest } from './guest.ts';
import { HARMLESS_MAKERS } from './internals.ts';
import { deepStack } from './place.ts';

const HARMLESS =
  /^(PROMISE|TickObject|Microtask|HTTPINCOMINGMESSAGE|HTTPCLIENTREQUEST|ZLIB|BLOBREADER|SIGNREQUEST|Timeout|Immediate|(TCP|PIPE)(SERVER)?WRAP)$/;

export class Audit {
  readonly #effects: number[] = [];
  /** Undefined in the first run. */
  #compared: number | undefined;
  readonly #watchesResources: boolean;
  /** Why a run ended early. */
  failure: string | undefined;

  constructor({ watchesResources = true }: { readonly watchesResources?: boolean } = {}) {
    this.#watchesResources = watchesResources;
  }

  /** Called at the end of each run. The next run is compared with the first one. */
  endRun(failure: string | undefined): void {
    this.failure = failure;
    this.#compared = 0;
  }

  /** False if the first run had another effect here. Stacks are left out, because they reach into the harness. */
  agrees(traceHash: string, output = ''): boolean {
    const effect = hash32(traceHash + output.replace(/(\n|\\n) +(at |\.\.\. ).*/g, ''));
    if (this.#compared !== undefined) return this.#effects[this.#compared++] === effect;
    this.#effects.push(effect);
    return true;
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
