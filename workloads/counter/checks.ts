/**
 * Checks a counter that goes up by one. It must be linearizable, and no two increments have the same result.
 * The final value is at least the number of acknowledged increments. At most, the increments of unknown
 * outcome are added to it.
 */

import { checkersOf } from '../../src/checker/checker.ts';
import type { HistoryEntry, Operation } from '../../src/checker/history.ts';
import { counterModel } from '../../src/checker/models/counter.ts';
import { callOf, type Model } from '../../src/checker/models/model.ts';
import { clientOf, Findings, field, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import {
  hinted,
  linearizability,
  type WorkloadCheckOptions,
} from '../shared/checks/linearizability.ts';
import { promises } from '../shared/checks/promises.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const counterCheckers = checkersOf<Evidence>(
  {
    linearizability: promises.linearizability,
    'counter-bounds': 'no increment is lost or counted twice',
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkCounterWorkload(evidence),
);

export function checkCounterWorkload(
  evidence: ServerEvidence,
  options: WorkloadCheckOptions = {},
): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    linearizability(
      operations.filter(({ f }) => f === 'increment' || f === 'read'),
      counterModel() as unknown as Model,
      hinted(callOf),
      options,
    ),
    checkCounterBounds(operations),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

export function checkCounterBounds(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const increments = operations.filter(({ f }) => f === 'increment');
  const acknowledged = increments.filter(({ completion }) => completion?.type === 'ok');
  const unknown = increments.filter(({ completion }) => {
    return completion?.type !== 'ok' && completion?.type !== 'fail';
  });
  judgeResults(findings, acknowledged);
  const least = acknowledged.length;
  const most = least + unknown.length;
  for (const operation of operations) {
    const value = finalValue(operation);
    if (value === undefined) continue;
    findings.looked++;
    const entry = operation.completion ?? operation.invoke;
    const where = entry.node === undefined ? '' : ` on server ${entry.node}`;
    const anomaly = {
      entries: [entry.index],
      time: entry.time,
      ...(entry.node === undefined ? {} : { nodes: [entry.node] }),
    };
    const ending = `the counter ends at ${value}${where}`;
    if (Number.isNaN(value) || value < least) {
      findings.add({
        ...anomaly,
        kind: 'lost-increment',
        message: `${ending}, though ${least} increments were acknowledged`,
      });
    } else if (value > most) {
      const message = `${ending}, though only ${most} increments can have happened`;
      const first = firstTooHigh(increments);
      findings.add(
        first === undefined
          ? { ...anomaly, kind: 'duplicated-increment', message }
          : {
              ...anomaly,
              kind: 'duplicated-increment',
              ...inClauses(
                message,
                `; the first result that was too high went to ${clientOf(first)} ${whenAndWhere(first)}`,
              ),
              entries: [first.index, entry.index],
              time: first.time,
            },
      );
    }
  }
  return findings.result(
    'counter-bounds',
    'final values',
    `The counter ends between ${least} and ${most}`,
  );
}

/** Increments have no identity. The repeated one came before the first answer that exceeds the increments begun by then. */
function firstTooHigh(increments: readonly Operation[]): HistoryEntry | undefined {
  const possible = increments.filter(({ completion }) => completion?.type !== 'fail');
  return possible
    .flatMap(({ completion }) => (completion?.type === 'ok' ? [completion] : []))
    .sort((a, b) => a.index - b.index)
    .find(({ index, value }) => (possible[Number(value) - 1]?.invoke.index ?? Infinity) > index);
}

function judgeResults(findings: Findings, acknowledged: readonly Operation[]): void {
  const first = new Map<unknown, number>();
  for (const { completion } of acknowledged) {
    if (completion === undefined) continue;
    const known = first.get(completion.value);
    if (known === undefined) {
      first.set(completion.value, completion.index);
      continue;
    }
    findings.add({
      kind: 'lost-increment',
      message: `two increments both returned ${String(completion.value)}: one of them is lost`,
      entries: [known, completion.index],
      time: completion.time,
    });
  }
}

function finalValue({ f, completion }: Operation): number | undefined {
  if (f !== 'final-read' || completion?.type !== 'ok') return undefined;
  const value = field(completion.value, 'value');
  return value === null || value === '' ? 0 : typeof value === 'string' ? Number(value) : undefined;
}
