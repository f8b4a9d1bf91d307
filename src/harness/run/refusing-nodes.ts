/**
 * Decides whether a node that keeps refusing an operation is stuck. Its clients may only have used up a quota. So while the run waits
 * for that node, the other clients send some of their requests to it. The node is stuck if it refuses clients that other nodes serve.
 */

import type { HistoryEntry } from '../../checker/history.ts';
import type { Stuck } from '../facts/facts.ts';
import type { Track } from '../facts/node-answers.ts';

/** If a correct node would have served so many of the refused calls on average, chance does not explain that it served none. */
const EXPECTED_SUCCESSES = 12;

/** Returns the finding if the node has refused for `limitNs` since `calmNs`, the end of the last fault. */
export function stuckRefusals(
  { node, f, refused }: Track,
  history: readonly HistoryEntry[],
  calmNs: number,
  limitNs: number,
): Stuck | undefined {
  const calm = refused.filter(({ invoke }) => invoke.time >= calmNs);
  const [first] = calm;
  const last = calm.at(-1);
  if (first === undefined || last === undefined) return undefined;
  if (last.completion.time - first.invoke.time < limitNs) return undefined;

  // The other nodes must still serve at the end, because an item may have sold out in the meantime.
  const sinceNs = (first.invoke.time + last.completion.time) / 2;
  const elsewhere = history
    .slice(first.invoke.index)
    .filter((one) => one.f === f && one.type !== 'invoke' && one.time >= sinceNs)
    .filter((one) => one.node !== node);
  let expected = 0;
  for (const [client, own] of Map.groupBy(elsewhere, (one) => one.client)) {
    const share = own.filter(({ type }) => type === 'ok').length / own.length;
    const here = calm.filter(({ invoke }) => invoke.client === client && invoke.time >= sinceNs);
    expected += share * here.length;
  }
  if (expected < EXPECTED_SUCCESSES) return undefined;
  return {
    what: 'refusals',
    node,
    first: (refused[0] ?? first).invoke.index,
    calls: refused.length,
  };
}
