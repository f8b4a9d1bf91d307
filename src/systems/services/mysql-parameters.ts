/** The values that a client of MySQL sends with a statement. */
import { type Fields, hasBit } from './mysql-packets.ts';

/** The types are sent only when they change. */
export interface Parameters {
  types: readonly number[];
  /** The indices of the values that the client has sent in packets of their own. */
  readonly long: Set<number>;
}

const MOST_VALUES = 65_535;

/** Reads a list of values, and moves `fields` behind it. */
export function readValues(
  fields: Fields,
  count: number,
  known: Parameters,
  hasNames: boolean,
): string[] {
  if (count === 0 || count > MOST_VALUES) return [];
  const nulls = fields.bytes((count + 7) >> 3);
  if (fields.integer(1) === 1) {
    known.types = Array.from({ length: count }, () => {
      const type = fields.integer(2);
      if (hasNames) fields.text();
      return type;
    });
  }
  const values = known.types.map((type, index) => {
    if (hasBit(nulls, index)) return 'NULL';
    return known.long.has(index) || fields.isAtEnd ? '…' : fields.binary(type);
  });
  known.long.clear();
  return values;
}
