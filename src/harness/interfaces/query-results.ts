/** Converts between the rows of a query and the values that the function of an invariant works with. */
import { QueryError, type QueryResult } from './invariant.ts';
import type { HostAndPort } from './node-address.ts';
import type { Connection } from './running-service.ts';

const isPlain = (value: unknown): value is object => value?.constructor === Object;

/** The text of a value in a row. An id of a class of its own, such as an ObjectId, has the text of its `toString`. */
export function cellOf(value: unknown): string {
  if (value instanceof Date) return `${value.toJSON()}`;
  if (!isPlain(value) && !Array.isArray(value)) return `${value}`;
  return JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? `${one}` : one));
}

/** The properties of an object or the elements of an array are the columns of its row. Any other value is a row of one column. */
export function resultOf(values: unknown): QueryResult {
  if (!Array.isArray(values)) {
    const what = values instanceof Object ? `an instance of ${values.constructor.name}` : values;
    throw new QueryError(`it has to return a list of rows, but returned ${cellOf(what)}`);
  }
  const records = values.map((one: unknown) =>
    isPlain(one) || Array.isArray(one) ? one : { value: one },
  );
  const columns = [...new Set(records.flatMap((record) => Object.keys(record)))];
  const rowOf = (record: object): string[] =>
    columns.map((column) => cellOf(Reflect.get(record, column) ?? null));
  return { columns, rows: records.map(rowOf) };
}

/** For a service that takes the text of a query. Its client resolves with one object for each row. */
export function connectingWith(
  select: (at: HostAndPort, text: string) => Promise<QueryResult>,
): (at: HostAndPort) => Promise<Connection> {
  return async (at) => ({
    client: {
      async query(text: string): Promise<Record<string, string | undefined>[]> {
        const { columns, rows } = await select(at, text);
        return rows.map((row) =>
          Object.fromEntries(columns.map((name, index) => [name, row[index]])),
        );
      },
    },
  });
}
