/**
 * Each key is written once, and each read covers a whole group of keys. A fork is a pair of reads
 * in which each read sees a write that the other does not see. Parallel snapshot isolation allows this.
 * A read's value is a list of `[key, value]`, with null for unwritten keys.
 *
 * Without a fork, each read of a group includes all reads that see fewer keys. So the reads are sorted by the
 * number of keys they see, and only neighbours are compared. Two groups that overlap are judged together, on the keys
 * that they share. Jepsen: tests/long-fork.
 */

import { Chains } from '../history/chains.ts';
import { PackedLists } from '../history/packed-lists.ts';
import { Values } from '../history/values.ts';
import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { withPairs } from '../input/fork-pairs.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { type ShortName, shortNameOf } from './by-value.ts';
import { factsOf, isOk, isRefused, listOf, operationText } from './elements.ts';

interface GroupRead {
  readonly operation: Operation;
  /** Value of each key that the read saw as written. */
  readonly seen: ReadonlyMap<ShortName, ShortName>;
}

/** Finds pairs of reads of which each sees a write that the other does not see. */
export function checkLongFork(operations: readonly Operation[]): CheckResult {
  return admit('long-fork', operations, (own) => judgeLongFork(own.map(withPairs)));
}

function judgeLongFork(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const keys = new Values();
  judgeWrites(findings, operations, keys);
  // A group is the sorted list of the ids of its keys. Its reads are unpacked only while it is judged, to save memory.
  const groups = new PackedLists(keys);
  const rows = new Chains();
  operations.forEach((operation, row) => {
    if (operation.f !== 'read' || !isOk(operation)) return;
    findings.looked++;
    const ids = pairsOf(operation).map((pair) => keys.idOf(shortNameOf(pair[0])));
    rows.add(groups.numberOf(ids.sort((a, b) => a - b)), row);
  });
  const idsOf = (group: number): number[] => groups.at(group) as number[];
  const readsOf = (group: number, among?: ReadonlySet<unknown>): GroupRead[] =>
    rows.of(group).map((row) => groupReadOf(operations[row] as Operation, among));
  const namesOf = (group: number): Set<unknown> => new Set(idsOf(group).map((id) => keys.at(id)));
  for (let group = 0; group < groups.count; group++) judgeGroup(findings, readsOf(group));
  const groupsByKey = new Chains();
  for (let group = 0; group < groups.count; group++) {
    const ids = idsOf(group);
    const shared = ids.filter((id) => groupsByKey.has(id));
    if (shared.length > 0) {
      shared.sort((a, b) => (`${keys.at(a)}` < `${keys.at(b)}` ? -1 : 1));
      for (const other of new Set(shared.flatMap((id) => groupsByKey.of(id)))) {
        judgeGroup(findings, [
          ...readsOf(other, namesOf(group)),
          ...readsOf(group, namesOf(other)),
        ]);
      }
    }
    for (const id of ids) groupsByKey.add(id, group);
  }
  return findings.result('long-fork', 'reads', 'All reads see the writes in one order');
}

const pairsOf = ({ completion }: Operation): readonly (readonly unknown[])[] =>
  listOf(completion?.value) as readonly unknown[][];

/** `among`: only these keys count. */
function groupReadOf(operation: Operation, among?: ReadonlySet<unknown>): GroupRead {
  const seen = new Map<ShortName, ShortName>();
  for (const [key, value] of pairsOf(operation)) {
    if (value === null || value === undefined) continue;
    const name = shortNameOf(key);
    if (among?.has(name) !== false) seen.set(name, shortNameOf(value));
  }
  return { operation, seen };
}

/** `keys` is empty at first, so a key that it knows has been written. */
function judgeWrites(findings: Findings, operations: readonly Operation[], keys: Values): void {
  for (const operation of operations) {
    if (operation.f !== 'write' || isRefused(operation)) continue;
    const key = shortNameOf(listOf(operation.invoke.value)[0]);
    const known = keys.size;
    if (keys.idOf(key) >= known) continue;
    findings.leaveOpen(`key ${key} is written more than once, so long forks cannot be detected`);
  }
}

function judgeGroup(findings: Findings, reads: readonly GroupRead[]): void {
  const sorted = reads.toSorted((a, b) => a.seen.size - b.seen.size);
  let before: GroupRead | undefined;
  for (const read of sorted) {
    if (before !== undefined) compare(findings, before, read);
    before = read;
  }
}

/** `less` sees at most as many keys as `more`. It must not see a key that `more` does not see. */
function compare(findings: Findings, less: GroupRead, more: GroupRead): void {
  for (const [key, value] of less.seen) {
    const other = more.seen.get(key);
    if (other === value) continue;
    const facts = factsOf(more.operation);
    const entries = [...factsOf(less.operation).entries, ...facts.entries];
    const both = `${operationText(less.operation)} and ${operationText(more.operation)}`;
    if (other !== undefined) {
      const message = `${both} saw ${value} and ${other} as the one value of key ${key}`;
      findings.add({ ...facts, entries, kind: 'two-values-of-one-write', message });
      return;
    }
    const unseen = [...more.seen.keys()].find((name) => !less.seen.has(name));
    const wording = inClauses(
      `${both} forked`,
      `: only the first saw key ${key}, only the second key ${unseen}`,
    );
    findings.add({ ...facts, entries, kind: 'long-fork', ...wording });
    return;
  }
}
