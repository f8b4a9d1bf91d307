/** Chooses the few statements to services that are behind the example of a violation, and words them for the terminal. */

import { counted } from '../../base/counted.ts';
import { shortened } from '../../base/plain-text.ts';
import type { Operation } from '../../checker/history.ts';
import { formatTime } from '../../checker/report.ts';
import { exampleOf } from './mentions.ts';
import type { TracedMessage, TracedQuery } from './message-trace.ts';
import { QueryOwners, timeOf } from './query-owners.ts';

const QUERIES_MAX = 8;
/** So many statements before the first one without a reply are shown. */
const LEAD_MAX = 3;
const REPLY_MAX = 60;

const isUnanswered = ({ reply }: TracedQuery): boolean => (reply?.arrivedUs ?? null) === null;
const textOf = ({ text, detail }: TracedMessage): string => (detail ? `${text}  ${detail}` : text);

/** Returns a heading and a line for each statement, or nothing. `operations` are all those of the run. */
export function describeQueries(
  queries: readonly TracedQuery[],
  operation: Operation,
  operations: readonly Operation[],
  nodeNames: readonly string[] = [],
): readonly string[] {
  const example = exampleOf(operation);
  const owners = new QueryOwners(queries, operations);
  const carrying = owners.carrying(operation);
  const until = Math.max(example.to, ...carrying.map(timeOf));
  // A COMMIT does not have the value, but the loss of its reply may be what went wrong. Later losses only follow from the first.
  const losses = carrying.flatMap(
    (one) =>
      queries.find(
        (query) =>
          query.connection === one.connection &&
          timeOf(one) <= timeOf(query) &&
          timeOf(query) <= until &&
          isUnanswered(query),
      ) ?? [],
  );
  const ownLosses = losses.filter((lost) => owners.followsOnly(lost, carrying));
  const behind = new Set([...carrying, ...ownLosses]);
  const chosen =
    carrying.length > 0
      ? queries.filter((query) => behind.has(query))
      : owners.sentAlone(operation, example.to);
  if (chosen.length === 0) return [];
  const first = Math.min(chosen.findIndex(isUnanswered) - LEAD_MAX, chosen.length - QUERIES_MAX);
  const shown = chosen.slice(Math.max(0, first)).slice(0, QUERIES_MAX);
  const share = shown.length < chosen.length ? `${shown.length} of ` : '';
  const subject = carrying.length > 0 ? `for the value ${example.word}` : 'during the call';
  const lines = shown.map((query) => lineOf(query, nodeNames));
  return [`${share}${counted(chosen.length, 'statement')} ${subject}:`, ...lines];
}

function lineOf(query: TracedQuery, nodeNames: readonly string[]): string {
  const { request } = query;
  const sender = nodeNames[Number(request.from) - 1] ?? `node ${request.from}`;
  return `${formatTime(timeOf(query))}  ${sender} → ${request.to}  ${textOf(request)}  ⇒ ${outcomeOf(query)}`;
}

function outcomeOf(query: TracedQuery): string {
  const { request, reply, connection } = query;
  const answer = reply && shortened(textOf(reply), REPLY_MAX);
  if (answer !== undefined && !isUnanswered(query)) return answer;
  const end = connection.end === undefined ? '' : `, ${connection.end}`;
  if (answer !== undefined) return `${answer} (REPLY LOST${end})`;
  return `(${request.arrivedUs === null ? 'NEVER ARRIVED' : 'NO REPLY'}${end})`;
}
