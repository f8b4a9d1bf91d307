/** At the end every node has every element that any node acknowledged. */

import { formatCount } from '../../../base/counted.ts';
import { canonicalText, shownValue } from '../../../checker/history/values.ts';
import type { Operation } from '../../../checker/history.ts';
import { listOf } from '../../../checker/jepsen/elements.ts';
import { answeredFinalReads, isMarkedFinal } from '../../../checker/jepsen/final-reads.ts';
import { Findings, formatTime } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import { judging } from './operations.ts';

const SHOWN_MAX = 5;

/** `add`: the kind of operation that adds an element. */
export const finalSets = (add: string) =>
  judging(
    'final-reads',
    'at the end every node has all elements that were acknowledged',
    (operations) => {
      const findings = new Findings();
      const adds = operations.filter(({ f, completion }) => f === add && completion?.type === 'ok');
      for (const read of answeredFinalReads(findings, operations.filter(isMarkedFinal))) {
        findings.looked++;
        const found = new Set(listOf(read.completion?.value).map(canonicalText));
        const missing = adds.filter(({ invoke }) => !found.has(canonicalText(invoke.value)));
        if (missing.length > 0) findings.add(loss(add, read, missing, adds.length));
      }
      return findings.result('final-reads', 'final reads', 'Every node has every element');
    },
    'replicas',
  );

function loss(add: string, read: Operation, missing: readonly Operation[], all: number): Anomaly {
  const [first, ...others] = missing as readonly [Operation, ...Operation[]];
  const [reader, source] = [read, first].map(({ completion }) => `node ${completion?.node}`);
  const [readAt, addedAt] = [read, first].map(({ completion }) => completion?.time ?? 0);
  const names = others.slice(0, SHOWN_MAX).map(({ invoke }) => shownValue(invoke.value));
  if (others.length > SHOWN_MAX) names.push('…');
  const more =
    others.length === 0 ? '' : `; ${others.length} more are missing: ${names.join(', ')}`;
  return {
    kind: 'element-missing-at-end',
    ...inClauses(
      `${reader} does not have ${shownValue(first.invoke.value)} in its last read, at ${formatTime(readAt ?? 0)}`,
      `, though ${source} had acknowledged ${add} at ${formatTime(addedAt ?? 0)}`,
      `${more} (${formatCount(missing.length)} of ${formatCount(all)} elements)`,
    ),
    entries: [first, read].flatMap(({ invoke, completion }) => [
      invoke.index,
      completion?.index ?? invoke.index,
    ]),
    time: readAt ?? 0,
  };
}
