/**
 * Checks a queue. Each item that was put must be delivered once, or be there at the end, or have been taken by a
 * take that ended without an answer. Items come out in the order in which they went in, by the zxids of both.
 *
 * A take may find the queue empty only if it was empty in a state that its server can have had (`false-empty`).
 *
 * Each take without an answer excuses one missing item that was put before the take ended. If a log on disk shows
 * which session took the item, it must have been the session of that take.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { duplicate } from '../../src/checker/jepsen/elements.ts';
import { clientOf, Findings, field, textField, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import type { RecoveryPhase } from '../../src/harness/judge/recovery-phase.ts';
import { hexOf } from '../../src/systems/zookeeper/contract/hex.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { stableRecovery } from '../../src/systems/zookeeper/facts/stable-periods.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const queueCheckers = checkersOf<Evidence>(
  {
    queue: 'each item is delivered once and in order, unless its consumer crashed',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkQueueWorkload(evidence),
  layers,
);

export function checkQueueWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkQueue(operations, evidence.disks, stableRecovery(evidence)),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

interface Item {
  readonly operation: Operation;
  readonly entry: HistoryEntry;
  readonly name: string;
  readonly value: unknown;
  readonly zxid: bigint;
}

export function checkQueue(
  operations: readonly Operation[],
  disks: ServerEvidence['disks'] = new Map(),
  phase?: RecoveryPhase,
): CheckResult {
  const findings = new Findings();
  const puts = itemsOf(operations, 'put');
  const takes = itemsOf(operations, 'take');
  findings.looked = puts.length;
  judgeTakes(findings, operations, puts, takes);
  judgeOrder(findings, takes);
  const left = itemsLeft(operations);
  if (left !== undefined) {
    const taken = new Set(takes.map(({ name }) => name));
    for (const take of takes.filter(({ name }) => left.has(name))) {
      const what = `${describeItem(take, 'was taken')} and is still in the queue in the end`;
      add(findings, 'taken-item-still-queued', take, what, []);
    }
    judgeEmpty(findings, operations, spansOf(puts, left, disks));
    const missing = puts.filter(({ name }) => !taken.has(name) && !left.has(name));
    findings.noteLoss(judgeMissing(findings, missing, operations, disks), puts.length);
    if (phase !== undefined) {
      const kept = puts.filter(({ name }) => left.has(name));
      judgeDrain(findings, operations, kept, phase);
    }
    findings.count('items left in the queue', left.size);
  }
  return findings.result('queue', 'items', 'Every item was delivered once, in order, or is left');
}

function itemsOf(operations: readonly Operation[], f: 'put' | 'take'): readonly Item[] {
  return operations.flatMap((operation) => {
    const entry = operation.completion;
    const name = textField(entry?.value, 'name');
    const zxid = hexOf(entry?.zxid);
    if (operation.f !== f || entry?.type !== 'ok') return [];
    if (name === undefined || zxid === undefined) return [];
    return [{ operation, entry, name, value: field(entry.value, 'value'), zxid }];
  });
}

/** Undefined if no server was read at the end. */
function itemsLeft(operations: readonly Operation[]): ReadonlySet<string> | undefined {
  const lists = operations.flatMap(({ f, completion }) => {
    const isOk = f === 'final-children' && completion?.type === 'ok';
    const children = isOk ? field(completion.value, 'children') : undefined;
    return Array.isArray(children) ? [children.map(String)] : [];
  });
  return lists.length === 0 ? undefined : new Set(lists.flat());
}

