/** Finds the services that the query of an invariant reads, and runs it on them. */
import { required } from '../../base/assert.ts';
import type { Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { field } from '../../checker/report.ts';
import {
  type Invariant,
  QueryError,
  type QueryFunction,
  type QueryResult,
} from '../interfaces/invariant.ts';
import type { HostAndPort } from '../interfaces/node-address.ts';
import { resultOf } from '../interfaces/query-results.ts';
import type { Connection, RunningService } from '../interfaces/running-service.ts';
import type { Run } from './run.ts';
import { cannotBegin } from './start-phase.ts';

export interface Source {
  /** The services whose writes can change the result. */
  readonly services: readonly string[];
  /** The services whose existing keys the operations have to avoid. */
  readonly keysIn: readonly string[];
  run(): Task<QueryResult>;
}

type Services = ReadonlyMap<string, RunningService>;

const NO_DATABASE =
  'the system has no service that takes queries. Add postgres() or a service with `query` to `uses`, or PostgreSQL to its Compose file';

const operate = <T>(service: RunningService, run: (at: HostAndPort) => Promise<T>): Task<T> =>
  required(service.operate?.(run), 'a way to reach the service');

/** Throws an early end of the run if no service fits the query. */
export function sourceOf(run: Run, { name, query, database }: Invariant): Source {
  const all: Services = run.world.services?.all ?? new Map();
  const having = (ability: keyof RunningService): Services =>
    new Map([...all].filter(([, service]) => service[ability] !== undefined));
  const refusal = (advice: string): Error =>
    cannotBegin(run, `the invariant "${name}" cannot run: ${advice}`);
  function choose(fit: Services, option: string, asked: unknown, ifNone: string): string {
    const names = [...fit.keys()];
    const chosen = names.find((one) => one === (asked ?? (names.length === 1 && one)));
    if (chosen !== undefined) return chosen;
    throw refusal(names.length === 0 ? ifNone : `set its \`${option}\` to ${names.join(' or ')}`);
  }

  if (typeof query === 'string') {
    const chosen = choose(having('queries'), 'database', database, NO_DATABASE);
    const queries = required(all.get(chosen)?.queries, 'the queries of a database');
    return { services: [chosen], keysIn: [chosen], run: () => queries.run(query) };
  }
  const keysIn = [...having('queries').keys()];
  if (typeof query === 'function') {
    const connectable = having('connect');
    if (connectable.size === 0) throw refusal('a function can connect to no service of the system');
    const services = [...connectable.keys()];
    return { services, keysIn, run: () => call(query as QueryFunction, connectable) };
  }
  const calls = field(query, 'calls');
  const ability = calls === undefined ? 'queryObject' : 'queryCalls';
  const chosen =
    calls === undefined
      ? choose(having(ability), 'database', database, 'no service takes an object without `calls`')
      : choose(having(ability), 'calls', calls, 'no service in `uses` keeps its calls');
  const service = required(all.get(chosen), 'the service of a query');
  const queryObject = required(service[ability], 'its function for objects');
  return {
    services: [chosen],
    keysIn,
    run: () => operate(service, (at) => queryObject(at, query)),
  };
}

/** These errors come from the function itself, and not from a fault. */
const isOwn = (error: unknown): boolean =>
  /^(Type|Reference|Range|Syntax|Assertion)Error$/.test(`${field(error, 'name')}`);

/** A misspelt name would otherwise fail as `undefined`, far from its cause. */
function clientsOf(connections: ReadonlyMap<string, Connection>): object {
  const clients = Object.fromEntries(
    Array.from(connections, ([name, { client }]) => [name, client]),
  );
  return new Proxy(clients, {
    get(_, name): unknown {
      if (typeof name === 'symbol' || name in clients) return Reflect.get(clients, name);
      const names = [...connections.keys()].join(', ');
      throw new QueryError(`it can connect to no service named ${name}, but only to ${names}`);
    },
  });
}

function* call(query: QueryFunction, services: Services): Task<QueryResult> {
  const [first] = services.values();
  const connections = new Map<string, Connection>();
  const failures: unknown[] = [];
  for (const [name, service] of services) {
    try {
      connections.set(name, yield* operate(service, required(service.connect, 'its connect')));
    } catch (error) {
      failures.push(error);
    }
  }
  return yield* operate(first as RunningService, async () => {
    try {
      if (failures.length > 0) throw failures[0];
      return resultOf(await query(clientsOf(connections)));
    } catch (error) {
      throw isOwn(error) ? new QueryError(messageOf(error), { cause: error }) : error;
    } finally {
      await Promise.allSettled(
        Array.from(connections.values(), async (one) => await one.close?.()),
      );
    }
  });
}
