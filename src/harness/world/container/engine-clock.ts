/**
 * Translates the wall clock of the engine's kernel, which dates captured packets, into the harness's clock. The two
 * differ if the engine runs in a virtual machine, and whenever the wall clock is set.
 *
 * A translated time is never later than the true one. So a client's reply cannot seem to precede the packets that caused it.
 */

export interface ClockComparison {
  /** The harness's clock before and after the engine read its own. */
  readonly askedNs: bigint;
  readonly answeredNs: bigint;
  /** The engine's clock, rounded down. */
  readonly wallMs: number;
}

const MS = 1_000_000n;
/** Allows for the rounding, and for clocks of slightly different speed. */
const TOLERANCE_NS = 2n * MS;

const wallNsOf = ({ wallMs }: ClockComparison): bigint => BigInt(wallMs + 1) * MS;

/** If so, the times of packets do not give their order. */
export function wasSetBack(comparisons: readonly ClockComparison[]): boolean {
  return comparisons.slice(1).some((next, index) => {
    const last = comparisons[index] as ClockComparison;
    return wallNsOf(next) - wallNsOf(last) + TOLERANCE_NS < next.askedNs - last.answeredNs;
  });
}

/** The result takes times in ascending order. The last comparison must be younger than all of them. */
export function translator(comparisons: readonly ClockComparison[]): (wallNs: bigint) => bigint {
  const at = (index: number): ClockComparison => comparisons[index] as ClockComparison;
  let next = 0;
  return (wallNs) => {
    while (next < comparisons.length - 1 && wallNsOf(at(next)) <= wallNs) next++;
    const counted = at(next).askedNs - (wallNsOf(at(next)) - wallNs);
    // Counting back across a jump of the clock leads too far.
    const earliest = comparisons[next - 1]?.askedNs;
    return earliest !== undefined && counted < earliest ? earliest : counted;
  };
}
