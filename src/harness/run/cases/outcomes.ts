/** What a case has changed in the databases, in a form that can be compared with the changes of a case on other data. */
import type { Cells, RowChange } from '../../interfaces/running-service.ts';

/** One changed row. A column that has changed by a number has that number as a second property. */
export interface Change {
  readonly table: string;
  readonly verb: 'inserts into' | 'updates' | 'deletes from';
  readonly properties: ReadonlyMap<string, string>;
}

const TIME = /\d{4}-\d\d-\d\d([T ]\d\d:\d\d[\d:.]*(Z|[+-][\d:]+)?)?/g;
/** The years 2020 to 2039 as a Unix time, in seconds or a finer unit. */
const UNIX_TIME = /(?<![\w.])(1[6-9]|2[01])\d{8}(\d{3}){0,3}(\.\d+)?(?![\w.])/g;
const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
const DIFFERENCE = ' changes by';
/** Such a cell tells a reader nothing about a new row. */
const BLANK_CELL = /=("?<(time|uuid)>"?|""|null)$/;
const CELLS_SHOWN = 6;
const LINES_SHOWN = 4;

/** Later changes of a row continue its earlier ones. */
export function merged(changes: readonly RowChange[]): RowChange[] {
  const byRow = new Map<string, RowChange>();
  for (const change of changes) {
    const earlier = byRow.get(rowOf(change));
    byRow.set(rowOf(change), earlier === undefined ? change : { ...earlier, after: change.after });
  }
  return [...byRow.values()].filter(({ before, after }) => (before ?? after) !== undefined);
}

export const rowOf = ({ table, key }: RowChange): string => `${table} ${key}`;

/** `names` has a name for the id of each request, so that a value is recognized by the request that has sent it. */
export function changesOf(
  rows: readonly RowChange[],
  names: ReadonlyMap<string, string>,
): Change[] {
  const textOf = (value: unknown): string =>
    JSON.stringify(value ?? null)
      .replace(TIME, '<time>')
      .replace(UUID, '<uuid>')
      .replace(UNIX_TIME, (digits) => names.get(digits) ?? '<time>')
      .replace(/\d+/g, (digits) => names.get(digits) ?? digits);
  function differences(before: Cells, after: Cells): [string, string][] {
    return Object.entries(after).flatMap(([column, value]): [string, string][] => {
      const old = before[column];
      if (textOf(old) === textOf(value)) return [];
      const own: [string, string] = [column, textOf(value)];
      const isTime = [old, value].some((one) => textOf(one) === '<time>');
      if (typeof old !== 'number' || typeof value !== 'number' || isTime) return [own];
      return [own, [`${column}${DIFFERENCE}`, `${Number((value - old).toPrecision(12))}`]];
    });
  }
  return rows.map(({ table, before, after }): Change => {
    if (before && after)
      return { table, verb: 'updates', properties: new Map(differences(before, after)) };
    const cells = Object.entries(before ?? after ?? {});
    const properties = new Map(cells.map(([column, value]) => [column, textOf(value)]));
    return { table, verb: before ? 'deletes from' : 'inserts into', properties };
  });
}

const placeOf = ({ table, verb }: Change, property = ''): string => `${verb} ${table} ${property}`;

/** What differs between runs of the same requests, such as generated ids, says nothing about a race. */
export class Noise {
  readonly #places = new Set<string>();

  /** `samples` are the changes of equal runs. */
  learn(samples: readonly (readonly Change[])[]): void {
    const [first, ...others] = samples.map((changes) => {
      const values = new Map<string, string[]>();
      const add = (place: string, text: string): void =>
        void values.set(place, [...(values.get(place) ?? []), text]);
      for (const change of changes) {
        if (change.verb !== 'updates') add(placeOf(change), '');
        for (const [property, text] of change.properties) add(placeOf(change, property), text);
      }
      return values;
    });
    for (const other of others) {
      for (const place of new Set([...(first?.keys() ?? []), ...other.keys()])) {
        const [one = [], two = []] = [first?.get(place), other.get(place)];
        if (`${one.toSorted()}` !== `${two.toSorted()}`) this.#places.add(place);
      }
    }
  }

  /** After a fault, a new row may count its attempts, or keep the last error. */
  allowRetries(changes: readonly Change[]): void {
    for (const change of changes.filter(({ verb }) => verb === 'inserts into'))
      for (const [property, text] of change.properties)
        if (/^(null|-?[\d.]+)$/.test(text)) this.#places.add(placeOf(change, property));
  }

  /** One line for each row, without the noise. */
  linesOf(changes: readonly Change[]): Line[] {
    return changes.flatMap((change) => {
      const { table, verb } = change;
      const kept = [...change.properties].filter(
        ([name]) => !this.#places.has(placeOf(change, name)),
      );
      if (this.#places.has(placeOf(change)) || (verb === 'updates' && kept.length === 0)) return [];
      const cells = kept.map(
        ([name, text]) => `${name}${name.endsWith(DIFFERENCE) ? ' ' : '='}${text}`,
      );
      return { table, action: `${verb} ${table}`, cells };
    });
  }
}

export interface Line {
  readonly table: string;
  readonly action: string;
  readonly cells: readonly string[];
}

/** The lines that `others` lack, each as often as it is in excess. */
export function excessOf(lines: readonly Line[], others: readonly Line[]): Line[] {
  const textOf = ({ action, cells }: Line): string => `${action} ${cells}`;
  const left = others.map(textOf);
  return lines.filter((line) => {
    const place = left.indexOf(textOf(line));
    if (place >= 0) left.splice(place, 1);
    return place < 0;
  });
}

/** Says what `lines` have and `others` lack. */
export function textsOf(
  lines: readonly Line[],
  others: readonly Line[],
  hasValues: boolean,
): string[] {
  return lines.slice(0, LINES_SHOWN).flatMap(({ action, cells }) => {
    const twin = others.find((other) => other.action === action);
    const isTelling = (cell: string): boolean =>
      twin ? !twin.cells.includes(cell) : action.startsWith('updates') || !BLANK_CELL.test(cell);
    const own = cells.filter(isTelling).slice(0, CELLS_SHOWN);
    if (own.length === 0) return twin === undefined ? action : [];
    const shown = hasValues
      ? own
      : new Set(own.map((cell) => cell.replace(/(=| changes by ).*/, '')));
    return `${action} (${[...shown].join(', ')})`;
  });
}
