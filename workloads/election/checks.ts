/**
 * Checks a leader election whose leaders are recorded in ZooKeeper. In the order of zxids terms do not overlap. Each
 * record has a larger token than the records before it (`record-order`). Only the leader that was recorded last may
 * act (`deposed-leader-acted`), and only until it resigns (`resigned-leader-acted`). Reads of the record are checked too: a read at a zxid returns the newest record up
 * to there. A quorum read never returns an older record than one acknowledged before it began (`stale-leader`).
 *
 * No fault excuses these violations, because leaders act by writes that ZooKeeper itself fences. The leaders' beliefs
 * are checked like those of lock holders (holds.ts).
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { clientOf, Findings, field, textField, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { hexOf } from '../../src/systems/zookeeper/contract/hex.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { checkHoldProgress } from '../shared/checks/hold-progress.ts';
import { checkHolds, grantsOf, type HoldNames } from '../shared/checks/holds.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

const names: HoldNames = {
  name: 'leader',
  grants: new Map([['campaign', 'exclusive']]),
  uses: new Set(['act']),
  release: 'resign',
};

export const electionCheckers = checkersOf<Evidence>(
  {
    'leader-terms': 'only the client that was recorded last acts as leader',
    'leader-records': 'a read of the leader returns the current leader',
    'leader-grants': 'a leader is elected only after the previous term has ended',
    'leader-beliefs': 'two clients never both believe that they lead, unless a fault explains it',
    'leader-progress': 'after the faults end, a waiting candidate is elected if no client leads',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkElectionWorkload(evidence),
  layers,
);

export function checkElectionWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkTerms(operations),
    checkRecords(operations),
    ...checkHolds(evidence, grantsOf(operations, names), names),
    ...checkHoldProgress(evidence, operations, names),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

interface Step {
  readonly kind: 'record' | 'act';
  readonly entry: HistoryEntry;
  readonly operation: Operation;
  readonly token: bigint;
  readonly zxid: bigint;
}

function stepsOf(operations: readonly Operation[]): readonly Step[] {
  const steps = operations.flatMap((operation): Step[] => {
    const entry = operation.completion;
    const token = hexOf(field(entry?.value, 'token'));
    const zxid = hexOf(entry?.zxid);
    if (entry?.type !== 'ok' || token === undefined || zxid === undefined) return [];
    if (operation.f === 'campaign') return [{ kind: 'record', entry, operation, token, zxid }];
    return operation.f === 'act' ? [{ kind: 'act', entry, operation, token, zxid }] : [];
  });
  return steps.sort((a, b) => (a.zxid < b.zxid ? -1 : 1));
}

export function checkTerms(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  let newest: Step | undefined;
  for (const step of stepsOf(operations)) {
    findings.looked++;
    if (newest !== undefined && step.token < newest.token) {
      const [kind, what] =
        step.kind === 'act' ? ['deposed-leader-acted', 'acted'] : ['record-order', 'was recorded'];
      findings.add({
        kind,
        ...inClauses(
          `the leader with token ${formatHex(step.token)} (${clientOf(step.entry)}) ${what} at zxid ${formatHex(step.zxid)}, ${whenAndWhere(step.entry)}`,
          `, after the leader with token ${formatHex(newest.token)} (${clientOf(newest.entry)}) had been recorded`,
        ),
        entries: [newest.entry.index, step.entry.index],
        time: step.entry.time,
        zxid: formatHex(step.zxid),
      });
    } else newest = step;
  }
  for (const { f, completion } of operations) {
    if (f !== 'act-late' || completion === undefined) continue;
    if (field(completion.value, 'isRefused') !== false) continue;
    findings.add({
      kind: 'resigned-leader-acted',
      ...inClauses(
        `${clientOf(completion)} had resigned`,
        `, and still acted as the leader with token ${textField(completion.value, 'token')} at zxid ${completion.zxid}, ${whenAndWhere(completion)}`,
      ),
      entries: [completion.index],
      time: completion.time,
      ...(completion.zxid === undefined ? {} : { zxid: completion.zxid }),
    });
  }
  return findings.result('leader-terms', 'records and acts', 'Only the leader acted');
}

/** Reads of the record, by quorum or in the final phase. */
export function checkRecords(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const records = stepsOf(operations).filter(({ kind }) => kind === 'record');
  const candidacies = new Map(
    operations.flatMap(({ f, invoke, completion }) =>
      f === 'campaign' && completion?.error !== 'LockTimeout' ? [[invoke.op, invoke] as const] : [],
    ),
  );
  for (const { f, key, invoke, completion } of operations) {
    const isRecord = f === 'leader' || (f === 'final-read' && key === '/election');
    const header = hexOf(completion?.zxid);
    if (!isRecord || completion?.type !== 'ok' || header === undefined) continue;
    findings.looked++;
    const [id, hex] = (textField(completion.value, 'value') ?? '').split(' ');
    const token = hexOf(hex) ?? -1n;
    const add = (kind: string, why: string, entries: readonly number[]): void =>
      findings.add({
        kind,
        message:
          `${clientOf(completion)} read ${whenAndWhere(completion)} that ` +
          `${id === '' ? 'no client' : id} leads (token ${formatHex(token)}), ${why}`,
        entries: [...entries, completion.index],
        time: completion.time,
        zxid: formatHex(header),
      });
    const candidacy = candidacies.get(id);
    if (id !== '' && (candidacy === undefined || candidacy.index > completion.index)) {
      add('leader-from-nowhere', 'which was never a candidate', []);
    }
    const newer = records.find((record) => {
      const isDue = record.zxid <= header || record.entry.index < invoke.index;
      return isDue && record.token > token;
    });
    if (newer === undefined) continue;
    const why = `though ${clientOf(newer.entry)} had been recorded at ${formatHex(newer.zxid)}`;
    add('stale-leader', why, [newer.entry.index]);
  }
  return findings.result(
    'leader-records',
    'reads of the record',
    'Every read returned the leader of its time',
  );
}
