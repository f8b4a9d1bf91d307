/**
 * Checks NameNodes of which one is active, and the edit log that they share (`edit-log`):
 *
 *  - `old-epoch-written`: a majority of the journals took an edit although it had promised a newer epoch to another
 *    NameNode. The clients show it if that one was active before the edit began, also without the journals' own account.
 *  - `edit-written-twice`: two committed edits have one transaction id.
 *  - `edit-lost`: a committed edit is not in the recovered log at its transaction id.
 *  - `refused-edit-recovered`: the log has an edit that all journals had refused.
 *  - `log-gap`: transaction ids are missing in the recovered log, or journals have different edits for one.
 *
 * And the fencing of the earlier active NameNode (`fencing`):
 *
 *  - `fencing-skipped`: a controller made its NameNode active and did not fence the one that was active before, though that
 *    one had not quit in good order.
 *  - `active-not-fenced`: a NameNode served a read as the active one after another one had become active. If the request
 *    to stand by did not reach it, that is excused and counted: it may answer reads until its next edit, as Hadoop's
 *    documentation admits.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { pairOperations } from '../../src/checker/pairing.ts';
import { Findings, field, formatTime, textField } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { stableRecovery } from '../../src/systems/zookeeper/facts/stable-periods.ts';
import { checkHolds, grantsOf, type HoldNames } from '../shared/checks/holds.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';
import { SEGMENT_START } from './edit-log.ts';

const names: HoldNames = {
  name: 'lock',
  grants: new Map([['stand', 'exclusive']]),
  uses: new Set(),
  release: 'quit',
};

export const hotStandbyCheckers = checkersOf<Evidence>(
  {
    'edit-log':
      'the shared log has one writer at a time, and keeps every committed edit in its place',
    fencing: 'a NameNode that was replaced does not stay active, unless a fault explains it',
    'lock-grants': 'a lock is granted only after all conflicting grants have ended',
    failover: 'after the faults end, a NameNode becomes active',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkHotStandbyWorkload(evidence),
  layers,
);

export function checkHotStandbyWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkEditLog(operations),
    checkFencing(operations),
    ...checkHolds(evidence, grantsOf(operations, names), names).slice(0, 1),
    ...checkFailover(evidence, operations),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

/** An answer of an active NameNode. */
interface Act {
  readonly f: string;
  readonly id: string;
  readonly name: string;
  /** The czxid of the lock with which it became active. */
  readonly since: bigint;
  readonly epoch: number;
  readonly txid: number;
  readonly excuse: string | undefined;
  readonly invoke: HistoryEntry;
  readonly entry: HistoryEntry;
}

/** In the order of their answers. */
function actsOf(operations: readonly Operation[], type: HistoryEntry['type']): readonly Act[] {
  const acts = operations.flatMap(({ f, invoke, completion: entry }): readonly Act[] => {
    const name = textField(entry?.value, 'name');
    const since = textField(entry?.value, 'since');
    const epoch = field(entry?.value, 'epoch');
    const txid = field(entry?.value, 'txid');
    if (entry?.type !== type || name === undefined || since === undefined) return [];
    if (typeof epoch !== 'number' || typeof txid !== 'number') return [];
    const excuse = textField(entry.value, 'excuse');
    const id = invoke.op ?? '';
    return [{ f, id, name, since: BigInt(since), epoch, txid, excuse, invoke, entry }];
  });
  return acts.sort((a, b) => a.entry.index - b.entry.index);
}

const isEdit = ({ f }: Act): boolean => f === 'edit';

/** The first NameNode that became active in a newer epoch before this one began to act. */
function successorOf(act: Act, stands: readonly Act[]): Act | undefined {
  return stands.find(({ epoch, entry }) => epoch > act.epoch && entry.index < act.invoke.index);
}

const standsOf = (acts: readonly Act[]): readonly Act[] => acts.filter(({ f }) => f === 'stand');

const describeWriter = ({ name, epoch, entry }: Act): string =>
  `${name} (epoch ${epoch}, completed at ${formatTime(entry.time)})`;

