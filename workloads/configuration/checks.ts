/**
 * Checks a configuration and its watchers. A read at a zxid returns the newest state up to there
 * (`stale-view`). If a watcher gets an answer from after a change, it must have got the event for the change
 * before (`change-not-reported`). So every watcher that keeps sending requests learns the last state. The known
 * changes are those that publishers saw acknowledged and those that a client read.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { pairOperations } from '../../src/checker/pairing.ts';
import { clientOf, Findings, field, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { hexOf } from '../../src/systems/zookeeper/contract/hex.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { layers, promises } from '../shared/checks/promises.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import { momentsOf, type View, viewsOf } from '../shared/checks/views.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const configurationCheckers = checkersOf<Evidence>(
  {
    configuration:
      'a watcher receives the event for a change before any response that reflects the change',
    'session-expiry': promises['session-expiry'],
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkConfigurationWorkload(evidence),
  layers,
);

export function checkConfigurationWorkload(evidence: ServerEvidence): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    checkConfiguration(operations),
    checkSessionExpiry(evidence),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

interface StateView extends View {
  readonly mzxid: bigint;
  readonly value: unknown;
}

export function checkConfiguration(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const keys = new Set(operations.flatMap(({ key }) => key ?? []));
  for (const key of keys) {
    const own = operations.filter((operation) => operation.key === key);
    judgeKey(
      findings,
      key,
      stateViews(own),
      own.filter(({ f }) => f === 'publish'),
    );
  }
  return findings.result('configuration', 'views', 'Every watcher received the last state');
}

function stateViews(operations: readonly Operation[]): readonly StateView[] {
  return viewsOf(operations).flatMap((view) => {
    const mzxid = hexOf(field(view.state, 'mzxid'));
    return mzxid === undefined ? [] : [{ ...view, mzxid, value: field(view.state, 'value') }];
  });
}

function judgeKey(
  findings: Findings,
  key: string,
  views: readonly StateView[],
  publications: readonly Operation[],
): void {
  const acknowledged = new Map<bigint, Operation>();
  for (const publication of publications) {
    const { completion } = publication;
    const zxid = completion?.type === 'ok' ? hexOf(completion.zxid) : undefined;
    if (zxid !== undefined) acknowledged.set(zxid, publication);
  }
  const changes = [...new Set([...acknowledged.keys(), ...views.map(({ mzxid }) => mzxid)])];
  changes.sort((a, b) => (a < b ? -1 : 1));
  const first = new Map<bigint, StateView>();
  for (const view of views) {
    findings.looked++;
    judgeOrigin(findings, key, view, publications);
    const known = first.get(view.mzxid);
    first.set(view.mzxid, known ?? view);
    if (known !== undefined && known.value !== view.value) {
      const other = `${JSON.stringify(known.value)} for ${clientOf(known.entry)}`;
      const what = `${describeView(view, key)}, but ${other}`;
      add(findings, 'two-values-for-one-zxid', view, what, [known.entry.index]);
    }
    for (const { zxid, isConfirmation } of momentsOf(view)) {
      const missed = changes.findLast((change) => change <= zxid);
      if (missed === undefined || missed <= view.mzxid) continue;
      const publisher = acknowledged.get(missed)?.completion;
      const by = publisher === undefined ? '' : ` by ${clientOf(publisher)}`;
      const kind = isConfirmation ? 'change-not-reported' : 'stale-view';
      const when = isConfirmation ? 'still held when the client got a response at zxid' : 'read at';
      const after = `after the change ${formatHex(missed)}${by}`;
      const what = `${describeView(view, key)} was ${when} ${formatHex(zxid)}, ${after}`;
      add(findings, kind, view, what, publisher === undefined ? [] : [publisher.index]);
    }
  }
}

function judgeOrigin(
  findings: Findings,
  key: string,
  view: StateView,
  publications: readonly Operation[],
): void {
  // The state that the setup created.
  if (view.value === null) return;
  const origin = publications.find(({ invoke }) => invoke.value === view.value);
  const outcome = origin?.completion?.type;
  const zxid = outcome === 'ok' ? hexOf(origin?.completion?.zxid) : view.mzxid;
  if (origin === undefined || origin.invoke.index > view.entry.index) {
    add(
      findings,
      'value-from-nowhere',
      view,
      `${describeView(view, key)}, which was not published`,
      [],
    );
  } else if (outcome === 'fail') {
    const what = `${describeView(view, key)}, whose publication had been refused`;
    add(findings, 'refused-write-visible', view, what, [origin.invoke.index]);
  } else if (zxid !== view.mzxid) {
    const what = `${describeView(view, key)}, which was acknowledged as ${formatHex(zxid ?? 0n)}`;
    add(findings, 'two-zxids-for-one-write', view, what, [origin.invoke.index]);
  }
}

function describeView({ entry, value, mzxid }: StateView, key: string): string {
  return (
    `${key} = ${JSON.stringify(value)} (mzxid ${formatHex(mzxid)}), as read by ${clientOf(entry)} ` +
    `${whenAndWhere(entry)}`
  );
}

function add(
  findings: Findings,
  kind: string,
  { entry, mzxid }: StateView,
  message: string,
  entries: readonly number[],
): void {
  const zxid = formatHex(mzxid);
  findings.add({ kind, message, entries: [...entries, entry.index], time: entry.time, zxid });
}

/** Counts watchers that learned the last state of a key from an event, not from their first read. */
export function countLastStatesSeen(history: readonly HistoryEntry[]): number {
  const operations = pairOperations(history);
  const last = new Map<string | undefined, bigint>();
  for (const { operation, mzxid } of stateViews(operations)) {
    if (operation.f === 'final-read') last.set(operation.key, mzxid);
  }
  return operations.filter((operation) => {
    const views = operation.f === 'watch' ? stateViews([operation]) : [];
    return views.length > 1 && views.at(-1)?.mzxid === last.get(operation.key);
  }).length;
}
