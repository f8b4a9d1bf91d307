/** Reads traces in the Informal Trace Format (ITF), which Quint and Apalache write. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ModelStep } from '../../spec/kernel/behaviour.ts';
import type { Params } from '../../spec/kernel/model.ts';
import { isRecord } from '../../spec/kernel/value.ts';
import { decodeText } from '../base/decode-text.ts';
import { exactText } from '../base/exact-text.ts';
import { messageOf } from '../base/thrown.ts';
import { parseExactJson } from '../checker/history/json.ts';
import { checkArgument, checkOptionsBy, RULES } from '../harness/support/arguments.ts';
import { plainData, plainMap, plainSet } from './plain-data.ts';
import type { Behaviour } from './types.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The options of `readItf`. */
export interface ItfOptions<S> {
  /** Names the action and the parameters that led to a state. Default: the variables that Quint writes with `--mbt`. */
  step?(after: S, before: S): readonly [action: string, params?: Params];
  /** Without it, a trace that Quint marks as a violation is refused. */
  readonly mayViolate?: boolean;
}

/** One behaviour from a file. */
export interface ItfTrace<S = object> extends Behaviour<S> {
  readonly file: string;
}

const ACTION = 'mbt::actionTaken';
const PICKS = 'mbt::nondetPicks';
const INTEGER = /^-?\d+$/;

/**
 * Reads ITF traces for `drive`. A path names a file, or a folder whose `*.itf.json` files are read.
 * Throws an error that names the file and the place if a value cannot be read exactly.
 */
export function readItf<S extends object = Fields>(
  paths: string | URL | readonly (string | URL)[],
  options: ItfOptions<S> = {},
): ItfTrace<S>[] {
  checkOptionsBy('readItf', options, { step: RULES.condition, mayViolate: RULES.flag });
  return [paths]
    .flat()
    .flatMap(filesAt)
    .map((file) => {
      try {
        return { file, ...behaviourOf(parse(decodeText(readFileSync(file))), options) };
      } catch (thrown) {
        throw new Error(`The trace ${file} cannot be used: ${messageOf(thrown)}`, {
          cause: thrown,
        });
      }
    });
}

function filesAt(given: string | URL): string[] {
  checkArgument('the path of readItf()', given, RULES.file);
  const path = given instanceof URL ? fileURLToPath(given) : given;
  if (!existsSync(path))
    throw new Error(
      `${path} does not exist. Give readItf() a file or a folder, without wildcards.`,
    );
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => /\.itf\.json$/i.test(name));
  if (names.length === 0)
    throw new Error(
      `The folder ${path} has no *.itf.json file. Write traces there, or name the files.`,
    );
  return names
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .map((name) => join(path, name));
}

/** Older traces have integers as numbers of JSON, so all numbers are read as bigints. */
function parse(text: string): unknown {
  try {
    JSON.parse(text);
  } catch (thrown) {
    throw new Error(`it is not JSON (${messageOf(thrown)}). Write the trace again.`);
  }
  return parseExactJson(text, (word) => (INTEGER.test(word) ? BigInt(word) : undefined));
}

function behaviourOf<S>(trace: unknown, options: ItfOptions<S>): Behaviour<S> {
  const { '#meta': meta, vars, params = [], states } = isRecord(trace) ? trace : ({} as Fields);
  if (
    !Array.isArray(vars) ||
    !Array.isArray(params) ||
    !Array.isArray(states) ||
    states.length === 0
  ) {
    throw new Error(
      'ITF has a list `vars`, and a list `states` that is not empty. Quint writes it with --out-itf.',
    );
  }
  const status = isRecord(meta) ? String(meta.status) : '';
  if (['violation', 'failed', 'error'].includes(status) && options.mayViolate !== true) {
    throw new Error(
      `its status is "${status}", so the model itself failed. Fix the model, or pass { mayViolate: true }.`,
    );
  }
  const all = states.map((state, at) => variablesOf(state, at, vars));
  // Only the first state needs to have the constants.
  const constants = Object.fromEntries(
    Object.entries(all[0] as Fields).filter(([name]) => params.includes(name)),
  );
  const own = all.map(
    ({ [ACTION]: _action, [PICKS]: _picks, ...rest }) => ({ ...constants, ...rest }) as S,
  );
  const steps = own.slice(1).map((after, at) => {
    const before = own[at] as S;
    const place = `states[${at + 1}]`;
    const step =
      options.step === undefined
        ? recordedStep(all[at + 1] as Fields, place)
        : namedStep(options.step(after, before), place);
    return { before, ...step, after };
  });
  return { start: own[0] as S, steps };
}

