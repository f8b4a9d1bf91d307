/** `check`: a history against a model, an index of histories with known verdicts, or a stored run. */

import { existsSync, statSync } from 'node:fs';
import { plainLines } from '../../../base/plain-text.ts';
import { parseJson } from '../../../checker/history/json.ts';
import { followLatest } from '../../../harness/store/latest-run.ts';
import { isObject } from '../../../harness/support/stored-format.ts';
import { type CheckOutput, checkHistory } from '../../../jobs/check/check-history.ts';
import { checkIndex } from '../../../jobs/check/check-index.ts';
import { checkerNames, type Engine, type Options } from '../../../jobs/check/checkers.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { parseDuration, unknownName } from '../../shared/arguments.ts';
import { LATEST } from '../../shared/defaults.ts';
import type { Shell } from '../../shared/shell.ts';

export interface CheckCommandOptions {
  readonly trust?: boolean;
  readonly model?: string;
  /** JSON: options of the model, and `independent` for values that are [key, value]. */
  readonly options?: string;
  readonly html?: string;
  readonly index?: string;
  readonly engine: string;
  readonly budget?: string;
}

const ENGINES: readonly Engine[] = ['auto', 'fast', 'jit', 'wgl', 'plain'];
/** `--engine all` leaves out `plain`, because most histories are out of reach without reductions. */
const COMPARED_ENGINES = ENGINES.filter((engine) => engine !== 'plain');

export function checkCommand(
  given: string,
  options: CheckCommandOptions,
  shell: Shell,
): Promise<number> | number {
  const { index, model, html, engine, budget } = options;
  const budgetMs = parseDuration(budget ?? '60s', '--budget');
  const show = ({ lines, json }: CheckOutput): void => {
    for (const line of lines) shell.print(line);
    shell.printJson(json);
  };
  const ofHistory = { '--options': options.options, '--html': html };
  if (index !== undefined) {
    const path = given === LATEST ? undefined : given;
    refuseUnused('--index', { [`the path ${path}`]: path, '--model': model, ...ofHistory });
    const engines = engine === 'all' ? COMPARED_ENGINES : [parseEngine(engine, ['all'])];
    return checkIndex(index, engines, budgetMs, show);
  }
  const path = followLatest(given);
  if (model !== undefined) {
    const output = checkHistory(path, {
      ...{ model, html, budgetMs },
      options: parseOptions(options.options),
      engine: parseEngine(engine),
      onWarning: (text) => process.stderr.write(`warning: ${plainLines(text)}\n`),
    });
    show(output);
    return output.exitCode;
  }
  if (existsSync(path) && statSync(path).isFile() && !path.endsWith('plan.json')) {
    throw new UsageError({
      code: 'no-model',
      what: `${path} is a history. A history needs --model.`,
      why: `There are: ${checkerNames.join(', ')}.`,
      next: 'Name one with --model.',
    });
  }
  refuseUnused('a stored run', {
    ...ofHistory,
    '--engine': engine === 'auto' ? undefined : engine,
  });
  // The run was judged without a limit, and a second check must be able to give the same verdict.
  return import('./check-stored-run.ts').then(({ checkStoredRun }) =>
    checkStoredRun(path, options, budget === undefined ? Infinity : budgetMs, shell),
  );
}

function refuseUnused(subject: string, given: Readonly<Record<string, string | undefined>>): void {
  const name = Object.keys(given).find((key) => given[key] !== undefined);
  if (name === undefined) return;
  throw new UsageError({
    code: 'unused-option',
    what: `The check of ${subject} cannot use ${name}.`,
    why: 'It applies only to the check of one history with --model.',
    next: 'Leave it out.',
  });
}

function parseEngine(text: string, others: readonly string[] = []): Engine {
  if (ENGINES.includes(text as Engine)) return text as Engine;
  throw unknownName(text, '--engine', [...ENGINES, ...others]);
}

function parseOptions(text = '{}'): Options {
  let value: unknown;
  try {
    value = parseJson(text);
  } catch {
    value = undefined;
  }
  if (isObject(value)) return value;
  throw new UsageError({
    code: 'bad-options',
    what: `--options ${JSON.stringify(text)} is not a JSON object.`,
    next: 'Write for example --options \'{"init": 0, "failedCas": "observed"}\'.',
  });
}
