/**
 * Steps of the model from one state on, each held against every promise. Every method returns true if it
 * succeeded. The first failure stores its reason.
 */
import { showStep } from '../kernel/explain.ts';
import type { Params } from '../kernel/model.ts';
import { sameZxid, type Zxid } from '../models/zab/history.ts';
import type { State } from '../models/zab/system-state.ts';
import type { ActionName, EnsembleModel } from './ensemble-model.ts';
import type { PromiseCheck } from './promise-check.ts';
import { showZxid } from './reported.ts';
import { countsQuorum, fieldWords, guardWords, type Refusal } from './wording.ts';

export interface Step {
  readonly action: ActionName;
  readonly params: Params;
  readonly before: State;
  /** No event or message shows this step. */
  readonly isSilent: boolean;
}

export class Walk {
  readonly steps: Step[] = [];
  readonly before: State;
  state: State;
  refusal: Refusal | undefined;
  readonly #model: EnsembleModel;
  readonly #promiseCheck: PromiseCheck;

  constructor(model: EnsembleModel, promiseCheck: PromiseCheck, state: State) {
    this.#model = model;
    this.#promiseCheck = promiseCheck;
    this.before = state;
    this.state = state;
  }

  refuse(
    kind: Refusal['kind'],
    reason: string,
    words = `but ${reason}`,
    lacksQuorum = false,
  ): false {
    this.refusal ??= { kind, reason, words, ...(lacksQuorum && { lacksQuorum }) };
    return false;
  }

  must(condition: boolean, reason: string): boolean {
    return condition || this.refuse('order', reason);
  }

  same(field: string, actual: unknown, expected: unknown): boolean {
    if (actual === expected) return true;
    const [is, should] = [String(actual), String(expected)];
    const words = fieldWords(field, is, should);
    return this.refuse('fields', `${field} is ${is}, not ${should}`, words, countsQuorum(field));
  }

  isZxid(field: string, zxid: Zxid, expected: Zxid | undefined, words?: string): boolean {
    if (expected !== undefined && sameZxid(zxid, expected)) return true;
    const other = expected === undefined ? 'nothing' : showZxid(expected);
    const plain = fieldWords(field, showZxid(zxid), other);
    return this.refuse('fields', `${field} is ${showZxid(zxid)}, not ${other}`, words ?? plain);
  }

  step(action: ActionName, params: Params, isSilent: boolean): boolean {
    const before = this.state;
    if (!areServers(before, params)) return this.refuse('fields', 'there is no such server');
    const taken = this.#model.take(action, before, params);
    if ('labels' in taken) {
      const labels = taken.labels.map((label) => `“${label}” is false`).join(', ');
      return this.refuse(
        'guard',
        `${showStep(action, params)}: ${labels}`,
        guardWords(taken.labels),
        taken.labels.some(countsQuorum),
      );
    }
    if ('impossible' in taken) {
      return this.refuse(
        'impossible',
        `${showStep(action, params)}: ${taken.impossible}`,
        `but ${taken.impossible}`,
      );
    }
    this.state = taken.after;
    this.steps.push({ action, params, before, isSilent });
    const broken = this.#promiseCheck.broken({ before, action, params, after: taken.after });
    if (broken.length === 0) return true;
    const names = broken.join(', ');
    const words = `which breaks ZAB's ${names.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}`;
    return this.refuse('invariant', `${showStep(action, params)} breaks ${names}`, words);
  }
}

function areServers({ servers }: State, { i, j = i, leader = i }: Params): boolean {
  return [i, j, leader].every((sid) => String(sid) in servers);
}
