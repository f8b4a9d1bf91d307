/** The shares of mutants that were found, with their intervals. */
import type { MutantRow } from './hunt.ts';

export interface MutantShare {
  readonly among: string;
  readonly found: number;
  readonly all: number;
  /** Wilson's 95 % interval, in percent. */
  readonly interval: readonly [number, number];
}

const Z = 1.96;

function wilson(found: number, all: number): [number, number] {
  const middle = (found + Z ** 2 / 2) / (all + Z ** 2);
  const half = (Z * Math.sqrt((found * (all - found)) / all + Z ** 2 / 4)) / (all + Z ** 2);
  return [Math.max(0, Math.round(100 * (middle - half))), Math.round(100 * (middle + half))];
}

type Counted = Pick<MutantRow, 'fate' | 'isObvious'>;

const groups: Readonly<Record<string, (row: Counted) => boolean>> = {
  'all mutants': () => true,
  'those that survive a run without faults': ({ isObvious }) => !isObvious,
  'those that were seen to change a run': ({ fate }) => fate === 'found' || fate === 'unnoticed',
};

/** Leaves out groups without a mutant. */
export function sharesOf(rows: readonly Counted[]): MutantShare[] {
  return Object.entries(groups).flatMap(([among, isMember]) => {
    const own = rows.filter(isMember);
    const found = own.filter(({ fate }) => fate === 'found').length;
    const all = own.length;
    return all === 0 ? [] : [{ among, found, all, interval: wilson(found, all) }];
  });
}