export function checkEditLog(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const acts = actsOf(operations, 'ok');
  const edits = acts.filter(isEdit);
  const refused = new Set(
    actsOf(operations, 'fail')
      .filter(isEdit)
      .map(({ id }) => id),
  );
  findings.looked = edits.length;
  const written = new Map<number, Act>();
  for (const edit of edits) {
    if (edit.entry.node === undefined) findings.count('edits while cut off from ZooKeeper');
    judgeEpoch(findings, edit, standsOf(acts));
    const other = written.get(edit.txid);
    if (other !== undefined) {
      findings.add({
        kind: 'edit-written-twice',
        ...inClauses(
          `edit ${edit.txid} was written twice`,
          `: by ${describeWriter(other)} and by ${describeWriter(edit)}`,
        ),
        entries: [other.entry.index, edit.entry.index],
        time: edit.entry.time,
      });
    }
    written.set(edit.txid, other ?? edit);
  }
  const finals = operations.flatMap(({ f, completion }) =>
    f === 'final-log' && completion?.type === 'ok' ? [completion] : [],
  );
  for (const final of finals) judgeRecovered(findings, final, acts, refused);
  if (edits.length > 0 && finals.length === 0) {
    findings.leaveOpen('the log was not recovered at the end, so lost edits would not be seen');
  }
  return findings.result('edit-log', 'edits', 'Every edit has one writer and is in the log');
}

function judgeEpoch(findings: Findings, edit: Act, stands: readonly Act[]): void {
  // A NameNode takes its epoch a moment before it is active.
  const promised = field(edit.entry.value, 'promised');
  const successor = successorOf(edit, stands);
  if (successor === undefined && promised === undefined) return;
  const epoch = successor?.epoch ?? field(promised, 'epoch');
  const name = successor?.name ?? textField(promised, 'name') ?? 'another name node';
  findings.add({
    kind: 'old-epoch-written',
    ...inClauses(
      `${edit.name} wrote edit ${edit.txid} in epoch ${edit.epoch} at ${formatTime(edit.entry.time)}`,
      `, but the journals had promised epoch ${epoch} to ${name} before`,
      ': they took an edit of an old epoch',
    ),
    entries: [
      ...(successor === undefined ? [] : [successor.entry.index]),
      edit.invoke.index,
      edit.entry.index,
    ],
    time: edit.entry.time,
  });
}

interface Recovered {
  readonly edits: ReadonlyMap<number, string>;
  /** The first transaction id that is missing or there twice. */
  readonly brokenAt: number | undefined;
}

function recoveredOf(value: unknown): Recovered {
  const edits = new Map<number, string>();
  const segments = field(value, 'segments') as readonly { first: number; edits: string[] }[];
  let next = 1;
  let brokenAt: number | undefined;
  for (const segment of segments) {
    if (segment.first !== next) brokenAt ??= Math.min(next, segment.first);
    for (const [index, edit] of segment.edits.entries()) edits.set(segment.first + index, edit);
    next = segment.first + segment.edits.length;
  }
  return { edits, brokenAt };
}

/** Whether the log's edit at this place is of this act. A NameNode begins a segment just before it becomes active. */
function isIn(act: Act, txid: number, edit: string | undefined): boolean {
  return edit === SEGMENT_START ? act.f === 'stand' && act.txid === txid + 1 : act.id === edit;
}

function judgeRecovered(
  findings: Findings,
  final: HistoryEntry,
  acts: readonly Act[],
  refused: ReadonlySet<string>,
): void {
  const { edits, brokenAt } = recoveredOf(final.value);
  for (const edit of acts.filter(isEdit)) {
    const found = edits.get(edit.txid);
    if (found === edit.id) continue;
    const other = acts.find((act) => isIn(act, edit.txid, found));
    const instead =
      found === undefined
        ? 'no edit'
        : other === undefined
          ? 'one of an unknown writer'
          : found === SEGMENT_START
            ? `the beginning of the segment of ${describeWriter(other)}`
            : `that of ${describeWriter(other)}`;
    findings.add({
      kind: 'edit-lost',
      ...inClauses(
        `edit ${edit.txid} of ${describeWriter(edit)} is lost`,
        `: the recovered log has ${instead} in its place`,
      ),
      entries: [...(other === undefined ? [] : [other.entry.index]), edit.entry.index, final.index],
      time: edit.entry.time,
    });
  }
  for (const [txid, id] of edits) {
    if (!refused.has(id)) continue;
    findings.add({
      kind: 'refused-edit-recovered',
      message: `the recovered log has the edit ${id} at ${txid}, which all journals had refused`,
      entries: [final.index],
      time: final.time,
    });
  }
  if (brokenAt === undefined) return;
  findings.add({
    kind: 'log-gap',
    message: `the recovered log is not a contiguous sequence of edits: it breaks at transaction id ${brokenAt}`,
    entries: [final.index],
    time: final.time,
  });
}

