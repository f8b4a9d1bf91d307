/**
 * Numbers the events and the values of one part of a history anew. Algorithms keep tables by rank and by value. With the numbers of
 * the whole history, each key would pay for the events and values of all keys.
 */
import { sortByEnd } from './by-end.ts';
import { History, NEVER } from './columns.ts';
import { ABSENT, NULL, Values } from './values.ts';

/** Tables with up to so many entries for each operation are cheaper than new numbers. */
const SPARSEST = 8;

/** The same rows in the same order of events. The result has no lines and no times. */
export function compacted(history: History): History {
  const { count, eventCount, dictionaries } = history;
  const hasForeignEvents = eventCount > SPARSEST * count;
  const hasForeignValues = dictionaries.values.size > SPARSEST * count;
  if (!hasForeignEvents && !hasForeignValues) return history;
  const { process, f, key, outcome, hint } = history;
  const subset = hasForeignValues ? new ValueSubset(dictionaries.values) : undefined;
  const columns = {
    count,
    process,
    f,
    key,
    outcome,
    input: subset?.renumbered(history.input) ?? history.input,
    output: subset?.renumbered(history.output) ?? history.output,
    ...denseRanks(history),
    ...(hint !== undefined && { hint }),
  };
  return new History(columns, { ...dictionaries, values: subset ?? dictionaries.values });
}

function denseRanks(history: History): Pick<History, 'start' | 'end' | 'eventCount'> {
  const { count } = history;
  const start = new Int32Array(count);
  const end = new Int32Array(count).fill(NEVER);
  const returns = sortByEnd(history.end, count);
  let rank = 0;
  let begun = 0;
  for (let at = 0; at < returns.length; at++) {
    const row = returns[at] as number;
    while (begun < count && (history.start[begun] as number) <= (history.end[row] as number))
      start[begun++] = rank++;
    end[row] = rank++;
  }
  while (begun < count) start[begun++] = rank++;
  return { start, end, eventCount: rank };
}

/** Some values of another dictionary, with numbers of their own. */
class ValueSubset extends Values {
  readonly #whole: Values;
  readonly #wholeIds: number[] = [ABSENT, NULL];
  readonly #ownIds = new Map<number, number>([
    [ABSENT, ABSENT],
    [NULL, NULL],
  ]);

  constructor(whole: Values) {
    super();
    this.#whole = whole;
  }

  override get size(): number {
    return this.#wholeIds.length;
  }

  override at(id: number): unknown {
    return this.#whole.at(this.#wholeIds[id] ?? ABSENT);
  }

  override idOf(value: unknown): number {
    return this.#ownId(this.#whole.idOf(value));
  }

  renumbered(column: Int32Array): Int32Array {
    return column.map((id) => this.#ownId(id));
  }

  #ownId(wholeId: number): number {
    const known = this.#ownIds.get(wholeId);
    if (known !== undefined) return known;
    this.#ownIds.set(wholeId, this.#wholeIds.length);
    return this.#wholeIds.push(wholeId) - 1;
  }
}
