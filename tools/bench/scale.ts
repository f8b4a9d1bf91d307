/**
 * `UMPIRE_BENCH_SCALE=0.01` makes a benchmark do about a hundredth of its work. Such a round shows that the benchmark still runs.
 * It checks the answers, and judges no speed.
 */
const text = process.env.UMPIRE_BENCH_SCALE ?? '1';
const scale = Number(text);
if (!(scale > 0 && scale <= 1)) {
  console.error(
    `UMPIRE_BENCH_SCALE is "${text}", which is not a share of the work. Give a number above 0 and up to 1, or unset it.`,
  );
  process.exit(64);
}

/** The limits of the benchmarks hold only for the full amount of work. */
export const isFullScale = scale === 1;

export const scaled = (count: number, least = 1): number =>
  Math.max(least, Math.round(count * scale));
