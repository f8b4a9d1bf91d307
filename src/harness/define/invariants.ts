/** Checks the `invariants` of a workload, and turns each into a checker. */

import { factsOf } from '../facts/facts.ts';
import { COUNTS, type Invariant, type Query } from '../interfaces/invariant.ts';
import type { WorkloadChecker } from '../interfaces/workload.ts';
import { checkInvariant, promiseOf } from '../judge/invariants.ts';
import { checkArgument } from '../support/arguments.ts';
import { HarnessError } from '../support/harness-error.ts';
import { refuseUnknownMembers } from './required-members.ts';

/**
 * One entry of `invariants`. It has exactly one query. A query is SQL or the text for `query` of a `service`, a function that gets a direct
 * connection to each service, or an object that a service understands, such as the `calls` of an `api`.
 */
export interface InvariantDefinition {
  /** A query that must never return a row. Umpire runs it about twice a second, just after a write. */
  readonly alwaysEmpty?: Query;
  /** A query that must return no row once the faults have ended and the system has settled. */
  readonly eventuallyEmpty?: Query;
  /** A query whose first column must contain the value of each acknowledged operation exactly once, after the system has settled. */
  readonly exactlyOnce?: Query;
  /** The same, but a value may occur several times. */
  readonly atLeastOnce?: Query;
  /** A query whose first column must not contain any value twice. */
  readonly atMostOnce?: Query;
  /** A kind of entity, such as `order`. The first column then has the id of the entity that an operation creates or uses, instead of its value. */
  readonly by?: string;
  /** The names of the operations that the query is about. Default: all operations except reads. */
  readonly of?: string | readonly string[];
  /** The name of the service in `uses`. It is required only if several services take queries. */
  readonly database?: string;
}

const KINDS = {
  alwaysEmpty: 'always-empty',
  eventuallyEmpty: 'eventually-empty',
  exactlyOnce: 'exactly-once',
  atLeastOnce: 'at-least-once',
  atMostOnce: 'at-most-once',
} as const;
const QUERY_MEMBERS = Object.keys(KINDS) as (keyof typeof KINDS)[];

const isQuery = (value: unknown): value is Query =>
  typeof value === 'string' || typeof value === 'function' || value?.constructor === Object;

export interface InvariantSetting {
  readonly workload: string;
  readonly withinMs: number;
  isRead(f: string): boolean;
}

function invariantOf(
  name: string,
  definition: InvariantDefinition,
  { workload, withinMs, isRead }: InvariantSetting,
): Invariant {
  const subject = `the invariant "${name}" of the workload ${workload}`;
  checkArgument(subject, definition, [
    "an object such as { alwaysEmpty: 'SELECT …' }",
    (value) => value?.constructor === Object,
  ]);
  refuseUnknownMembers(subject, definition, {
    alwaysEmpty: true,
    eventuallyEmpty: true,
    exactlyOnce: true,
    atLeastOnce: true,
    atMostOnce: true,
    by: true,
    of: true,
    database: true,
  });
  const [member, other] = QUERY_MEMBERS.filter((one) => definition[one] !== undefined);
  const query = member && definition[member];
  if (member === undefined || other !== undefined || !isQuery(query)) {
    throw new HarnessError(
      'definition-invalid',
      `${subject} needs exactly one query`,
      `Give it a string, a function or an object in one of ${QUERY_MEMBERS.join(', ')}.`,
    );
  }
  const { of, by, database } = definition;
  const kind = KINDS[member];
  checkArgument(`by of ${subject}`, by, [
    'the kind of an entity, beside exactlyOnce, atLeastOnce or atMostOnce',
    (value) => value === undefined || (typeof value === 'string' && kind in COUNTS),
  ]);
  const named = of === undefined ? undefined : [of].flat();
  const concerns = (f: string): boolean => named?.includes(f) ?? !isRead(f);
  const namesOperations = named !== undefined;
  return { name, kind, query, by, database, concerns, namesOperations, withinMs };
}

/** A test that `umpire init` has just written can run, which shows that the application starts. It cannot pass. */
export const NO_INVARIANT: WorkloadChecker = {
  name: 'invariants',
  promise: 'the workload has an invariant',
  check: () => [
    {
      checker: 'invariants',
      verdict: 'not-exercised',
      looked: 0,
      items: 'invariants',
      summary: 'this test checks no data yet: add a query to its `invariants`',
      anomalies: [],
    },
  ],
};

export function invariantCheckers(
  definitions: Readonly<Record<string, InvariantDefinition>>,
  setting: InvariantSetting,
): WorkloadChecker[] {
  checkArgument(`invariants of the workload ${setting.workload}`, definitions, [
    "an object such as { 'no balance is negative': { alwaysEmpty: 'SELECT …' } }",
    (value) => value?.constructor === Object,
  ]);
  return Object.entries(definitions).map(([name, definition]) => {
    const invariant = invariantOf(name, definition, setting);
    return {
      name,
      promise: promiseOf(invariant),
      invariant,
      toleratesStalls: true,
      check(evidence) {
        const facts = factsOf(evidence);
        const note = facts.notes('invariant').findLast(({ value }) => value.invariant === name);
        return [checkInvariant(invariant, facts.operations, note)];
      },
    };
  });
}
