/** The sizes of ensembles in `tolerance`, `campaign --tolerance` and the seeds of their runs. */
import type { ArgumentsFor } from '../../../harness/plan/printed-seed.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { LARGEST_SIZE } from '../../../main-job/tolerance/ensembles.ts';
import { parseCount } from '../arguments.ts';
import { optionWords, runOptions } from '../run-options.ts';
import { realWorldOf, seedArguments } from './job-commands.ts';

/** The list of all patterns grows quickly with the size. */
export const LARGEST_PLANNED = 7;

/** The options of `replay` and `shrink` for a run under patterns of the quorum model. */
export const patternOptions = {
  tolerance: { flags: '--tolerance <sizes>' },
  plans: { flags: '--plans' },
  world: runOptions.world,
  zoo: runOptions.zoo,
};

export function toleranceArguments(
  { sizes, zoo }: { readonly sizes: readonly number[]; readonly zoo: readonly string[] },
  arePlans: boolean,
): ArgumentsFor {
  const own = {
    tolerance: sizes.join(),
    plans: arePlans || undefined,
    zoo: zoo.join() || undefined,
  };
  return (run) =>
    seedArguments(run, ...optionWords({ ...own, world: realWorldOf(run) }, patternOptions));
}

/** Sizes whose patterns can be listed as plans. */
export function parsePlannedSizes(text: string): number[] {
  const sizes = parseSizes(text);
  if (sizes.every((size) => size <= LARGEST_PLANNED)) return sizes;
  throw new UsageError({
    code: 'bad-sizes',
    what: `--tolerance ${text} has too many patterns.`,
    next: `Write sizes up to ${LARGEST_PLANNED}.`,
  });
}

/** `4`, `3,5` or `1..8`. */
export function parseSizes(text: string): number[] {
  const sizes = text.split(',').flatMap((part) => {
    const [first = '', last = first, ...more] = part.split('..');
    if (more.length > 0) throw badSizes(text);
    const from = parseCount(first, '--sizes', 1, LARGEST_SIZE);
    const to = parseCount(last, '--sizes', 1, LARGEST_SIZE);
    if (to < from) throw badSizes(text);
    return Array.from({ length: to - from + 1 }, (_, index) => from + index);
  });
  return [...new Set(sizes)].sort((a, b) => a - b);
}

function badSizes(text: string): UsageError {
  return new UsageError({
    code: 'bad-sizes',
    what: `--sizes ${JSON.stringify(text)} names no sizes.`,
    next: `Write one size, several with commas, or a range such as 1..${LARGEST_SIZE}.`,
  });
}