function variablesOf(state: unknown, at: number, names: readonly string[]): Fields {
  const place = `states[${at}]`;
  if (!isRecord(state)) throw malformed(place, state, 'a record of variables');
  const { '#meta': meta, ...variables } = state;
  if (isRecord(meta) && meta.index !== undefined && Number(meta.index) !== at) {
    throw new Error(
      `${place} has the index ${exactText(meta.index)}, so states are missing or out of order. Write the trace again.`,
    );
  }
  const missing = names.find((name) => !Object.hasOwn(variables, name));
  if (missing !== undefined)
    throw new Error(`${place} lacks the variable ${missing}. Write the trace again.`);
  return valueOf(variables, place) as Fields;
}

function recordedStep({ [ACTION]: action, [PICKS]: picks = {} }: Fields, place: string): ModelStep {
  if (typeof action !== 'string' || action === '') {
    throw new Error(
      `${place} does not name its action. Run Quint with --mbt and named actions, or pass { step: (after, before) => [action, params] }.`,
    );
  }
  if (!isRecord(picks)) throw malformed(`${place}.${PICKS}`, picks, 'a record');
  const picked = Object.entries(picks).flatMap(([name, pick]) => {
    if (isRecord(pick) && pick.tag === 'None') return [];
    if (isRecord(pick) && pick.tag === 'Some' && 'value' in pick) return [[name, pick.value]];
    throw malformed(`${place}.${PICKS}.${name}`, pick, 'Some or None');
  });
  return { action, params: Object.fromEntries(picked) };
}

function namedStep(named: unknown, place: string): ModelStep {
  const [action, params = {}]: unknown[] = Array.isArray(named) ? named : [];
  if (typeof action === 'string' && isRecord(params)) return { action, params };
  throw new Error(
    `step() returned ${exactText(named)} for ${place}. Return [action, params] for every step.`,
  );
}

function valueOf(value: unknown, place: string): unknown {
  if (value === null || typeof value === 'number')
    throw malformed(place, value, 'a value of ITF, which has neither null nor decimals');
  if (Array.isArray(value)) return value.map((item, at) => valueOf(item, `${place}[${at}]`));
  if (!isRecord(value)) return plainData(value, place);
  const keys = Object.keys(value);
  if (!keys.some((key) => key.startsWith('#'))) {
    return Object.fromEntries(keys.map((key) => [key, valueOf(value[key], `${place}.${key}`)]));
  }
  const mark = keys.join();
  const content = value[mark];
  if (mark === '#unserializable') {
    throw new Error(
      `${place} is ${exactText(content)}, which the tool could not write out. Use a finite value in the model.`,
    );
  }
  if (mark === '#bigint' && typeof content === 'string' && INTEGER.test(content))
    return plainData(BigInt(content), place);
  if (Array.isArray(content)) {
    const items = valueOf(content, place) as unknown[];
    if (mark === '#tup') return items;
    if (mark === '#set') return plainSet(items);
    if (mark === '#map' && items.every(isPair)) {
      const pairs = plainSet(items);
      if (plainSet(pairs.map(([key]) => key)).length === pairs.length) return plainMap(pairs);
      throw malformed(place, value, 'a map with one value for each key');
    }
  }
  throw malformed(place, value, 'a well-formed #bigint, #set, #map or #tup');
}

const isPair = (item: unknown): item is [unknown, unknown] =>
  Array.isArray(item) && item.length === 2;

function malformed(place: string, value: unknown, expected: string): Error {
  return new Error(
    `${place} must be ${expected}, but is ${exactText(value).slice(0, 80)}. Write the trace again.`,
  );
}