function judgeTakes(
  findings: Findings,
  operations: readonly Operation[],
  puts: readonly Item[],
  takes: readonly Item[],
): void {
  const byName = new Map(puts.map((put) => [put.name, put] as const));
  const possible = new Map(
    operations
      .filter(({ f, completion }) => f === 'put' && completion?.type !== 'fail')
      .map((put) => [put.invoke.value, put]),
  );
  // Every put has a value of its own. One that is found in two items was put twice.
  const first = new Map<unknown, Item>();
  for (const take of takes) {
    const known = first.get(take.name) ?? first.get(take.value);
    for (const key of [take.name, take.value]) first.set(key, known ?? take);
    const put = byName.get(take.name);
    if (known !== undefined) {
      const what = `${describeItem(take, 'was taken')}, after ${clientOf(known.entry)} had taken it`;
      const repeated = known.name === take.name ? undefined : possible.get(take.value);
      const twice = duplicate(
        'item-delivered-twice',
        what,
        repeated,
        known.operation,
        take.operation,
      );
      findings.add({ ...twice, zxid: formatHex(take.zxid) });
    }
    if (put === undefined ? !possible.has(take.value) : put.value !== take.value) {
      const what = `${describeItem(take, 'was taken')}, which was not put there`;
      add(findings, 'item-from-nowhere', take, what, []);
    }
  }
}

/**
 * In the order of zxids, each take got the oldest item that was in the queue. The numbers of items only grow.
 */
function judgeOrder(findings: Findings, takes: readonly Item[]): void {
  const inOrder = [...takes].sort((a, b) => (a.zxid < b.zxid ? -1 : 1));
  let newest: Item | undefined;
  for (const take of inOrder) {
    if (newest !== undefined && sequenceOf(take) < sequenceOf(newest)) {
      const what = `${describeItem(take, 'was taken')}, after the later item ${newest.name}`;
      add(findings, 'item-out-of-order', take, what, [newest.entry.index]);
    } else newest = take;
  }
}

/** An item was in the queue from the first zxid up to the second, which deleted it. */
type Span = readonly [from: bigint, until: bigint];

const NEVER = 1n << 64n;

/** Leaves out the items whose deletion is in no log. */
function spansOf(
  puts: readonly Item[],
  left: ReadonlySet<string>,
  disks: ServerEvidence['disks'],
): readonly Span[] {
  const deletions = new Map<string, bigint>();
  for (const { log } of disks.values()) {
    for (const { op, paths, zxid } of log) {
      if (op !== 'delete') continue;
      for (const path of paths) {
        const known = deletions.get(path) ?? NEVER;
        if (zxid < known) deletions.set(path, zxid);
      }
    }
  }
  return puts.flatMap((put): Span[] => {
    const until = left.has(put.name) ? NEVER : deletions.get(pathOf(put));
    return until === undefined ? [] : [[put.zxid, until]];
  });
}

/**
 * The server of a take had at least the state that the session had seen before, and not yet the writes that clients
 * sent after the answer.
 */
function judgeEmpty(
  findings: Findings,
  operations: readonly Operation[],
  spans: readonly Span[],
): void {
  const answers = operations.flatMap(({ invoke, completion }) => {
    const zxid = hexOf(completion?.zxid);
    return completion === undefined || zxid === undefined ? [] : [{ invoke, completion, zxid }];
  });
  for (const { f, invoke, completion } of operations) {
    if (f !== 'take' || completion?.error !== 'Empty') continue;
    let [from, until] = [0n, NEVER];
    for (const other of answers) {
      const isSeen = other.completion.session === completion.session;
      if (isSeen && other.completion.index < invoke.index && other.zxid > from) from = other.zxid;
      // The zxid of a read is that of a state which the take may have seen too.
      const isWrite = other.invoke.f === 'put' || other.invoke.f === 'take';
      const isLater = isWrite && other.invoke.index > completion.index;
      if (isLater && other.zxid < until) until = other.zxid;
    }
    let emptyAt = from;
    for (let span: Span | undefined; emptyAt < until; emptyAt = span[1]) {
      span = spans.find(([put, deleted]) => put <= emptyAt && emptyAt < deleted);
      if (span === undefined) break;
    }
    if (emptyAt < until) continue;
    findings.add({
      kind: 'false-empty',
      ...inClauses(
        `${clientOf(completion)} found the queue empty ${whenAndWhere(completion)}`,
        `, and it had an item in every state from zxid ${formatHex(from)} on`,
      ),
      entries: [completion.index],
      time: completion.time,
    });
  }
}

