/** Parses the values of options. An invalid value is a UsageError that describes the valid ones. */

import { nearest } from '../../base/nearest.ts';
import { commandLine } from '../../build/installation.ts';
import type { Shard } from '../../jobs/plans/plan-run.ts';
import { UsageError } from '../../jobs/summary/errors.ts';

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** `500ms`, `30s`, `2m`, `1.5h` → milliseconds. */
export function parseDuration(text: string, option: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text.trim());
  const ms = match === null ? 0 : Math.round(Number(match[1]) * (unitMs[match[2] as string] ?? 0));
  if (ms > 0 && Number.isSafeInteger(ms)) return ms;
  throw new UsageError({
    code: 'bad-duration',
    what: `${option} ${JSON.stringify(text)} is not a duration.`,
    next: 'Write a number with a unit: 500ms, 30s, 2m or 1h.',
  });
}

export function parseCount(text: string, option: string, least: number, most: number): number {
  const count = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (count >= least && count <= most) return count;
  throw new UsageError({
    code: 'bad-number',
    what: `${option} ${JSON.stringify(text)} does not fit.`,
    next: `Write a whole number from ${least} to ${most}.`,
  });
}

/** `2`, `0.5` or `2%` → per mille. */
export function parsePercent(text: string, option: string): number {
  const perMille = /^\d+(\.\d)?%?$/.test(text) ? Math.round(Number.parseFloat(text) * 10) : -1;
  if (perMille >= 0 && perMille <= 1000) return perMille;
  throw new UsageError({
    code: 'bad-percent',
    what: `${option} ${JSON.stringify(text)} does not fit.`,
    next: 'Write a number from 0 to 100, with one digit after the point at most.',
  });
}

/** `2/8`: the second of eight parts. `index/8`: Kubernetes gives the index, from 0, to each pod of an indexed Job. */
export function parseShard(text: string, environment: NodeJS.ProcessEnv): Shard {
  const [, part = '', of = ''] = /^(index|\d{1,8})\/(\d{1,8})$/.exec(text) ?? [];
  const count = Number(of);
  const { JOB_COMPLETION_INDEX: job } = environment;
  if (part === 'index' && job === undefined) {
    throw new UsageError({
      code: 'bad-shard',
      what: `--shard ${text} needs the variable JOB_COMPLETION_INDEX, which is not set.`,
      why: 'Kubernetes sets it in the pods of a Job with completionMode: Indexed.',
      next: `Elsewhere write the number of the part: 1/${of}.`,
    });
  }
  const index = part === 'index' ? Number(job) : Number(part) - 1;
  if (part !== '' && Number.isInteger(index) && index >= 0 && index < count)
    return { index, count };
  throw new UsageError({
    code: 'bad-shard',
    what: `--shard ${JSON.stringify(text)} is not a part${part === 'index' ? ` for index ${job}` : ''}.`,
    next: 'Write the part and the number of parts: 1/8 to 8/8.',
  });
}

/** Parses names separated by commas. For an unknown name the error suggests the nearest one. */
export function parseNames(text: string, option: string, known: readonly string[]): string[] {
  const names = text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  if (names.length === 0) throw unknownName('', option, known);
  for (const name of names) if (!known.includes(name)) throw unknownName(name, option, known);
  return [...new Set(names)];
}

/** The topic of `list` that explains the names of an option or command. */
const topics: Readonly<Record<string, string>> = {
  '--workload': 'workloads',
  '--nemesis': 'nemeses',
  '--zoo': 'zoo',
  zoo: 'zoo',
  'zoo run': 'zoo',
  'zoo shrink': 'zoo',
  spec: 'models',
};

/** A longer list would bury the hint behind it. */
const LISTED_MAX = 100;

export function unknownName(name: string, option: string, known: readonly string[]): UsageError {
  const near = nearest(name, known);
  const topic = topics[option];
  const help =
    topic === undefined ? 'Write one of these names.' : `See: ${commandLine('list', topic)}`;
  return new UsageError({
    code: 'unknown-name',
    what: `${option} ${JSON.stringify(name)} is not known.`,
    why:
      known.length > LISTED_MAX
        ? `There are ${known.length}, such as ${known.slice(0, 3).join(', ')}.`
        : `There are: ${known.join(', ')}.`,
    next: near === undefined ? help : `Did you mean ${near}?`,
  });
}
