/** `check --model bank`. Jepsen's history names neither the accounts nor the total, so they come from its first read. */
import { decimalSum, isNumber } from '../../../checker/history/numbers.ts';
import type { CheckResult, Operation } from '../../../checker/index.ts';
import { admit } from '../../../checker/input/admit.ts';
import { judgeBank } from '../../../checker/jepsen/bank.ts';
import { isOk } from '../../../checker/jepsen/elements.ts';
import { UsageError } from '../../../pipeline/errors.ts';

export function checkBankFile(
  operations: readonly Operation[],
  { accounts, total, mayBeNegative }: Readonly<Record<string, unknown>>,
): CheckResult {
  if (
    (accounts !== undefined && !Array.isArray(accounts)) ||
    (total !== undefined && !isNumber(total))
  ) {
    throw new UsageError({
      code: 'bad-options',
      what: 'The option accounts must be a list, and total a number.',
      next: `Write for example --options '{"accounts": [0, 1, 2], "total": 100}'.`,
    });
  }
  const result = admit('bank', operations, (own) => {
    const reads = own.filter((operation) => operation.f === 'read' && isOk(operation));
    const first = reads[0]?.completion?.value ?? {};
    return judgeBank(reads, {
      accounts: accounts?.map(String) ?? Object.keys(first),
      total: total ?? decimalSum(Object.values(first).filter(isNumber)),
      mayBeNegative: mayBeNegative === true,
    });
  });
  if (total !== undefined || result.looked === 0) return result;
  return {
    ...result,
    summary: `${result.summary}; without the option total, that of the first read counts`,
  };
}
