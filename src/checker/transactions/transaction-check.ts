/** Transactions of a recorded run as one check: every anomaly in one sentence. */

import { shortened } from '../../base/plain-text.ts';
import { historyOf } from '../history/builder.ts';
import type { HistoryEntry, Operation } from '../history.ts';
import { checkOptions } from '../options.ts';
import { produced } from '../produced.ts';
import { clientOf, whenAndWhere } from '../report.ts';
import type { Anomaly, CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import {
  checkTransactionOptions,
  type TransactionAnomaly,
  type TransactionOptions,
} from './check.ts';
import { checkListAppend, checkRwRegister } from './check-transactions.ts';
import { showMicro } from './input.ts';
import { lostAppends, microsOf } from './lost-appends.ts';

const checks = { 'list-append': checkListAppend, 'rw-register': checkRwRegister } as const;

export interface TransactionCheckOptions extends TransactionOptions {
  /**
   * `list-append`: values are lists of `["append", key, element]` and `["r", key, list]`. `rw-register`: of
   * `["w", key, value]` and `["r", key, value]`. The answer is the same list with the results of its reads.
   */
  readonly kind: keyof typeof checks;
}

/** Makes a check of transactional isolation for the `check` of a workload. */
export function transactionCheck({
  kind,
  ...options
}: TransactionCheckOptions): (operations: readonly Operation[]) => CheckResult {
  checkOptions('transactionCheck', { kind: kind ?? '' }, { kind: Object.keys(checks) });
  checkTransactionOptions(options);
  const judge = (operations: readonly Operation[]): CheckResult => {
    const entries = operations
      .flatMap(({ invoke, completion }) =>
        completion === undefined ? [invoke] : [invoke, completion],
      )
      .sort((a, b) => a.index - b.index);
    const history = historyOf(entries);
    const {
      verdict,
      level,
      transactions,
      anomalies: found,
      why,
      notExercised,
    } = checks[kind](history, options);
    const anomalies = found.map((anomaly) => anomalyOf(anomaly, operations));
    const base = { checker: kind, looked: transactions, items: 'transactions', anomalies };
    const loss = kind === 'list-append' ? lostAppends(operations) : undefined;
    if (verdict === 'invalid') {
      return {
        ...base,
        ...(loss && { loss }),
        verdict: 'violation',
        summary: anomalies[0]?.message ?? `not ${level}`,
      };
    }
    if (notExercised !== undefined)
      return { ...base, verdict: 'not-exercised', summary: notExercised };
    if (verdict === 'unknown') return { ...base, verdict, summary: why ?? 'the budget ran out' };
    const but =
      loss === undefined
        ? ''
        : `, but ${loss.lost} of ${loss.acknowledged} acknowledged appends look lost; strict-serializable forbids that`;
    return {
      ...base,
      verdict: 'pass',
      summary: `The transactions have an order that satisfies ${level}${but}`,
    };
  };
  return (operations) => produced(() => judge(operations));
}

function anomalyOf(
  { name, why, steps, rows }: TransactionAnomaly,
  operations: readonly Operation[],
): Anomaly {
  const members = rows.map((row) => operations[row] as Operation);
  const entries = members.flatMap(({ invoke, completion }): HistoryEntry[] =>
    completion === undefined ? [invoke] : [invoke, completion],
  );
  const story = members.map(
    ({ invoke }, at) =>
      `T${at + 1} is operation ${invoke.op ?? invoke.index} of ${invoke.client === undefined ? `client ${invoke.process}` : clientOf(invoke)}`,
  );
  // The last member of a duplicate is the transaction whose append was repeated.
  const dated = name === 'duplicate-elements' ? entries.at(-1) : entries[0];
  return {
    kind: name,
    ...inClauses(why[0] ?? name, `${membersText(members, steps)} (${name})`),
    entries: entries.map(({ index }) => index),
    ...(dated === undefined ? {} : { time: dated.time }),
    story: [...why.slice(1), ...story],
  };
}

const MEMBERS_SAID_MAX = 3;
const MEMBER_LENGTH_MAX = 160;

/** `: T1 (append 2 to x) answered by node 1 at 0.412 s; T2 …` */
function membersText(members: readonly Operation[], steps: readonly string[]): string {
  const said = members.slice(0, MEMBERS_SAID_MAX).map((member, at) => {
    const name = `T${at + 1}`;
    const shown = steps[at] || microsOf(member).map(showMicro).join(', ');
    const { completion } = member;
    const end =
      completion === undefined || completion.type === 'info'
        ? 'without a response'
        : `completed ${whenAndWhere(completion, 'node')}`;
    return `${name} (${shortened(shown, MEMBER_LENGTH_MAX)}) ${end}`;
  });
  if (members.length > said.length) said.push(`and ${members.length - said.length} more`);
  return said.length === 0 ? '' : `: ${said.join('; ')}`;
}
