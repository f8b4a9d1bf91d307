/** The calls of an API as rows, for invariants and for `atomic`. */
import { shortened } from '../../../base/plain-text.ts';
import { now } from '../../../base/task.ts';
import { messageOf } from '../../../base/thrown.ts';
import { formatTime } from '../../../checker/report.ts';
import {
  type CallsQuery,
  QueryError,
  type QueryResult,
  type RecordedCall,
} from '../../../harness/interfaces/invariant.ts';
import { cellOf } from '../../../harness/interfaces/query-results.ts';
import type { ListChanges } from '../../../harness/interfaces/running-service.ts';
import { isRecord } from '../../../harness/support/arguments.ts';
import type { Entry } from './provider.ts';
import { isReadingMethod } from './routes.ts';

const BODY_MAX = 100;

const isWrite = ({ call }: Entry): boolean => !isReadingMethod(call.method);

const describe = ({ method, path, body }: RecordedCall): string =>
  `${method} ${path} ${shortened(cellOf(body), BODY_MAX)}`;

function check(query: object, routes: readonly string[]): asserts query is CallsQuery {
  const { calls: _, route, value, ...others } = query as Partial<CallsQuery>;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new QueryError(`it has the property ${unknown}, but only calls, route and value exist`);
  if (typeof value !== 'function')
    throw new QueryError('its `value` must be a function, such as ({ body }) => body.reference');
  if (route !== undefined && !routes.includes(route))
    throw new QueryError(`its \`route\` must be one of: ${routes.join(', ')}`);
}

export function queryCalls(
  entries: readonly Entry[],
  routes: readonly string[],
  query: object,
): QueryResult {
  check(query, routes);
  const rows: string[][] = [];
  const timesNs: number[] = [];
  for (const entry of entries) {
    const { route, call, timeNs } = entry;
    if (query.route === undefined ? !isWrite(entry) : route !== query.route) continue;
    let value: unknown;
    try {
      value = query.value(call);
    } catch (error) {
      throw new QueryError(`its \`value\` failed for ${describe(call)}: ${messageOf(error)}`);
    }
    if (value === null) continue;
    if (value === undefined) {
      const advice = 'Choose a `route`, or return null to leave a call out';
      throw new QueryError(`its \`value\` is undefined for ${describe(call)}. ${advice}`);
    }
    rows.push([cellOf(value), `${call.method} ${call.path}`, formatTime(timeNs)]);
    timesNs.push(timeNs);
  }
  return { columns: ['value', 'call', 'at'], rows, timesNs };
}

/** Each call that may have changed something is a new row. */
export function followCalls(entries: readonly Entry[]): ListChanges {
  let listed = 0;
  return () => {
    const added = entries.slice(listed).filter(isWrite);
    listed = entries.length;
    return now(
      added.map(({ route, call: { id, params, body } }) => ({
        table: `the calls of ${route}`,
        key: `${id}`,
        before: undefined,
        after: { ...params, ...(isRecord(body) ? body : { body }) },
      })),
    );
  };
}
