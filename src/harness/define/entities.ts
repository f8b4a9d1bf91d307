/** Reads `creates` of a request, and puts the ids of entities in the place of references such as `{order}`. */
import { field } from '../../checker/report.ts';
import {
  type CreatedEntity,
  type Entities,
  type EntityId,
  kindOfReference,
} from '../interfaces/entities.ts';
import { isRecord, type Rule } from '../support/arguments.ts';
import type { HttpRequest } from './http-client.ts';
import type { HttpResponse } from './http-exchange.ts';

/** The kind of the entity, or an object with one function that returns the id of an entity of that kind. */
export type Creates<Value> =
  string | Readonly<Record<string, (response: HttpResponse, value: Value) => EntityId>>;

const REFERENCE = /\{([a-z]\w*(?::[2-9])?)\}/gi;

export const kindCreatedBy = (creates: Creates<never>): string =>
  typeof creates === 'string' ? creates : (Object.keys(creates)[0] ?? '');

export const CREATES: Rule = [
  "a word such as 'order', or an object such as { order: (response) => response.body.number }",
  (value) => {
    const functions = isRecord(value) ? Object.values(value) : [];
    const hasOneFunction = functions.length === 1 && typeof functions[0] === 'function';
    if (typeof value !== 'string' && !hasOneFunction) return false;
    return /^[a-z]\w*$/i.test(kindCreatedBy(value as Creates<never>));
  },
];

/** Throws a TypeError, which is reported as a mistake in the test, if the response has no id. */
export function createdBy(
  creates: Creates<never>,
  response: HttpResponse,
  value: unknown,
): CreatedEntity {
  const kind = kindCreatedBy(creates);
  const id =
    typeof creates === 'string'
      ? (field(response.body, 'id') ?? field(field(response.body, 'data'), 'id') ?? value)
      : creates[kind]?.(response, value as never);
  if (typeof id === 'bigint') return { kind, id: `${id}` };
  if (typeof id === 'string' || typeof id === 'number') return { kind, id };
  throw new TypeError(
    `the id of the new ${kind} must be a string or a number, but is ${typeof id}`,
  );
}

/** Returns a copy in which each string is replaced. */
function withTexts(value: unknown, replace: (text: string) => unknown): unknown {
  if (typeof value === 'string') return replace(value);
  if (Array.isArray(value)) return value.map((one) => withTexts(one, replace));
  if (value instanceof URLSearchParams)
    return new URLSearchParams(Array.from(value, ([name, text]) => [name, `${replace(text)}`]));
  if (value?.constructor !== Object) return value;
  const entries = Object.entries(value).map(([name, one]) => [name, withTexts(one, replace)]);
  return Object.fromEntries(entries);
}

/** Other words in braces are the user's own text. */
export function referencesIn(request: HttpRequest, kinds: ReadonlySet<string>): string[] {
  const references = new Set<string>();
  withTexts([request.path, request.headers, request.body], (text) => {
    for (const [, reference = ''] of text.matchAll(REFERENCE))
      if (kinds.has(kindOfReference(reference))) references.add(reference);
  });
  return [...references];
}

/** A string of a JSON body that is only a reference gets the type of the id. */
export function withEntities(request: HttpRequest, entities: Entities): HttpRequest {
  const fill = (text: string, encode: (id: EntityId) => string = String): string =>
    text.replace(REFERENCE, (all, reference: string) =>
      Object.hasOwn(entities, reference) ? encode(entities[reference] as EntityId) : all,
    );
  const fillValue = (text: string): unknown =>
    Object.entries(entities).find(([reference]) => text === `{${reference}}`)?.[1] ?? fill(text);
  const { path, headers, body } = request;
  return {
    ...request,
    path: fill(path, encodeURIComponent),
    headers: withTexts(headers, fill) as HttpRequest['headers'],
    body: typeof body === 'string' ? fill(body) : withTexts(body, fillValue),
  };
}
