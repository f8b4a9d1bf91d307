/** Writes plans as files and reads them back: checked completely, refused with one clear sentence. */
import { readFileSync, statSync } from 'node:fs';
import * as z from 'zod';
import { decodeText, EncodingError } from '../../base/decode-text.ts';
import { messageOf } from '../../base/thrown.ts';
import { isThisVersion } from '../../build/umpire-version.ts';
import { hasRoundedInteger, parseExactJson } from '../../checker/history/json.ts';
import { isTooDeep, TOO_DEEP } from '../../checker/history/limits.ts';
import { parseNumber } from '../../checker/history/numbers.ts';
import { checkPlan, type Plan } from '../plan/plan.ts';
import { toJson } from '../plan/plan-hash.ts';
import { HarnessError, InputError } from '../support/harness-error.ts';
import {
  checkVersion,
  isObject,
  parseStored,
  type StoredFormat,
} from '../support/stored-format.ts';
import { followLatest } from './latest-run.ts';
import { upgradePlan } from './migrations/plan.ts';

const FORMAT: StoredFormat = { name: 'a plan', version: 4, errorCode: 'plan-version' };

const part = z.object({});
const SHOWN: StoredFormat = {
  ...FORMAT,
  shape: z.object({
    ...{ cluster: part, knobs: part, final: part, workloadParams: part },
    clients: z.array(z.object({ ops: z.array(part) })),
    faults: z.array(z.object({ kind: z.string(), target: part, params: part })),
  }),
};

/** Node.js cannot hold a much longer text. */
const MAX_BYTES = 500_000_000;

export interface PlanFile {
  readonly plan: Plan;
  /** The code that ran the plan. Null: unknown. */
  readonly umpireVersion: string | null;
}

export function formatPlan(plan: Plan, umpireVersion: string | null): string {
  return `${toJson({ ...plan, v: FORMAT.version, umpireVersion }, 1)}\n`;
}

/** Throws HarnessError if the text is not a plan of a known version. */
export function parsePlan(text: string, source: string): Plan {
  return parsePlanFile(text, source).plan;
}

function parsePlanFile(text: string, source: string): PlanFile {
  if (isTooDeep(text)) throw notAPlan(source, TOO_DEEP);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    const why = messageOf(error);
    throw new InputError('plan-foreign', `${source} is not JSON: ${why}`, 'name a plan.json');
  }
  if (hasRoundedInteger(value)) refuseRounding(text, source);
  let umpireVersion: string | null = null;
  if (isObject(value) && typeof value.v === 'string')
    throw notAPlan(source, 'its version `v` must be a number, without quotes');
  if (isObject(value) && typeof value.v === 'number') {
    checkVersion(value, source, FORMAT);
    const upgraded = upgradePlan(value);
    value = upgraded.plan;
    umpireVersion = upgraded.umpireVersion;
  }
  const checked = checkPlan(value);
  if ('plan' in checked) return { plan: checked.plan, umpireVersion };
  const isOfOtherVersion = umpireVersion !== null && !isThisVersion(umpireVersion);
  throw new InputError(
    'plan-foreign',
    `${source} is not a plan: ${checked.problem}`,
    isOfOtherVersion
      ? `use Umpire ${umpireVersion}, which wrote it`
      : 'correct it, or name the plan.json of a run directory',
  );
}

function notAPlan(source: string, why: string): InputError {
  return new InputError(
    'plan-foreign',
    `${source} is not a plan: ${why}`,
    'correct it, or name the plan.json of a run directory',
  );
}

/** The numbers of a plan are doubles. */
function refuseRounding(text: string, source: string): void {
  parseExactJson(text.trim(), (word) => {
    if (parseNumber(word) === parseNumber(String(Number(word)))) return undefined;
    throw notAPlan(source, `the number ${word} would be rounded; write it as a text`);
  });
}

export function readPlan(path: string): Plan {
  return readPlanFile(path).plan;
}

/** Checks only what a report needs. A user's generator may draw a plan that `readPlan` refuses, and its run has a report too. */
export function readShownPlan(path: string): Plan {
  return upgradePlan(parseStored(readText(path), path, SHOWN)).plan as Plan;
}

export function readPlanFile(path: string): PlanFile {
  return parsePlanFile(readText(path), path);
}

function readText(path: string): string {
  try {
    const file = followLatest(path);
    if (statSync(file).size > MAX_BYTES)
      throw notAPlan(path, `it is larger than the limit of ${MAX_BYTES / 1e6} MB`);
    return decodeText(readFileSync(file));
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    if (error instanceof EncodingError) throw notAPlan(path, error.message);
    const code = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new HarnessError(
      'plan-missing',
      `the plan ${path} cannot be read: ${code}`,
      'name a plan.json, or a directory that holds one',
    );
  }
}
