/**
 * Clients move money between accounts. Every read of all balances must have the same total, contain exactly
 * the existing accounts, and show no negative balance. Jepsen: tests/bank.
 */

import { decimalSum, type Exact, isNumber, plainNumber } from '../history/numbers.ts';
import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { checkOptions, FLAG } from '../options.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { factsOf, isOk, operationText } from './elements.ts';

export interface BankOptions {
  readonly accounts: readonly (string | number)[];
  readonly total: number | bigint;
  readonly mayBeNegative?: boolean;
}

/** Checks that every read of all accounts shows the same total, the right accounts and no negative balance. */
export function checkBank(operations: readonly Operation[], options: BankOptions): CheckResult {
  checkOptions('checkBank', options, { accounts: 'any', total: 'any', mayBeNegative: FLAG });
  return admit('bank', operations, (own) => judgeBank(own, options));
}

/** Jepsen's history names neither the accounts nor the total, so they come from its first read unless they are given. */
export function checkBankByFirstRead(
  operations: readonly Operation[],
  { accounts, total, mayBeNegative = false }: Partial<BankOptions>,
): CheckResult {
  const result = admit('bank', operations, (own) => {
    const first = own.find((one) => one.f === 'read' && isOk(one))?.completion?.value ?? {};
    return judgeBank(own, {
      accounts: accounts ?? Object.keys(first),
      total: total ?? decimalSum(Object.values(first).filter(isNumber)),
      mayBeNegative,
    });
  });
  if (total !== undefined || result.looked === 0) return result;
  const summary = `${result.summary}; the total option is not set, so the first read gives the expected total`;
  return { ...result, summary };
}

/** A total that was computed from a read may have more digits than a number holds. */
type BankRules = Omit<BankOptions, 'total'> & { readonly total: Exact | string };

function judgeBank(operations: readonly Operation[], options: BankRules): CheckResult {
  const findings = new Findings();
  const accounts = new Set(options.accounts.map(String));
  for (const operation of operations) {
    if (operation.f !== 'read' || !isOk(operation)) continue;
    findings.looked++;
    const problem = problemOf(operation.completion?.value, accounts, options);
    if (problem === undefined) continue;
    const [kind, what] = problem;
    findings.add({
      ...factsOf(operation),
      kind,
      ...inClauses(operationText(operation), `: ${what}`),
    });
  }
  const result = findings.result('bank', 'reads', 'Every read has the expected total');
  if (result.verdict !== 'pass' || accounts.size > 0) return result;
  return { ...result, verdict: 'not-exercised', looked: 0, summary: 'no read shows an account' };
}

function problemOf(
  value: unknown,
  accounts: ReadonlySet<string>,
  { total, mayBeNegative = false }: BankRules,
): readonly [kind: string, what: string] | undefined {
  const balances = Object.entries((value ?? {}) as Readonly<Record<string, unknown>>);
  const stranger = balances.find(([account]) => !accounts.has(account));
  if (stranger !== undefined) return ['account-from-nowhere', `there is no account ${stranger[0]}`];
  if (balances.length < accounts.size) {
    return ['account-missing', `it has ${balances.length} of ${accounts.size} accounts`];
  }
  const empty = balances.find(([, balance]) => !isNumber(balance));
  if (empty !== undefined) return ['balance-missing', `account ${empty[0]} has no balance`];
  const sum = decimalSum(balances.map(([, balance]) => balance as Exact));
  if (sum !== (isNumber(total) ? plainNumber(total) : total))
    return ['wrong-total', `the total is ${sum}, should be ${total}`];
  const debtor = balances.find(([, balance]) => (balance as number) < 0);
  if (debtor === undefined || mayBeNegative) return undefined;
  return ['negative-balance', `account ${debtor[0]} has ${debtor[1] as number}`];
}
