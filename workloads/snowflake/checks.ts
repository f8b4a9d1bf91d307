/**
 * Ids that clients make by themselves: no id is given twice, the ids of one maker grow, and no two blocks of a counter
 * overlap.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { clientOf, Findings, formatTime } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { snowflakeParts } from '../../src/client/core/recipes/snowflake.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const snowflakeCheckers = checkersOf<Evidence>(
  {
    'snowflake-ids':
      'no two generators produce the same id, and the ids of each generator increase',
    segments: 'no number is in two blocks',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkSnowflakeWorkload(evidence),
  layers,
);

export function checkSnowflakeWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkSnowflakeIds(operations),
    checkSegments(operations),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

interface Made {
  readonly maker: string;
  readonly entry: HistoryEntry;
}

export function checkSnowflakeIds(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const givenBy = new Map<string, Made>();
  const largest = new Map<string, { readonly id: string; readonly entry: HistoryEntry }>();
  const pairs = new Set<string>();
  for (const { f, completion: entry } of operations) {
    if (f !== 'make-ids' || entry?.type !== 'ok') continue;
    const { maker, ids } = entry.value as { readonly maker: string; readonly ids: string[] };
    for (const id of ids) {
      findings.looked++;
      const earlier = givenBy.get(id);
      givenBy.set(id, earlier ?? { maker, entry });
      const pair = `${earlier?.maker} ${maker}`;
      if (earlier !== undefined && !pairs.has(pair)) {
        pairs.add(pair);
        addTwice(findings, id, earlier, { maker, entry });
      }
      const before = largest.get(maker);
      if (before !== undefined && BigInt(before.id) > BigInt(id)) {
        findings.add({
          kind: 'smaller-id',
          message: `${clientOf(entry)} made the id ${id} after the larger ${before.id} (maker ${maker})`,
          entries: [before.entry.index, entry.index],
          time: entry.time,
        });
      }
      largest.set(maker, { id, entry });
    }
  }
  return findings.result(
    'snowflake-ids',
    'ids',
    'No id was generated twice, and the ids of each generator increased',
  );
}

function addTwice(findings: Findings, id: string, one: Made, other: Made): void {
  const { worker } = snowflakeParts(BigInt(id));
  const holder = ({ maker, entry }: Made): string =>
    `${clientOf(entry)} (maker ${maker}, until ${formatTime(entry.time)})`;
  findings.add({
    kind: 'id-given-twice',
    ...inClauses(
      `worker number ${worker} had two holders for the same time`,
      `: ${holder(one)} and ${holder(other)} both gave the id ${id}`,
    ),
    entries: [one.entry.index, other.entry.index],
    time: other.entry.time,
  });
}

interface Block {
  readonly first: number;
  readonly last: number;
  readonly entry: HistoryEntry;
}

export function checkSegments(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const blocks = operations.flatMap(({ f, completion: entry }): Block[] => {
    if (f !== 'take-segment' || entry?.type !== 'ok') return [];
    return [{ ...(entry.value as { first: number; last: number }), entry }];
  });
  blocks.sort((a, b) => a.first - b.first || a.entry.index - b.entry.index);
  let before: Block | undefined;
  for (const block of blocks) {
    findings.looked++;
    if (before !== undefined && before.last >= block.first) {
      const describe = ({ first, last, entry }: Block): string =>
        `${first} to ${last} for ${clientOf(entry)} at ${formatTime(entry.time)}`;
      findings.add({
        kind: 'segment-overlap',
        ...inClauses(
          `the number ${block.first} is in two blocks`,
          `: ${describe(before)}`,
          `, and ${describe(block)}`,
        ),
        entries: [before.entry.index, block.entry.index],
        time: block.entry.time,
      });
    }
    if (before === undefined || block.last > before.last) before = block;
  }
  return findings.result('segments', 'blocks', 'No two blocks overlap');
}
