/**
 * What a loss of power does to changes that were not flushed. Every disk of the harness decides it here. Flushed bytes
 * change only where a later write covers them.
 */
import type { Prng } from '../../../base/prng.ts';

export const SECTOR_BYTES = 512;
const TOTAL_LOSS_PER_MILLE = 600;

/**
 * `strict`: each unflushed change has its own fate, a write tears at any byte, and only the flush of a directory makes
 * its names durable. `ordered`: as in a journaling file system, names change in order, a sector is replaced whole, a file
 * never grows ahead of its data, and the flush of a file makes its name durable too.
 */
export type CrashRules = 'strict' | 'ordered';

/** Chances per mille of what a power loss does to one unflushed change; the rest is kept. */
export interface LossChances {
  readonly lostPerMille: number;
  readonly tornPerMille: number;
}

export const USUAL_CHANCES: LossChances = { lostPerMille: 300, tornPerMille: 300 };

export type DataChange =
  | { readonly kind: 'write'; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly sizeBytes: number };

/** The flushed bytes of a file. Gaps read as zeros. */
export interface FlushedBytes {
  readonly sizeBytes: number;
  write(offset: number, bytes: Uint8Array): void;
  truncate(sizeBytes: number): void;
}

/** A torn write leaves a prefix; or a prefix, while the size reaches the medium without the rest; or any subset of the sectors. */
const TEARS = ['prefix', 'size', 'sectors'] as const;

/** Decides the outcome of one loss of power. A run draws the answers, and a search tries all of them. */
export interface Fates {
  /** Nothing that was not flushed had left the caches. */
  readonly isTotal: boolean;
  isNameLost(): boolean;
  ofChange(): 'lost' | 'torn' | 'kept';
  ofTear(
    sizeBytes: number,
    forms: readonly (typeof TEARS)[number][],
  ): { readonly prefixBytes: number; readonly form: (typeof TEARS)[number] };
  isSectorKept(): boolean;
}

export function drawFates(prng: Prng, chances: LossChances): Fates {
  const isTotal = prng.chance(TOTAL_LOSS_PER_MILLE);
  const lostPerMille = isTotal ? 1000 : chances.lostPerMille;
  return {
    isTotal,
    isNameLost: () => prng.chance(lostPerMille),
    ofChange() {
      const draw = prng.int(0, 999);
      if (draw < lostPerMille) return 'lost';
      return draw < lostPerMille + chances.tornPerMille ? 'torn' : 'kept';
    },
    ofTear: (sizeBytes, forms) => ({ prefixBytes: prng.int(0, sizeBytes), form: prng.pick(forms) }),
    isSectorKept: () => prng.chance(500),
  };
}

/** One loss of power of one disk. */
export class Crash {
  readonly #fates: Fates;
  readonly #isOrdered: boolean;

  constructor(fates: Fates, rules: CrashRules) {
    this.#fates = fates;
    this.#isOrdered = rules === 'ordered';
  }

  /** The unflushed creations, renames and removals that survive. Each is atomic. */
  keptNames<T>(changes: readonly T[]): readonly T[] {
    const isLost = (): boolean => this.#fates.isNameLost();
    if (!this.#isOrdered) return changes.filter(() => !isLost());
    const firstLost = changes.findIndex(isLost);
    return firstLost < 0 ? changes : changes.slice(0, firstLost);
  }

  /** Applies to `file` what survives of its unflushed changes. */
  applySurvivors(file: FlushedBytes, changes: readonly DataChange[]): void {
    for (const change of changes) {
      const resizes =
        change.kind === 'truncate' || change.offset + change.bytes.length > file.sizeBytes;
      const isBarrier = this.#isOrdered && resizes;
      const fate = this.#fates.ofChange();
      if (fate === 'lost') {
        if (isBarrier) return;
      } else if (change.kind === 'truncate') {
        file.truncate(change.sizeBytes);
      } else if (fate === 'torn') {
        this.#tear(file, change.offset, change.bytes, isBarrier);
        if (isBarrier) return;
      } else {
        file.write(change.offset, change.bytes);
      }
    }
  }

  #tear(file: FlushedBytes, offset: number, bytes: Uint8Array, isPrefix: boolean): void {
    const oldBytes = file.sizeBytes;
    const border = (at: number): number =>
      !this.#isOrdered || at >= bytes.length || offset + at >= oldBytes
        ? at
        : Math.max(0, at - ((offset + at) % SECTOR_BYTES));
    const keep = (from: number, to: number): void =>
      file.write(offset + border(from), bytes.subarray(border(from), border(to)));
    const { prefixBytes, form } = this.#fates.ofTear(bytes.length, isPrefix ? ['prefix'] : TEARS);
    if (form === 'sectors') {
      for (let at = 0; at < bytes.length; at += SECTOR_BYTES) {
        if (this.#fates.isSectorKept()) keep(at, at + SECTOR_BYTES);
      }
    } else keep(0, prefixBytes);
    if (form !== 'prefix') file.truncate(Math.max(file.sizeBytes, offset + bytes.length));
  }
}
