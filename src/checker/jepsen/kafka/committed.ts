/**
 * Committed offsets, from the view of each process: the committed offset of a key never goes back behind what the
 * process itself has committed or seen, unless a commit of the lower offset may have come later. This holds for brokers
 * that keep the last commit and for those that keep the greatest one.
 */

import { firstIndex } from '../../../base/search.ts';
import type { Exact } from '../../history/numbers.ts';
import type { Operation } from '../../history.ts';
import type { Anomaly } from '../../verdict.ts';
import { inClauses } from '../../wording.ts';
import { anomaly, doneBy, endOf, isOk, isRefused, listOf } from '../elements.ts';
import { offsetsIn } from './operations.ts';

interface Known {
  readonly offset: Exact;
  readonly operation: Operation;
}

/** Throws MalformedValue. */
export function* judgeCommitted(operations: readonly Operation[]): Generator<Anomaly> {
  const commits = commitsOf(operations);
  const known = new Map<string, Known>();
  for (const operation of operations) {
    const { f, process, invoke, completion } = operation;
    if (!isOk(operation)) continue;
    if (f === 'commit_offsets') {
      for (const [key, offset] of committedBy(operation) ?? []) {
        known.set(`${process} ${key}`, { offset, operation });
      }
    }
    if (f !== 'list_committed_offsets') continue;
    const offsets = new Map(offsetsIn(completion?.value, operation));
    for (const key of new Set([...listOf(invoke.value).map(String), ...offsets.keys()])) {
      const before = known.get(`${process} ${key}`);
      const offset = offsets.get(key);
      if (offset !== undefined) known.set(`${process} ${key}`, { offset, operation });
      if (before === undefined || (offset !== undefined && offset >= before.offset)) continue;
      const isExplained =
        offset !== undefined &&
        [`${key} ${offset}`, ANY].some((name) =>
          commits.get(name)?.mayEndAfter(before.operation.invoke.index, endOf(operation)),
        );
      if (isExplained) continue;
      const got = `${doneBy(operation, f)} returned ${offset ?? 'nothing'} for ${key}`;
      const since = `${doneBy(before.operation, before.operation.f)} had ${before.offset}`;
      const wording = inClauses(got, `, although ${since}`, ', and no later commit explains it');
      yield anomaly('committed-offset-back', wording, before.operation, operation);
    }
  }
}

/** The commits of one offset that may have happened, in the order of their invocation. */
class Commits {
  readonly #begins: number[] = [];
  /** The latest end of each commit and those before it. */
  readonly #ends: number[] = [];

  add(commit: Operation): void {
    this.#begins.push(commit.invoke.index);
    this.#ends.push(Math.max(endOf(commit), this.#ends.at(-1) ?? 0));
  }

  /** True if one of them ended after `after`, and began before `before`. */
  mayEndAfter(after: number, before: number): boolean {
    const begun = firstIndex(this.#begins.length, (at) => (this.#begins[at] as number) >= before);
    return begun > 0 && (this.#ends[begun - 1] as number) > after;
  }
}

/** The offsets that an operation commits. Undefined if only its answer would have them, and it got none. */
function committedBy(operation: Operation): ReadonlyMap<string, Exact> | undefined {
  const { invoke, completion } = operation;
  const asked = invoke.value ?? undefined;
  if (asked === undefined && !isOk(operation)) return undefined;
  return new Map(offsetsIn(asked ?? completion?.value, operation));
}

/** Stands for all keys and offsets. */
const ANY = '';

/** By key and offset. */
function commitsOf(operations: readonly Operation[]): ReadonlyMap<string, Commits> {
  const commits = new Map<string, Commits>();
  for (const operation of operations) {
    if (operation.f !== 'commit_offsets' || isRefused(operation)) continue;
    const offsets = committedBy(operation);
    const names =
      offsets === undefined ? [ANY] : [...offsets].map(([key, offset]) => `${key} ${offset}`);
    for (const name of names) {
      const known = commits.get(name) ?? new Commits();
      known.add(operation);
      commits.set(name, known);
    }
  }
  return commits;
}
