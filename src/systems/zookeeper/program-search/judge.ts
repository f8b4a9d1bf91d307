/** Compares all that a session has seen with the plain tree. It throws at the first difference. */
import { isDeepStrictEqual } from 'node:util';
import { shortened } from '../../../base/plain-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { ZkError } from '../../../client/core/program.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { type Answer, plainValue, readAnswer, writeAnswer } from './plain-answers.ts';
import { type PlainHistory, writesOf } from './plain-history.ts';
import { PlainWatches } from './plain-watches.ts';
import { isTooLarge } from './program.ts';
import type { Made, Outcome, Seen, Session } from './records.ts';

const DONE: Answer = { value: undefined };
const TOO_LARGE: Answer = { error: 'MarshallingError' };

function answerOf(outcome: Outcome, ignored: readonly string[]): Answer {
  if ('value' in outcome) return { value: plainValue(outcome.value, ignored) };
  const { error } = outcome;
  return {
    error:
      error instanceof ZkError
        ? error.code
        : error instanceof DOMException
          ? error.name
          : messageOf(error),
  };
}

/** Names the first member in which two values differ. */
function difference(got: unknown, right: unknown, name = ''): string {
  const areObjects = [got, right].every(
    (one) => typeof one === 'object' && one !== null && !Array.isArray(one),
  );
  const key = areObjects
    ? Object.keys({ ...(right as object), ...(got as object) }).find(
        (one) => !isDeepStrictEqual(Object(got)[one], Object(right)[one]),
      )
    : undefined;
  if (key !== undefined) return difference(Object(got)[key], Object(right)[key], `${key} `);
  const [one, other] = [got, right].map((value) => shortened(`${JSON.stringify(value)}`));
  return `${name}${one}, but the plain tree has ${other}`;
}

const textOf = (answer: Answer): string => ('error' in answer ? answer.error : 'Ok');

function demandSame(call: Made, got: Answer, right: Answer): void {
  if (isDeepStrictEqual(got, right)) return;
  const how =
    'value' in got && 'value' in right
      ? difference(got.value, right.value)
      : `${textOf(got)}, but the plain tree has ${textOf(right)}`;
  throw new Error(`${call.text()} returned ${how}.`);
}

/** The servers answer the requests of a session in their order, and each request sees the writes before it and none after it. */
function demandOrder({ sent }: Session, history: PlainHistory, answered: ReadonlySet<Made>): void {
  let last: { readonly call: Made; readonly zxid: number } | undefined;
  for (const call of sent) {
    const decided = history.decided.get(call);
    const isWrite = decided?.hasEffect === true;
    const zxid = isWrite ? decided.zxid : answered.has(call) ? call.reply?.zxid : undefined;
    if (zxid === undefined) continue;
    demand(
      zxid >= (last?.zxid ?? 0) + Number(isWrite),
      `${call.text()} took effect before the earlier call ${last?.call.text()}.`,
    );
    demand(
      call.method !== 'sync' || zxid >= call.newestAcknowledged,
      `${call.text()} did not bring its server up to an earlier answer.`,
    );
    last = { call, zxid };
  }
}

export function judgeSession(session: Session, history: PlainHistory): void {
  const watches = new PlainWatches(session, history);
  const answered = new Set<Made>();
  let hasEnded = false;

  /** Returns the answer of a call that needs no reply of a server, or whose reply has no place among the transactions. */
  function localAnswer(call: Made): Answer | undefined {
    const { method, args } = call;
    const { externals } = session.setup.options;
    if (method === 'close' || method === 'renewSession') return DONE;
    if (method === 'addAuth') return args[0] === 'digest' ? DONE : { error: 'AuthFailed' };
    if (args[0] === 'external')
      return externals ? { value: args[2] } : { error: 'no external service "echo" was given' };
    return isTooLarge(session.setup, call) ? TOO_LARGE : undefined;
  }

  /** A call may fail because of a fault of the program, if that fault has happened. */
  function isExcused(
    error: string,
    { state, isAborted }: Seen & { readonly type: 'answer' },
  ): boolean {
    if (error === 'SessionExpired')
      return hasEnded || (session.mayExpire && history.closed.has(session));
    return error === 'AbortError' ? isAborted : error === 'ConnectionLoss' && state !== 'connected';
  }

  function repliedAnswer(call: Made, got: Answer): Answer {
    const { reply } = call;
    demand(reply !== undefined, `${call.text()} returned ${textOf(got)} without a reply.`);
    answered.add(call);
    watches.answered(call, reply.zxid);
    if (reply.sizeBytes > (session.setup.options.maxReplyBytes ?? Infinity)) return TOO_LARGE;
    if (writesOf(session, call) !== undefined) {
      const { zxid, replies } = history.decided.get(call) ?? {};
      demand(
        zxid === reply.zxid && replies !== undefined,
        `${call.text()} returned ${textOf(got)}, but the log does not have it at the zxid of its reply.`,
      );
      return typeof replies === 'string' ? { error: replies } : writeAnswer(session, call, replies);
    }
    if (call.method === 'removeWatches' && !(watches.hasRemoved(call) ?? 'value' in got))
      return { error: 'NoWatcher' };
    if ('value' in got) watches.add(call, reply.zxid);
    return readAnswer(session, call, history.at(reply.zxid));
  }

  function judgeAnswer(seen: Seen & { readonly type: 'answer' }): void {
    const { call, outcome } = seen;
    // Each server stamps the node of the configuration by itself.
    const got = answerOf(outcome, call.method === 'getConfig' ? ['stat'] : []);
    if ('error' in got && isExcused(got.error, seen)) return;
    demandSame(call, got, localAnswer(call) ?? repliedAnswer(call, got));
  }

  for (const seen of session.seen) {
    if (seen.type === 'answer') judgeAnswer(seen);
    else if (seen.type === 'connected') watches.connected(seen.link);
    else if (seen.type === 'ended') hasEnded = true;
    else {
      demand(
        !seen.isAborted,
        `The watch of ${seen.call.text()} got ${seen.event.type} after its signal had aborted.`,
      );
      watches.event(seen.call, seen.event, hasEnded);
    }
  }
  demandOrder(session, history, answered);
  if (!hasEnded) return;
  watches.demandEnded();
  const isClosed = session.seen.some((one) => one.type === 'answer' && one.call.method === 'close');
  demand(
    isClosed || session.mayExpire,
    `Client ${session.client} lost its session without a long outage.`,
  );
  demand(
    session.id === 0n || history.closed.has(session),
    `The session of client ${session.client} has ended, but the servers keep it.`,
  );
}
