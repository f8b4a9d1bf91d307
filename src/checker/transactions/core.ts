/**
 * Reduces a contradiction among many transactions to a few that contradict each other. Transactions and reads
 * are left out as long as the rest still has no order. Leaving them out cannot create a new contradiction,
 * because an order that explains all of them also explains the rest. Every step is searched again, with only the
 * facts that its own transactions show. So a core is a violation by itself.
 */
import type { History } from '../history/columns.ts';
import { DEFAULT_BUDGET, Meter, SearchStopped } from '../linearizability/budget.ts';
import { findOrder } from './ordering.ts';
import type { Rules } from './rules.ts';
import {
  BEGINNING,
  beginningOf,
  type Read,
  Recovered,
  range,
  UNPLACED,
  type Version,
} from './versions.ts';

const MAX_STEPS = 1_000_000;

/**
 * `recovered` has no order, and the search found cycles `among` these transactions. The search for unnecessary ones
 * has a budget. When the budget is spent, the core may contain more than necessary.
 */
export function coreOf(
  history: History,
  recovered: Recovered,
  among: readonly number[],
  rules: Rules,
): Recovered {
  const meter = new Meter({ ...DEFAULT_BUDGET, maxSteps: MAX_STEPS });
  const suspects = withEvidence(recovered, among);
  let core = hasOrder(history, suspects, rules) ? recovered : suspects;
  const shrinkTo = (rest: Recovered): void => {
    const found = findOrder(history, rest, rules, meter);
    if (found.isPossible) return;
    core = rest;
    const fewer = withEvidence(rest, found.among);
    if (fewer.count < rest.count) shrinkTo(fewer);
  };
  try {
    shrinkTo(core);
    for (let size = core.count >> 1; size > 0; size >>= 1) {
      for (let end = core.count; end > 0;) {
        const begin = end - size;
        shrinkTo(
          restrict(
            core,
            range(0, core.count).filter((at) => at < begin || at >= end),
          ),
        );
        end = Math.min(begin, core.count);
      }
    }
    for (const part of partsOf(core)) shrinkTo(restrict(core, range(0, core.count), part));
  } catch (thrown) {
    if (!(thrown instanceof SearchStopped)) throw thrown;
  }
  return core;
}

/** True if the transactions of a core have an order. A core is small, so the default budget is enough. */
export function hasOrder(history: History, core: Recovered, rules: Rules): boolean {
  return findOrder(history, core, rules, new Meter(DEFAULT_BUDGET)).isPossible;
}

/**
 * Some transactions, and those that their dependencies rest on: the writers of what they read, and for each list a
 * reader that shows the order of their appends.
 */
export function withEvidence(recovered: Recovered, among: readonly number[]): Recovered {
  const kept = new Set(among);
  const keepWriters = (read: Read): void => {
    for (const version of recovered.sourcesOf(read)) kept.add(recovered.writerOf(version));
  };
  const lastPlaces = new Map<number, number>();
  for (const node of among) {
    for (const read of recovered.readsOf(node)) keepWriters(read);
    for (const version of recovered.writesOf(node)) {
      const [key, place] = [recovered.keyOf(version), recovered.placeOf(version)];
      if (place !== UNPLACED) lastPlaces.set(key, Math.max(place, lastPlaces.get(key) ?? 0));
    }
  }
  for (const { reader, read } of shortestReads(recovered, lastPlaces)) {
    kept.add(reader);
    keepWriters(read);
  }
  kept.delete(BEGINNING);
  return restrict(
    recovered,
    [...kept].sort((a, b) => a - b),
  );
}

/** For each key, the shortest read that reaches a place. */
function shortestReads(
  recovered: Recovered,
  places: ReadonlyMap<number, number>,
): Iterable<{ readonly reader: number; readonly read: Read }> {
  const found = new Map<number, { reader: number; read: Read; reach: number }>();
  for (let reader = 0; reader < recovered.count; reader++) {
    for (const read of recovered.readsOf(reader)) {
      const [key, reach] = [recovered.keyOfRead(read), recovered.reachOf(read)];
      if (reach < (places.get(key) ?? UNPLACED)) continue;
      if (reach < (found.get(key)?.reach ?? UNPLACED)) found.set(key, { reader, read, reach });
    }
  }
  return found.values();
}

/** The reads or the writes of one transaction on one key. */
interface Part {
  readonly row: number;
  readonly name: unknown;
  readonly isWrite: boolean;
}

const partsOf = (core: Recovered): readonly Part[] =>
  range(0, core.count).flatMap((node) => {
    const row = core.rowOf(node);
    const partOf = (key: number, isWrite: boolean): Part => ({
      row,
      name: core.keys[key],
      isWrite,
    });
    return [
      ...core.readsOf(node).map((read) => partOf(core.keyOfRead(read), false)),
      ...core.writesOf(node).map((version) => partOf(core.keyOf(version), true)),
    ];
  });

/**
 * Some of the transactions, with only those reads that saw their writes, and only the order of versions that these
 * reads show. One more read or write can be left out.
 */
function restrict(whole: Recovered, kept: readonly number[], spared?: Part): Recovered {
  const isSpared = (node: number, key: number, isWrite: boolean): boolean =>
    spared?.row === whole.rowOf(node) &&
    spared.name === whole.keys[key] &&
    spared.isWrite === isWrite;
  const part = new Recovered(whole.microsOf);
  const copies = new Map<Version, Version>();
  const written = new Map<number, Version[]>();
  for (const node of kept) {
    part.addTransaction(whole.rowOf(node));
    for (const version of whole.writesOf(node)) {
      const key = whole.keyOf(version);
      if (isSpared(node, key, true)) continue;
      if (!written.has(key)) {
        written.set(key, []);
        copies.set(beginningOf(key), beginningOf(part.addKey(whole.keys[key])));
      }
      written.get(key)?.push(version);
      copies.set(version, part.addWrite(part.keyOf(copies.get(beginningOf(key)) as Version)));
    }
  }
  for (const versions of written.values()) {
    versions.sort((a, b) => whole.placeOf(a) - whole.placeOf(b));
  }
  for (const [reader, node] of kept.entries()) {
    for (const read of whole.readsOf(node)) {
      const key = whole.keyOfRead(read);
      const sources = whole.sourcesOf(read).map((version) => copies.get(version));
      if (sources.includes(undefined) || isSpared(node, key, false)) continue;
      let reach = 0;
      for (const version of written.get(key) ?? []) {
        if (whole.placeOf(version) > whole.reachOf(read)) break;
        part.placeNext(copies.get(version) as Version);
        reach++;
      }
      part.setReach(part.addRead(reader, whole.microOf(read), sources as Version[]), reach);
    }
  }
  return part;
}