/**
 * Checks that the queue drains. After the heal, no take may answer that the queue is empty if an item has
 * been in it for two session timeouts. A follower may have old data, but not for so long.
 */
function judgeDrain(
  findings: Findings,
  operations: readonly Operation[],
  kept: readonly Item[],
  { from, timeoutNs }: RecoveryPhase,
): void {
  const oldest = kept.reduce<Item | undefined>((first, put) => {
    return first === undefined || put.entry.time < first.entry.time ? put : first;
  }, undefined);
  if (oldest === undefined) return;
  const dueNs = Math.max(from, oldest.entry.time) + 2 * timeoutNs;
  const refused = operations.find(({ f, invoke, completion }) => {
    return f === 'take' && completion?.error === 'Empty' && invoke.time >= dueNs;
  })?.completion;
  if (refused === undefined) return;
  const what =
    `${describeItem(oldest, 'was put')} and stayed in the queue, though ${clientOf(refused)} found the ` +
    `queue empty ${whenAndWhere(refused)}, long after the heal`;
  add(findings, 'item-not-delivered', oldest, what, [refused.index]);
}

const pathOf = ({ operation, name }: Item): string => `/${operation.key}/${name}`;

const sequenceOf = ({ name }: Item): number => Number(/^item-(-?\d+)$/.exec(name)?.[1] ?? 0);

/** Returns the history entries of the puts that are lost. */
function judgeMissing(
  findings: Findings,
  missing: readonly Item[],
  operations: readonly Operation[],
  disks: ServerEvidence['disks'],
): readonly number[] {
  const lost: number[] = [];
  const crashed = operations.filter(({ f, completion }) => {
    return f === 'take' && completion?.type !== 'ok' && completion?.type !== 'fail';
  });
  const takers = takersOnDisk(disks);
  // First the items whose taker the disks show. Then the newest items, because the fewest takes can excuse
  // them.
  const inOrder = [...missing].sort((a, b) => {
    const known = Number(takers.has(pathOf(b))) - Number(takers.has(pathOf(a)));
    return known !== 0 ? known : b.entry.index - a.entry.index;
  });
  for (const put of inOrder) {
    const session = takers.get(pathOf(put));
    const at = crashed.findIndex(({ completion }) => {
      const end = completion?.index ?? Infinity;
      const isIts = session === undefined || completion?.session === session;
      return isIts && end > put.operation.invoke.index;
    });
    if (at >= 0) {
      crashed.splice(at, 1);
      findings.count('items taken by takers that got no answer');
      continue;
    }
    const by = session === undefined ? '' : ` (session ${session} deleted it)`;
    const what = `${describeItem(put, 'was put')}, never delivered, and is not in the queue in the end${by}`;
    add(findings, 'item-lost', put, what, []);
    lost.push(put.entry.index);
  }
  return lost;
}

/** By path: the session whose transaction deleted it. */
function takersOnDisk(disks: ServerEvidence['disks']): ReadonlyMap<string, string> {
  const takers = new Map<string, string>();
  for (const { log } of disks.values()) {
    for (const { op, paths, session } of log) {
      if (op === 'delete') for (const path of paths) takers.set(path, formatHex(session));
    }
  }
  return takers;
}

function describeItem({ name, value, entry }: Item, how: string): string {
  return `${name} (${JSON.stringify(value)}) ${how} by ${clientOf(entry)} (completed ${whenAndWhere(entry)})`;
}

function add(
  findings: Findings,
  kind: string,
  { entry, zxid }: Item,
  message: string,
  entries: readonly number[],
): void {
  const anomaly = { entries: [...entries, entry.index], time: entry.time, zxid: formatHex(zxid) };
  findings.add({ kind, message, ...anomaly });
}
