/**
 * Checks a lock, exclusive or shared, and the store that it guards. The store must refuse stale tokens
 * (`stale-token-accepted`). A `store` is stale if its token is smaller than one that the store has seen. A
 * `load` is stale if its token is smaller than one that has stored. A use is also stale if it comes after the
 * lock was granted to another client, as the holder's own later release proves. Grants and beliefs are
 * checked by holds.ts.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { pairOperations } from '../../src/checker/pairing.ts';
import { clientOf, Findings, field, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { hexOf } from '../../src/systems/zookeeper/contract/hex.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { checkHoldProgress } from '../shared/checks/hold-progress.ts';
import {
  checkHolds,
  excludeEachOther,
  type Grant,
  grantsOf,
  type HoldNames,
} from '../shared/checks/holds.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

const names: HoldNames = {
  name: 'lock',
  grants: new Map([
    ['acquire', 'exclusive'],
    ['acquire-exclusive', 'exclusive'],
    ['acquire-shared', 'shared'],
  ]),
  uses: new Set(['store', 'load']),
  release: 'release',
};

export const lockCheckers = checkersOf<Evidence>(
  {
    'fenced-store': 'a store outside ZooKeeper never accepts a stale lock token',
    'lock-grants': 'a lock is granted only after all conflicting grants have ended',
    'lock-beliefs':
      'two clients never both believe that they hold an exclusive lock, unless a fault explains it',
    'lock-progress': 'after the faults end, a client that waits for a free lock gets it',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkLockWorkload(evidence),
  layers,
);

export function checkLockWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    ...checkLock(evidence.history, operations),
    ...checkHoldProgress(evidence, operations, names),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

/** Counts proven holds of readers that overlapped another reader's hold. */
export function sharedHolds(history: readonly HistoryEntry[]): number {
  const shared = grantsOf(pairOperations(history), names).filter(
    ({ isShared, isProven }) => isShared && isProven,
  );
  const lasts = ({ letGo }: Grant): number => letGo?.index ?? -1;
  return shared.filter((grant) => {
    return shared.some((other) => {
      const isOther = other.token !== grant.token;
      return isOther && other.entry.index < grant.entry.index && lasts(other) > grant.entry.index;
    });
  }).length;
}

/** A use of the store. */
interface Store {
  readonly isLoad: boolean;
  readonly token: bigint;
  readonly operation: Operation;
  readonly entry: HistoryEntry;
  readonly isAccepted: boolean;
  readonly highest: bigint | undefined;
}

export function checkLock(
  history: readonly HistoryEntry[],
  operations: readonly Operation[],
): readonly CheckResult[] {
  const grants = grantsOf(operations, names);
  return [
    checkFencedStore(grants, storesOf(operations)),
    ...checkHolds({ history }, grants, names),
  ];
}

function storesOf(operations: readonly Operation[]): readonly Store[] {
  const stores: Store[] = [];
  for (const operation of operations) {
    const entry = operation.completion;
    const token = hexOf(field(entry?.value, 'token'));
    if (!names.uses.has(operation.f) || entry?.type !== 'ok' || token === undefined) continue;
    const isAccepted = field(entry.value, 'accepted') === true;
    const highest = hexOf(field(entry.value, 'highest'));
    stores.push({ isLoad: operation.f === 'load', token, operation, entry, isAccepted, highest });
  }
  return stores.sort((a, b) => a.entry.index - b.entry.index);
}

function checkFencedStore(grants: readonly Grant[], stores: readonly Store[]): CheckResult {
  const findings = new Findings();
  for (const [place, store] of stores.entries()) {
    findings.looked++;
    if (!store.isAccepted) {
      findings.count('stale tokens refused');
      continue;
    }
    const reason = staleness(store, stores.slice(0, place), grants);
    if (reason === undefined) continue;
    const { token, entry } = store;
    findings.add({
      kind: 'stale-token-accepted',
      ...inClauses(
        `the fenced store accepted the stale token ${formatHex(token)} of ${clientOf(entry)} ${whenAndWhere(entry)}`,
        `: ${reason.why}`,
      ),
      entries: [...reason.entries, store.operation.invoke.index, entry.index],
      time: entry.time,
      zxid: formatHex(token),
    });
  }
  return findings.result('fenced-store', 'uses of the store', 'No stale token was accepted');
}

interface Reason {
  readonly why: string;
  readonly entries: readonly number[];
}

function staleness(
  store: Store,
  before: readonly Store[],
  grants: readonly Grant[],
): Reason | undefined {
  const { token, highest, operation, isLoad } = store;
  if (highest !== undefined && highest > token) {
    return { why: `it had seen ${formatHex(highest)}`, entries: [] };
  }
  const start = operation.invoke.index;
  const larger = before.find((earlier) => {
    const isAgainst = earlier.isAccepted && (!isLoad || !earlier.isLoad);
    return isAgainst && earlier.token > token && earlier.entry.index < start;
  });
  if (larger !== undefined) {
    const whose = `${formatHex(larger.token)} of ${clientOf(larger.entry)}`;
    return { why: `it had accepted ${whose} before`, entries: [larger.entry.index] };
  }
  const own = grants.find((grant) => grant.token === token);
  const letGo = own?.letGo;
  if (own === undefined || !own.isProven || letGo === undefined || letGo.index < start) {
    return undefined;
  }
  const second = grants.find((grant) => {
    return grant.token > token && grant.entry.index < start && excludeEachOther(own, grant);
  });
  if (second === undefined) return undefined;
  const whose = `${formatHex(second.token)} to ${clientOf(second.entry)}`;
  return { why: `the lock had granted ${whose} by then`, entries: [second.entry.index] };
}
