/** Finds a read of a register whose value had certainly been overwritten. A search would first try all orders before that read. */

import { sortByEnd } from '../history/by-end.ts';
import { type History, NEVER, Outcome } from '../history/columns.ts';
import { ABSENT, canonicalText, NULL } from '../history/values.ts';
import { type FastPath, type FastResult, notApplicable, violation } from './fast-path.ts';

export interface OverwrittenOptions {
  readonly init: unknown;
  readonly nilReads: 'any' | 'value';
}

export function overwritten(options: OverwrittenOptions): FastPath {
  return { name: 'overwritten', onlyRefutes: true, check: (history) => scan(history, options) };
}

const NONE = -1;

function scan(history: History, { init, nilReads }: OverwrittenOptions): FastResult {
  const { count, f, input, output, outcome, start, end, dictionaries } = history;
  const { names, values } = dictionaries;
  const [read, write, cas] = ['read', 'write', 'cas'].map((name) => names.find(name) ?? NONE);
  const writtenBy = (row: number): number | undefined => {
    if (outcome[row] === Outcome.fail || (f[row] !== write && f[row] !== cas)) return undefined;
    const asked = input[row] as number;
    return f[row] === write ? asked : values.idOf((values.at(asked) as unknown[] | null)?.[1]);
  };
  const endOf = (row: number): number => (row === NONE ? NONE : (end[row] as number));
  /** By value: of the operations that have begun to write it, the one that ends last. */
  const lastWriters = new Map([[values.idOf(init), NONE]]);
  /** By row: of the writes that had ended when the operation began, the one that began last. */
  const writesBefore = new Int32Array(count);
  let latestWrite = NONE;
  let begun = 0;
  for (const row of sortByEnd(end, count)) {
    for (; begun < count && (start[begun] as number) < endOf(row); begun++) {
      writesBefore[begun] = latestWrite;
      const value = writtenBy(begun);
      if (value === ABSENT) return notApplicable('a write has no value');
      if (value !== undefined && endOf(begun) > endOf(lastWriters.get(value) ?? NONE))
        lastWriters.set(value, begun);
    }
    if (outcome[row] !== Outcome.ok) continue;
    if (f[row] === write) latestWrite = Math.max(latestWrite, row);
    const value = output[row] === ABSENT ? NULL : (output[row] as number);
    if (f[row] !== read || (value === NULL && nilReads === 'any')) continue;
    const [writer, later] = [lastWriters.get(value), writesBefore[row] as number];
    if (writer === undefined || later === NONE || endOf(writer) === NEVER) continue;
    if (endOf(writer) > (start[later] as number)) continue;
    // A compare-and-set is legal only after another write, so the witness would fail for that reason.
    if (f[writer] === cas) continue;
    const why = `${canonicalText(values.at(value))} was read after it had been overwritten`;
    return violation(history, writer === NONE ? [later, row] : [writer, later, row], why);
  }
  return notApplicable('no read has an overwritten value');
}
