/**
 * Patches that leave the behaviour of the sources as it is, and report each site at which a mutant would take another step. The
 * patched code calls the global `Probes`.
 */
import type { SourcePatch } from '../../src/build/bundle.ts';
import type { Site } from './sites.ts';

export const PROBES = 'umpireProbes';

type Operand = number | bigint | string;

export class Probes {
  /** 1 for each site that was reached. */
  readonly reached: Uint8Array;

  constructor(count: number) {
    this.reached = new Uint8Array(count);
  }

  reach(site: number): void {
    this.reached[site] = 1;
  }

  /** A shifted bound differs only for equal operands. */
  compare(site: number, left: Operand, operator: string, right: Operand): boolean {
    if (left < right) return operator[0] === '<';
    if (left > right) return operator[0] === '>';
    // NaN and undefined are neither less, greater nor equal.
    if (!(left <= right)) return false;
    this.reach(site);
    return operator.length === 2;
  }
}

interface Insertion {
  readonly at: number;
  /** Decides among insertions at one offset. */
  readonly rank: number;
  readonly text: string;
}

function insertionsOf({ kind, start, end, whole }: Site, index: number): Insertion[] {
  const [before, after] = {
    negate: [`(${PROBES}.reach(${index}), `, ')'],
    drop: [`{ ${PROBES}.reach(${index}); `, '}'],
    shift: [`${PROBES}.compare(${index}, `, ')'],
  }[kind] as [string, string];
  // Inner sites end first and begin last. A comparison lies inside the condition that it makes up.
  const size = whole.end - whole.start + (kind === 'shift' ? 0 : 0.5);
  const quotes = [
    { at: start, rank: 0, text: ", '" },
    { at: end, rank: 0, text: "', " },
  ];
  return [
    { at: whole.start, rank: 1 / size, text: before },
    { at: whole.end, rank: -1 / size, text: after },
    ...(kind === 'shift' ? quotes : []),
  ];
}

/** A site is reported by its place in `sites`. */
export function probePatches(sites: readonly Site[]): SourcePatch[] {
  const texts = new Map(sites.map(({ source }) => [source.file, source.text]));
  return Array.from(texts, ([file, find]) => {
    const insertions = sites
      .flatMap((site, index) => (site.source.file === file ? insertionsOf(site, index) : []))
      .sort((a, b) => a.at - b.at || a.rank - b.rank);
    const pieces = insertions.map(
      ({ at, text }, place) => find.slice(insertions[place - 1]?.at ?? 0, at) + text,
    );
    const replacement = pieces.join('') + find.slice(insertions.at(-1)?.at);
    return { file, find, replacement, isOptional: true };
  });
}
