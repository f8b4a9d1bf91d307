/** Follows a connection to MongoDB, to name commands and their results, and to recognize an acknowledged write. */
import type { Document } from 'mongodb';
import type { Parser } from '../../harness/messages/wire-tap/stream-parser.ts';
import { mayStoreData } from '../../harness/support/service-files.ts';
import { MOST_REQUESTS, type Protocol } from './description.ts';
import { OWN_NAME } from './mongodb-client.ts';
import { commandText, mongodbMeaningOf, valueText } from './mongodb-commands.ts';
import { HELLO, readMessage } from './mongodb-wire.ts';

/** It ends the kind of a write that only the primary has confirmed. */
export const WEAK = ' (w: 1)';

interface Request {
  readonly name: string;
  readonly text: string;
  readonly isInTransaction: boolean;
  readonly isWeak: boolean;
}

interface Result {
  /** It ends with 0 if the command has found or changed nothing. */
  readonly text: string;
  readonly documents?: readonly unknown[];
}

function errorText({ code, codeName, errmsg }: Document): string {
  return `ERROR ${[code, codeName].filter(Boolean).join(' ')}: ${errmsg}`;
}

function resultOf(name: string, reply: Document): Result {
  const { cursor, n, nModified, upserted = [], value, values, lastErrorObject } = reply;
  const documents = cursor?.firstBatch ?? cursor?.nextBatch ?? values;
  if (name === 'bulkWrite') {
    const count = reply.nInserted + reply.nModified + reply.nUpserted + reply.nDeleted;
    return { text: `changed ${count}` };
  }
  if (Array.isArray(documents)) return { text: `found ${documents.length}`, documents };
  if (lastErrorObject) return { text: `matched ${lastErrorObject.n}`, documents: value && [value] };
  if (name === 'update' && upserted.length > 0) return { text: `upserted ${upserted.length}` };
  if (name === 'update') return { text: `matched ${n}, modified ${nModified}` };
  if (name === 'insert') return { text: `inserted ${n}` };
  if (name === 'delete') return { text: `deleted ${n}` };
  return { text: name === 'count' ? `counted ${n}` : 'ok' };
}

export const mongodbProtocol: Protocol = ({ message, acknowledged, holds, settled }) => {
  const showsValues = mayStoreData();
  /** By their ids. The requests with which a driver monitors the server are not among them. */
  const unanswered = new Map<number, Request>();
  /** The first write of the transaction that has last used this connection. It tells one commit from another. */
  let firstWrite: string | undefined;
  let isInStep = true;

  function* requests(): Parser {
    for (let isFirst = true; isInStep; isFirst = false) {
      const request = yield* readMessage(isFirst);
      if (request === undefined) break;
      const { id, body, hasMoreToCome } = request;
      // Umpire's own session loads the data, and another server's copies it.
      if (body.client?.application?.name === OWN_NAME || 'internalClient' in body) break;
      const [name = ''] = Object.keys(body);
      if (HELLO.test(name)) continue;
      const text = commandText(body);
      message(text);
      const isWeak = body.writeConcern?.w === 1;
      if (hasMoreToCome) settled();
      else unanswered.set(id, { name, text, isWeak, isInTransaction: body.autocommit === false });
      isInStep = unanswered.size < MOST_REQUESTS;
    }
    isInStep = false;
  }

  function answer({ name, text, isInTransaction, isWeak }: Request, reply: Document): void {
    const hasRun = Boolean(reply.ok);
    const error = hasRun ? (reply.writeErrors?.[0] ?? reply.writeConcernError) : reply;
    const { text: summary, documents } = hasRun ? resultOf(name, reply) : { text: '' };
    const shown = showsValues && documents?.length ? { documents: valueText(documents) } : {};
    message(error === undefined ? summary : errorText(error), shown);

    const { name: kind, effect } = mongodbMeaningOf(text);
    const isEmpty = summary.endsWith(' 0');
    const acknowledge = (own: string): void =>
      acknowledged(text, isWeak ? own + WEAK : own, isEmpty);
    if (effect === 'commit' && hasRun) acknowledge(firstWrite ?? kind);
    // Some documents of a command may be written before another fails.
    if (effect === 'write' && hasRun && !isInTransaction && !(error && isEmpty)) acknowledge(kind);
    // An error ends a transaction.
    const isOpen = isInTransaction && !name.endsWith('Transaction') && error === undefined;
    if (!isOpen) firstWrite = undefined;
    else if (effect === 'write' && !isEmpty) firstWrite ??= kind;
    holds(firstWrite !== undefined);
  }

  function* replies(): Parser {
    for (let isFirst = true; isInStep; isFirst = false) {
      const reply = yield* readMessage(isFirst);
      if (reply === undefined) break;
      const request = unanswered.get(reply.responseTo);
      unanswered.delete(reply.responseTo);
      if (request !== undefined) answer(request, reply.body);
    }
    isInStep = false;
  }
  return [requests(), replies()];
};
