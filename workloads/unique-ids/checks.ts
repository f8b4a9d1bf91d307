/**
 * Ids from one source: each is given once, and they grow with the zxids of their creation and with real time.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { clientOf, Findings, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { hexOf } from '../../src/systems/zookeeper/contract/hex.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const uniqueIdsCheckers = checkersOf<Evidence>(
  {
    'unique-ids': 'no id is returned twice, and later ids are larger',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkUniqueIdsWorkload(evidence),
  layers,
);

export function checkUniqueIdsWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkUniqueIds(operations),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

interface Given {
  readonly operation: Operation;
  readonly entry: HistoryEntry;
  readonly id: number;
  readonly zxid: bigint;
}

export function checkUniqueIds(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const byKey = new Map<string | undefined, Given[]>();
  for (const operation of operations) {
    const entry = operation.completion;
    const zxid = hexOf(entry?.zxid);
    if (operation.f !== 'next-id' || entry?.type !== 'ok' || zxid === undefined) continue;
    const given = byKey.get(operation.key) ?? [];
    given.push({ operation, entry, id: Number(entry.value), zxid });
    byKey.set(operation.key, given);
    findings.looked++;
  }
  for (const given of byKey.values()) {
    judgeDuplicates(findings, given);
    judgeZxids(findings, given);
    judgeTime(findings, given);
  }
  return findings.result('unique-ids', 'ids', 'No id was returned twice, and later ids are larger');
}

function judgeDuplicates(findings: Findings, given: readonly Given[]): void {
  const first = new Map<number, Given>();
  for (const one of given) {
    const known = first.get(one.id);
    first.set(one.id, known ?? one);
    if (known !== undefined) add(findings, 'duplicate-id', known, one, 'the same id');
  }
}

function judgeZxids(findings: Findings, given: readonly Given[]): void {
  const inOrder = [...given].sort((a, b) => (a.zxid < b.zxid ? -1 : 1));
  for (const [place, one] of inOrder.entries()) {
    const before = inOrder[place - 1];
    if (before === undefined || before.id <= one.id) continue;
    add(findings, 'ids-against-zxids', before, one, 'the later zxid got the smaller id');
  }
}

/** A request that is sent after another one was answered gets a larger id. */
function judgeTime(findings: Findings, given: readonly Given[]): void {
  const byEnd = [...given].sort((a, b) => a.entry.index - b.entry.index);
  const byStart = [...given].sort((a, b) => a.operation.invoke.index - b.operation.invoke.index);
  let largest: Given | undefined;
  let next = 0;
  for (const one of byStart) {
    for (let before = byEnd[next]; before !== undefined; before = byEnd[++next]) {
      if (before.entry.index > one.operation.invoke.index) break;
      if (largest === undefined || before.id > largest.id) largest = before;
    }
    if (largest === undefined || largest.id <= one.id) continue;
    add(findings, 'ids-against-time', largest, one, 'the later request got the smaller id');
  }
}

function add(findings: Findings, kind: string, one: Given, other: Given, why: string): void {
  const describeId = ({ id, entry, zxid }: Given): string =>
    `${id} (zxid ${formatHex(zxid)}) for ${clientOf(entry)} ${whenAndWhere(entry)}`;
  findings.add({
    kind,
    ...inClauses(
      `${one.operation.key} gave ${describeId(one)} and ${describeId(other)}`,
      `: ${why}`,
    ),
    entries: [one.entry.index, other.entry.index],
    time: other.entry.time,
    zxid: formatHex(other.zxid),
  });
}
