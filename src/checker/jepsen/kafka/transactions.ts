/** The sends of a transaction commit together, and no consumer gets them before that. */

import type { Operation } from '../../history.ts';
import { Edges } from '../../transactions/edges.ts';
import type { Anomaly } from '../../verdict.ts';
import { inClauses } from '../../wording.ts';
import { anomaly, doneBy } from '../elements.ts';
import type { Log } from './log.ts';
import type { LogOperation, PolledRecord } from './operations.ts';

/**
 * Finds transactions that polled their own sends, and one cycle of transactions that polled each other's. `mixed` are the
 * operations that both send and poll.
 */
export function* judgeIsolation(
  mixed: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
): Generator<Anomaly> {
  const nodes = new Map(mixed.map(({ operation }, node) => [operation, node]));
  const senderOf = (record: PolledRecord): Operation | undefined =>
    logs.get(record.key)?.senderOf(record);
  const edges = new Edges();
  for (const [node, { operation, polls }] of mixed.entries()) {
    for (const record of polls.flatMap(({ records }) => records)) {
      const sender = senderOf(record);
      const from = sender && nodes.get(sender);
      if (from === node) {
        const message = `${polledText(operation, record)}, its own send, before it committed`;
        yield anomaly('precommitted-read', message, operation);
      } else if (from !== undefined) {
        edges.add(from, node);
      }
    }
  }
  const { cycle } = edges.sort(mixed.map(({ operation }) => operation.invoke.index));
  if (cycle.length === 0) return;
  const members = cycle.map((node) => mixed[node] as LogOperation);
  const steps = members.map(({ operation, polls }, at) => {
    const { operation: sender } = members[(at + 1) % members.length] as LogOperation;
    const record = polls.flatMap(({ records }) => records).find((one) => senderOf(one) === sender);
    return `${polledText(operation, record as PolledRecord)}, which ${doneBy(sender, sender.f)} sent`;
  });
  const wording = inClauses(
    `transactions polled each other's sends (G1c)`,
    `: ${steps.join('; ')}`,
  );
  yield anomaly('cyclic-read', wording, ...members.map(({ operation }) => operation));
}

const polledText = (operation: Operation, { name, key }: PolledRecord): string =>
  `${doneBy(operation, operation.f)} polled ${name} of ${key}`;
