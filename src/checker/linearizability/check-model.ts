/** The linearizability of paired operations as one check of a run: every violation in one sentence. */

import { counted, formatCount } from '../../base/counted.ts';
import type { NodeWord } from '../../base/node-word.ts';
import type { Operation } from '../history.ts';
import type { Model } from '../models/model.ts';
import { describeOp } from '../models/model.ts';
import { produced } from '../produced.ts';
import { clientOf, whenAndWhere } from '../report.ts';
import type { Anomaly, CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { checkLinearizable, type LinearizabilityOptions, type PartitionResult } from './check.ts';

export interface ModelCheckOptions extends LinearizabilityOptions {
  /** Further fields of an anomaly, by the key that it concerns. */
  readonly factsOf?: (key: string) => Partial<Anomaly>;
  /** What the messages call a node. Default: `node`. */
  readonly nodeWord?: NodeWord;
}

/** A longer list in the headline would hide the violation. The report has all of them. */
const MAX_NAMED = 8;

/** Checks paired operations for linearizability, as one check of a run: each violation is an anomaly. */
export function checkModel(
  operations: readonly Operation[],
  model: Model,
  { factsOf = () => ({}), nodeWord = 'node', ...options }: ModelCheckOptions = {},
): CheckResult {
  return produced(() => {
    const result = checkLinearizable(operations, model, options);
    const anomalies = result.partitions.flatMap((part) => {
      const anomaly = anomalyOf(part, model, nodeWord);
      return anomaly === undefined ? [] : [{ ...anomaly, ...factsOf(part.key) }];
    });
    const looked = operations.filter(({ completion }) => completion?.type === 'ok').length;
    const details = {
      steps: result.steps,
      partitions: result.partitions.map(({ key, verdict, operations: count, crashed, steps }) => {
        return { key, verdict, operations: count, crashed, steps };
      }),
    };
    const base = { checker: 'linearizability', looked, items: 'operations', anomalies, details };
    if (result.notExercised !== undefined) {
      return { ...base, verdict: 'not-exercised', summary: result.notExercised };
    }
    switch (result.verdict) {
      case 'non-linearizable':
        return { ...base, verdict: 'violation', summary: anomalies[0]?.message ?? '' };
      case 'unknown':
        return { ...base, verdict: 'unknown', summary: unknownSummary(result.partitions) };
      default: {
        if (looked === 0) {
          const summary = 'there were no operations to check';
          return { ...base, verdict: 'not-exercised', summary };
        }
        const keys = result.partitions.length;
        const summary = `${looked === 1 ? 'The only operation is' : `All ${formatCount(looked)} operations are`} linearizable, in ${counted(keys, 'key')}`;
        return { ...base, verdict: 'pass', summary };
      }
    }
  });
}

const on = (key: string): string => (key === '' ? '' : ` on ${key}`);

function unknownSummary(partitions: readonly PartitionResult[]): string {
  for (const part of partitions) {
    if (part.verdict !== 'unknown') continue;
    const { key, cause, message, progress } = part;
    if (cause === 'model-error' && message !== undefined) return `${message}${on(key)}`;
    const { passed, total } = progress;
    return `the budget (${cause}) ran out${on(key)}, after ${formatCount(passed)} of ${formatCount(total)} operations`;
  }
  return 'the budget ran out';
}

function anomalyOf(part: PartitionResult, model: Model, word: NodeWord): Anomaly | undefined {
  if (part.verdict !== 'non-linearizable') return undefined;
  const { blocked: found, explanation, reasons, key } = part;
  const blocked = explanation?.blocked ?? found;
  const core = explanation?.core ?? [blocked];
  const entry = blocked.operation.completion ?? blocked.operation.invoke;
  const together = core
    .filter((call) => call !== blocked)
    .map((call) => `${describeOp(model, call)} (${clientOf(call.operation.invoke)})`);
  const [why] = reasons;
  const misfit =
    `${describeOp(model, blocked)} of ${clientOf(entry)}${on(key)}, completed ` +
    `${whenAndWhere(entry, word)}, fits no order of the operations`;
  // The operations before the blocked one say most.
  const others = together.length - MAX_NAMED;
  const named =
    others > 1 ? [`${formatCount(others)} other operations`, ...together.slice(others)] : together;
  const relation = explanation?.isExcerpt === true ? 'comes after' : 'contradicts';
  const against = named.length === 0 ? '' : `; it ${relation} ${named.join(', ')}`;
  return {
    kind: 'non-linearizable',
    ...(why === undefined ? inClauses(misfit, against) : inClauses(why, `: ${misfit}`, against)),
    entries: core.flatMap(({ operation }) => {
      const { invoke, completion } = operation;
      return completion === undefined ? [invoke.index] : [invoke.index, completion.index];
    }),
    time: entry.time,
    ...(entry.node === undefined ? {} : { nodes: [entry.node] }),
  };
}
