/**
 * Checks recipes for clients that meet. What a client did is known in the order of zxids (`workloads/coordination/workload.ts`), so
 * that no clock is compared.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { clientOf, Findings, field, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { parseHex } from '../../src/wire/zxid.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

/** Leases of each semaphore. */
export const PERMITS = 2;
/** So many clients begin together. */
export const MEMBERS = 3;

export const coordinationCheckers = checkersOf<Evidence>(
  {
    permits: 'a semaphore never has more holders than permits',
    barriers:
      'no client passes a closed barrier, and the members of a double barrier begin and end together',
    'noticed-changes':
      'a recipe works in any directory, and notices every change that it waits for',
    'left-behind': 'a client that finishes or abandons a recipe leaves no znode behind',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkCoordinationWorkload(evidence),
  layers,
);

export function checkCoordinationWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkPermits(operations),
    checkBarriers(operations),
    checkNoticedChanges(operations),
    checkLeftBehind(operations),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

/** Two zxids. */
interface Span {
  readonly key: string;
  readonly entry: HistoryEntry;
  readonly from: bigint;
  readonly until: bigint;
}

function spansOf(
  operations: readonly Operation[],
  fs: readonly string[],
  name: 'held' | 'passed',
): readonly Span[] {
  return operations.flatMap(({ f, key = '', completion: entry }): Span[] => {
    const span = field(entry?.value, name);
    if (!fs.includes(f) || entry?.type !== 'ok' || !Array.isArray(span)) return [];
    const [from = 0n, until = 0n] = span.map((zxid) => parseHex(String(zxid)));
    return [{ key, entry, from, until }];
  });
}

const who = ({ entry }: Pick<Span, 'entry'>): string =>
  `${clientOf(entry)} (${whenAndWhere(entry)})`;

export function checkPermits(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const holds = spansOf(operations, ['share'], 'held');
  for (const last of holds) {
    findings.looked++;
    const together = holds.filter(
      ({ key, from, until }) => key === last.key && from <= last.from && last.from <= until,
    );
    if (together.length <= PERMITS) continue;
    findings.add({
      kind: 'too-many-holders',
      message: `${together.map(who).join(', ')} held ${last.key} together, which has ${PERMITS} permits`,
      entries: together.map(({ entry }) => entry.index),
      time: last.entry.time,
    });
  }
  return findings.result('permits', 'leases', 'There were never more holders than permits');
}

export function checkBarriers(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const closed = spansOf(operations, ['gate', 'meet'], 'held');
  for (const pass of spansOf(operations, ['gate', 'meet'], 'passed')) {
    findings.looked++;
    const keeper = closed.find(({ key, entry, from, until }) => {
      const isOther = key === pass.key && entry !== pass.entry;
      return isOther && from <= pass.from && pass.until <= until;
    });
    if (keeper === undefined) continue;
    findings.add({
      kind: 'passed-early',
      ...inClauses(`${who(pass)} passed ${pass.key}`, `, which ${who(keeper)} kept closed`),
      entries: [keeper.entry.index, pass.entry.index],
      time: pass.entry.time,
    });
  }
  const meetings = operations.filter(({ f }) => f === 'meet');
  for (const { key, completion: entry } of meetings) {
    const begun = parseHex(String(field(entry?.value, 'begun')));
    if (entry?.type !== 'ok' || begun === undefined) continue;
    // Of a client that gave up it is not known when it arrived.
    const present = meetings.filter((other) => {
      const arrived = parseHex(String(field(other.completion?.value, 'arrived')));
      const mayBeThere = other.invoke.index < entry.index && (arrived ?? 0n) < begun;
      return other.key === key && mayBeThere;
    });
    if (present.length >= MEMBERS) continue;
    findings.add({
      kind: 'begun-early',
      message: `${who({ entry })} began at ${key} with ${present.length} members of ${MEMBERS}`,
      entries: present.map(({ invoke }) => invoke.index),
      time: entry.time,
    });
  }
  return findings.result('barriers', 'clients that passed', 'No client passed a closed barrier');
}

export function checkNoticedChanges(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  for (const { f, key, invoke, completion: entry } of operations) {
    if (f === 'tidy' || f.startsWith('final-') || entry?.type !== 'ok') continue;
    findings.looked++;
    const wrong = field(entry.value, 'wrong');
    if (wrong === undefined) continue;
    findings.add({
      kind: 'change-not-noticed',
      ...inClauses(`the recipe ${f} of ${who({ entry })} at ${key} went wrong`, `: ${wrong}`),
      entries: [invoke.index, entry.index],
      time: entry.time,
    });
  }
  return findings.result('noticed-changes', 'recipes', 'Every recipe noticed what it waited for');
}

export function checkLeftBehind(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  for (const { f, completion: entry } of operations) {
    if (f !== 'tidy' || entry?.type !== 'ok') continue;
    findings.looked++;
    const left = field(entry.value, 'left');
    if (!Array.isArray(left) || left.length === 0) continue;
    findings.add({
      kind: 'node-left-behind',
      ...inClauses(`${who({ entry })} had ended all recipes`, `, and still had ${left.join(', ')}`),
      entries: [entry.index],
      time: entry.time,
    });
  }
  return findings.result('left-behind', 'looks at own nodes', 'No client left a node behind');
}
