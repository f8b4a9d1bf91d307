/**
 * The requests of each workload, with the fields of the request and of its reply. Replies are validated against this
 * table. `umpire maelstrom workloads` prints it, and `docs/reference/workloads.md` has a copy.
 */
import * as z from 'zod';
import { isSameValue } from '../../../checker/history/values.ts';
import type { Body } from '../node/message.ts';
import { excerpt } from './parse-message.ts';

export interface RequestKind {
  readonly about: string;
  readonly request: Fields;
  readonly reply: Fields;
  /** What is wrong with a reply that has the right fields, but does not answer this request. */
  readonly misfit?: (reply: Body, request: Body) => string | undefined;
}

export type Fields = Readonly<Record<string, z.ZodType>>;

// The descriptions are those that `describeRequests` prints.
const anything = z.custom((value) => value !== undefined).describe('any');
const int = z
  .custom((value) => typeof value === 'bigint' || Number.isInteger(value), 'expected an integer')
  .describe('int');
const text = z.string().describe('text');
const list = z.array(anything).describe('[any, …]');
const texts = z.array(text).describe('[text, …]');
const txn = z.array(z.tuple([z.string(), anything, z.unknown()])).describe('[[f, key, value], …]');
const offsets = z.record(z.string(), int).describe('{key: offset, …}');
const neighbours = z.record(z.string(), z.array(text)).describe('{node: [neighbour, …], …}');
const records = z
  .record(z.string(), z.array(z.tuple([int, anything])))
  .describe('{key: [[offset, msg], …], …}');

function isMicro(value: unknown): value is readonly [string, unknown, unknown] {
  return Array.isArray(value) && value.length === 3;
}

/** Reads are filled in. All else comes back as it was sent. */
function transactionMisfit(reply: Body, request: Body): string | undefined {
  const [answered, asked] = [reply.txn, request.txn] as readonly (readonly unknown[])[];
  if (answered?.length !== asked?.length) {
    return `"txn" has ${answered?.length} operations, but the request has ${asked?.length}`;
  }
  for (const [place, sent] of (asked ?? []).entries()) {
    const got = answered?.[place];
    if (!isMicro(got) || !isMicro(sent)) continue;
    const isRead = sent[0] === 'r';
    const isSame = isSameValue(got.slice(0, isRead ? 2 : 3), sent.slice(0, isRead ? 2 : 3));
    if (isSame) continue;
    return `"txn.${place}" is ${excerpt(got)}, which does not match ${excerpt(sent)}`;
  }
  return undefined;
}

const listReadMisfit = (reply: Body, request: Body): string | undefined => {
  for (const [place, micro] of (reply.txn as readonly unknown[]).entries()) {
    if (!isMicro(micro) || micro[0] !== 'r' || micro[2] === null || Array.isArray(micro[2])) {
      continue;
    }
    return `"txn.${place}.2" is ${excerpt(micro[2])}, and not a list or null`;
  }
  return transactionMisfit(reply, request);
};

const counter: Readonly<Record<string, RequestKind>> = {
  add: { about: 'adds delta to the counter', request: { delta: int }, reply: {} },
  read: { about: 'asks for the sum of all deltas', request: {}, reply: { value: int } },
};

/** By workload, then by the type of the request. The type of each reply is that of its request with `_ok`. */
export const requestKinds = {
  echo: {
    echo: {
      about: 'asks for the same value back',
      request: { echo: anything },
      reply: { echo: anything },
    },
  },
  'unique-ids': {
    generate: {
      about: 'asks for an id that no other reply has',
      request: {},
      reply: { id: anything },
    },
  },
  broadcast: {
    topology: {
      about: 'suggests neighbours to each node, at its start',
      request: { topology: neighbours },
      reply: {},
    },
    broadcast: {
      about: 'sends a message, which every node must learn',
      request: { message: anything },
      reply: {},
    },
    read: {
      about: 'asks for all messages that the node has',
      request: {},
      reply: { messages: list },
    },
  },
  'g-set': {
    add: { about: 'adds an element to the set', request: { element: anything }, reply: {} },
    read: { about: 'asks for all elements', request: {}, reply: { value: list } },
  },
  'g-counter': counter,
  'pn-counter': counter,
  'lin-kv': {
    read: {
      about: 'asks for the value of a key; error 20 if there is none',
      request: { key: anything },
      reply: { value: anything },
    },
    write: { about: 'sets a key', request: { key: anything, value: anything }, reply: {} },
    cas: {
      about: 'sets a key from one value to another; error 22 if it has a third value',
      request: { key: anything, from: anything, to: anything },
      reply: {},
    },
  },
  'txn-list-append': {
    txn: {
      about: 'runs ["r", key, null] and ["append", key, element] in one transaction',
      request: { txn: txn },
      reply: { txn: txn },
      misfit: listReadMisfit,
    },
  },
  'txn-rw-register': {
    txn: {
      about: 'runs ["r", key, null] and ["w", key, value] in one transaction',
      request: { txn: txn },
      reply: { txn: txn },
      misfit: transactionMisfit,
    },
  },
  kafka: {
    send: {
      about: 'appends a message to the log of a key',
      request: { key: text, msg: anything },
      reply: { offset: int },
    },
    poll: {
      about: 'asks for messages from these offsets on',
      request: { offsets },
      reply: { msgs: records },
    },
    commit_offsets: {
      about: 'reports that messages up to these offsets were processed',
      request: { offsets },
      reply: {},
    },
    list_committed_offsets: {
      about: 'asks for the committed offsets of these keys',
      request: { keys: texts },
      reply: { offsets },
    },
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, RequestKind>>>>;

export type WorkloadName = keyof typeof requestKinds;

/** The requests of a workload, one line each: `read {} → {value: int}`, and what it means. */
export function describeRequests(workload: WorkloadName): readonly string[] {
  const kinds: Readonly<Record<string, RequestKind>> = requestKinds[workload];
  const shown = (fields: Fields): string =>
    `{${Object.entries(fields)
      .map(([name, type]) => `${name}: ${type.description}`)
      .join(', ')}}`;
  return Object.entries(kinds).map(([type, { about, request, reply }]) => {
    return `${type} ${shown(request)} → ${shown(reply)}: ${about}`;
  });
}

const errorFields: Fields = { code: int, text: text.optional() };

/** What is wrong with a reply; undefined if nothing is. */
export function replyProblem(
  workload: WorkloadName,
  request: Body,
  reply: Body,
): string | undefined {
  if (reply.type === 'error') return fieldProblem(errorFields, reply);
  const wanted = `${request.type}_ok`;
  if (reply.type !== wanted) return `its type is ${excerpt(reply.type)}, and not "${wanted}"`;
  const kinds: Readonly<Record<string, RequestKind>> = requestKinds[workload];
  const kind = kinds[request.type];
  if (kind === undefined) return undefined;
  return fieldProblem(kind.reply, reply) ?? kind.misfit?.(reply, request);
}

/** Made once: that takes longer than to use them. */
const schemas = new WeakMap<Fields, z.ZodType>();

function fieldProblem(fields: Fields, body: Body): string | undefined {
  const schema = schemas.get(fields) ?? z.object(fields);
  schemas.set(fields, schema);
  const issue = schema.safeParse(body).error?.issues[0];
  if (issue === undefined) return undefined;
  const place = `"${issue.path.join('.')}"`;
  let value: unknown = body;
  for (const step of issue.path) value = (value as Readonly<Record<PropertyKey, unknown>>)?.[step];
  if (value === undefined) return `${place} is missing`;
  return `${place} is ${excerpt(value)}: ${issue.message}`;
}
