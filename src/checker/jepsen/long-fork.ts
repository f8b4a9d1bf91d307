/**
 * Each key is written once, and each read covers a whole group of keys. A fork is a pair of reads
 * in which each read sees a write that the other does not see. Parallel snapshot isolation allows this.
 * A read's value is a list of `[key, value]`, with null for unwritten keys.
 *
 * Without a fork, each read of a group includes all reads that see fewer keys. So the reads are sorted by the
 * number of keys they see, and only neighbours are compared. Two groups that overlap are judged together, on the keys
 * that they share. Jepsen: tests/long-fork.
 */

import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { withPairs } from '../input/fork-pairs.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { factsOf, isOk, isRefused, listOf, nameOf, operationText } from './elements.ts';

interface Group {
  readonly keys: ReadonlySet<string>;
  readonly reads: GroupRead[];
}

interface GroupRead {
  readonly operation: Operation;
  /** Value of each key that the read saw as written. */
  readonly seen: ReadonlyMap<string, string>;
}

/** Finds pairs of reads of which each sees a write that the other does not see. */
export function checkLongFork(operations: readonly Operation[]): CheckResult {
  return admit('long-fork', operations, (own) => judgeLongFork(own.map(withPairs)));
}

function judgeLongFork(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  judgeWrites(findings, operations);
  const groups = new Map<string, Group>();
  for (const operation of operations) {
    if (operation.f !== 'read' || !isOk(operation)) continue;
    findings.looked++;
    const pairs = listOf(operation.completion?.value).map(listOf);
    const keys = pairs.map(([key]) => nameOf(key)).sort();
    const written = pairs.filter(([, value]) => value !== null && value !== undefined);
    const seen = new Map(written.map(([key, value]) => [nameOf(key), nameOf(value)]));
    const name = keys.join();
    const group: Group = groups.get(name) ?? { keys: new Set(keys), reads: [] };
    group.reads.push({ operation, seen });
    groups.set(name, group);
  }
  for (const { reads } of groups.values()) judgeGroup(findings, reads);
  for (const [one, other] of overlapping(groups.values())) {
    judgeGroup(findings, [...readsOn(one, other.keys), ...readsOn(other, one.keys)]);
  }
  return findings.result('long-fork', 'reads', 'All reads see the writes in one order');
}

function* overlapping(groups: Iterable<Group>): Generator<readonly [Group, Group]> {
  const byKey = new Map<string, Group[]>();
  for (const group of groups) {
    const others = new Set<Group>();
    for (const key of group.keys) {
      const earlier = byKey.get(key) ?? [];
      for (const other of earlier) others.add(other);
      earlier.push(group);
      byKey.set(key, earlier);
    }
    for (const other of others) yield [other, group];
  }
}

const readsOn = ({ reads }: Group, keys: ReadonlySet<string>): readonly GroupRead[] =>
  reads.map(({ operation, seen }) => ({
    operation,
    seen: new Map([...seen].filter(([key]) => keys.has(key))),
  }));

function judgeWrites(findings: Findings, operations: readonly Operation[]): void {
  const writers = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.f !== 'write' || isRefused(operation)) continue;
    const key = nameOf(listOf(operation.invoke.value)[0]);
    const before = writers.get(key);
    if (before === undefined) writers.set(key, operation);
    else findings.leaveOpen(`key ${key} is written more than once, nothing can be said of forks`);
  }
}

function judgeGroup(findings: Findings, reads: readonly GroupRead[]): void {
  const sorted = [...reads].sort((a, b) => a.seen.size - b.seen.size);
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