export function checkFencing(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const acts = actsOf(operations, 'ok');
  const stands = standsOf(acts);
  judgeSkipped(findings, operations, stands);
  for (const read of acts) {
    if (read.f !== 'read') continue;
    findings.looked++;
    // A slow one may take a newer epoch although it has lost the lock. That deposes the holder of the lock.
    const successor = successorOf(
      read,
      stands.filter(({ since }) => since > read.since),
    );
    if (successor === undefined) continue;
    if (read.excuse !== undefined) {
      findings.count(`reads answered by a deposed name node: ${read.excuse}`);
      continue;
    }
    findings.add({
      kind: 'active-not-fenced',
      ...inClauses(
        `${read.name} (epoch ${read.epoch}) served a read as the active name node at ${formatTime(read.entry.time)}`,
        `, but ${successor.name} had become active in epoch ${successor.epoch} at ${formatTime(successor.entry.time)}`,
        `: no controller had fenced ${read.name}`,
      ),
      entries: [successor.entry.index, read.invoke.index, read.entry.index],
      time: read.entry.time,
    });
  }
  return findings.result(
    'fencing',
    'reads',
    'No name node stayed active after it was replaced, unless a fault explains it',
  );
}

/** Errors of attempts that ended before the controller left its breadcrumb. */
const endedEarly: ReadonlySet<string | undefined> = new Set([
  'OtherActive',
  'AlreadyHeld',
  'FencingFailed',
  'NotConnected',
]);

function judgeSkipped(
  findings: Findings,
  operations: readonly Operation[],
  stands: readonly Act[],
): void {
  const tokenOf = ({ entry }: Act): bigint => BigInt(textField(entry.value, 'token') ?? 0);
  const inOrder = [...stands].sort((a, b) => (tokenOf(a) < tokenOf(b) ? -1 : 1));
  for (const [place, next] of inOrder.entries()) {
    const earlier = inOrder[place - 1];
    if (earlier === undefined || earlier.name === next.name) continue;
    if (field(next.entry.value, 'earlier') !== undefined) continue;
    const isExplained = operations.some(({ f, invoke, completion }) => {
      if (invoke.index >= next.entry.index || invoke.index === next.invoke.index) return false;
      if ((completion?.index ?? Number.POSITIVE_INFINITY) < earlier.entry.index) return false;
      // It may have quit in good order, or an attempt of the next one may have fenced it already.
      return f === 'quit'
        ? invoke.client === earlier.invoke.client && !needsFencing(invoke)
        : f === 'stand' &&
            invoke.client === next.invoke.client &&
            completion?.type !== 'ok' &&
            !endedEarly.has(completion?.error);
    });
    if (isExplained) continue;
    findings.add({
      kind: 'fencing-skipped',
      ...inClauses(
        `${next.name} became active in epoch ${next.epoch} at ${formatTime(next.entry.time)} and did not fence ${earlier.name}`,
        `, which was active since epoch ${earlier.epoch} and had not quit in good order`,
      ),
      entries: [earlier.entry.index, next.invoke.index, next.entry.index],
      time: next.entry.time,
    });
  }
}

const needsFencing = ({ value }: HistoryEntry): boolean => field(value, 'needsFencing') === true;

/** Only a run that was long enough after the heal owes a NameNode that becomes active. */
const OWED_AFTER_NS = 10e9;

function checkFailover(
  evidence: ServerEvidence,
  operations: readonly Operation[],
): readonly CheckResult[] {
  const phase = stableRecovery(evidence);
  if (phase === undefined) return [];
  const findings = new Findings();
  const stands = operations.filter(({ f, invoke }) => f === 'stand' && invoke.time >= phase.from);
  findings.looked = operations.filter(({ f }) => f === 'stand').length;
  const isOwed = phase.until - phase.from >= Math.max(OWED_AFTER_NS, 3 * phase.timeoutNs);
  if (isOwed && stands.length > 0 && !stands.some(({ completion }) => completion?.type === 'ok')) {
    findings.add({
      kind: 'no-active-name-node',
      ...inClauses(
        `no name node became active from ${formatTime(phase.from)} to ${formatTime(phase.until)} in ${stands.length} attempts`,
        ', though every server served without a fault',
      ),
      entries: stands.map(({ invoke }) => invoke.index).slice(0, 20),
      time: phase.from,
    });
  }
  return [findings.result('failover', 'attempts to become active', 'One succeeded after the heal')];
}

/** Counted in the history of a run. */
export const hotStandbyGoals = {
  'a name node took over from one that had not quit in good order': (history) =>
    standsOf(actsOf(pairOperations(history), 'ok')).filter(
      ({ entry }) => field(entry.value, 'earlier') !== undefined,
    ).length,
  'a deposed name node still believed that it was active': (history) => {
    const acts = actsOf(pairOperations(history), 'ok');
    const stands = standsOf(acts);
    const reads = acts.filter((act) => act.f === 'read' && successorOf(act, stands) !== undefined);
    return reads.length + history.filter(({ error }) => error === 'Deposed').length;
  },
} satisfies Readonly<Record<string, (history: readonly HistoryEntry[]) => number>>;
