/** `check` with a checker of Jepsen's family: the verdict in words, as JSON and as an exit code. */

import {
  type CheckResult,
  checkCausalReverse,
  checkCounterAdds,
  checkGCounter,
  checkKafka,
  checkLongFork,
  checkPnCounter,
  checkSetFull,
  checkTotalQueue,
  checkUniqueIds,
  type History,
  jsonText,
  type Operation,
  operationsIn,
} from '../../../checker/index.ts';
import { ExitCode } from '../../../harness/result.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import type { Shell } from '../../shared/shell.ts';
import { checkBankFile } from './check-bank.ts';

interface JepsenChecker {
  readonly check: (
    operations: readonly Operation[],
    options: Readonly<Record<string, boolean>>,
  ) => CheckResult;
  /** Each is true or false. */
  readonly options: readonly string[];
  /** Options of other types, which `check` tests itself. */
  readonly ownOptions?: readonly string[];
}

const checkers: Readonly<Record<string, JepsenChecker>> = {
  'set-full': { check: checkSetFull, options: ['isLinearizable'] },
  'total-queue': { check: checkTotalQueue, options: ['isOnce', 'isRedelivered'] },
  'unique-ids': { check: (operations) => checkUniqueIds(operations), options: [] },
  'long-fork': { check: checkLongFork, options: [] },
  'g-counter': { check: (operations) => checkGCounter(operations), options: [] },
  'pn-counter': { check: (operations) => checkPnCounter(operations), options: [] },
  'counter-bounds': { check: checkCounterAdds, options: [] },
  'causal-reverse': { check: checkCausalReverse, options: [] },
  bank: { check: checkBankFile, options: ['mayBeNegative'], ownOptions: ['accounts', 'total'] },
  kafka: { check: checkKafka, options: ['isReadToEnd'] },
};
export const jepsenModels = Object.keys(checkers);

const MOST_SHOWN = 5;

export interface JepsenRequest {
  readonly path: string;
  readonly history: History;
  /** One of `jepsenModels`. */
  readonly model: string;
  readonly options: Readonly<Record<string, unknown>>;
  readonly html: string | undefined;
}

export function checkJepsen(request: JepsenRequest, shell: Shell): number {
  const { path, history, model, options, html } = request;
  if (html !== undefined) {
    throw new UsageError({
      code: 'no-page',
      what: `There is no page for ${model}.`,
      next: 'Leave out --html.',
    });
  }
  const checker = checkers[model] as JepsenChecker;
  for (const [name, value] of Object.entries(options)) {
    if (checker.options.includes(name) && typeof value === 'boolean') continue;
    const { ownOptions = [] } = checker;
    if (ownOptions.includes(name)) continue;
    const known = [
      ...checker.options.map((option) => `{"${option}": true}`),
      ...ownOptions.map((option) => `{"${option}": …}`),
    ].join(' or ');
    throw new UsageError({
      code: 'bad-options',
      what: `${model} has no option ${jsonText({ [name]: value })}.`,
      next: known === '' ? 'Leave out --options.' : `Write --options '${known}'.`,
    });
  }
  const result = checker.check(operationsIn(history), options as Record<string, boolean>);
  const { verdict, summary, anomalies } = result;
  shell.print(`${verdict}: ${summary}`);
  for (const [at, { message, entries }] of anomalies.slice(0, MOST_SHOWN).entries()) {
    if (at > 0) shell.print(`also: ${message}`);
    // The events of the nemesis have no number.
    shell.print(`  events ${entries.map((entry) => entry + 1).join(', ')} of the clients`);
  }
  if (anomalies.length > MOST_SHOWN) shell.print(`and ${anomalies.length - MOST_SHOWN} more`);
  shell.printJson({ file: path, ...result });
  return ExitCode[verdict];
}
