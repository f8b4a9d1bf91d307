/**
 * The calls of the nodes to their services, such as SQL statements. An observer sees each call and its reply, and decides what happens
 * to them. The simulated network and the proxies of real nodes share this code.
 */
import type { MessageText } from '../messages/message-trace.ts';
import type { Reading } from './group.ts';

/** What the text of a call shows. */
export interface CallMeaning {
  /** The text without its values. */
  readonly name: string;
  /** A `control`, such as BEGIN, touches no data. A `commit` ends a transaction. */
  readonly effect: 'read' | 'write' | 'commit' | 'control';
  /** The tables or the kinds of keys that it names. Undefined if it may touch any data. */
  readonly data: readonly string[] | undefined;
}

/** One connection of a node to a service. */
export interface Line {
  readonly node: number;
  readonly service: string;
  /** Lets the requests that wait go on. */
  release(): void;
}

export interface ServiceCall {
  readonly line: Line;
  readonly wholeText: string;
  readonly request: MessageText;
  reply?: MessageText;
  /** Its reply has acknowledged a change that other sessions see. */
  isCommitted?: boolean;
}

/**
 * - `hold`: this request, and the later ones of its connection, wait until `release`.
 * - `reset`: the message is lost, and both ends get a reset.
 * - `silence`: the message is lost, and only the service gets a reset. The caller has to kill the node.
 */
export type Fate = 'hold' | 'reset' | 'silence' | undefined;

export interface CallObserver {
  /** Called at the first bytes that a node sends on a connection. A login may come before its first call. */
  opened(line: Line): void;
  /** Called when a service does something on its own, such as a request to a node. */
  noted(text: string): void;
  /** Called before the request reaches the service. */
  sent(call: ServiceCall): Fate;
  /** Called before the reply reaches the node. */
  answered(call: ServiceCall): Fate;
}

/** Gets each chunk of one connection, as the reader of its protocol has understood it. */
export type FollowCalls = (reading: Reading, isRequest: boolean) => Fate;

/** Bounds the memory of a connection whose replies cannot be read. */
const UNANSWERED_MAX = 1000;

/** A service replies in the order of the requests. */
export function followCalls(line: Line, observerNow: () => CallObserver | undefined): FollowCalls {
  const unanswered: ServiceCall[] = [];
  let isNew = true;
  return ({ texts, wholeTexts, write, isSettled }, isRequest) => {
    const observer = observerNow();
    if (isNew && isRequest) observer?.opened(line);
    isNew &&= !isRequest;
    let fate: Fate;
    for (const [index, text] of texts.entries()) {
      if (isRequest) {
        const call = { line, wholeText: wholeTexts[index] ?? text.text, request: text };
        if (unanswered.push(call) > UNANSWERED_MAX) unanswered.shift();
        fate = observer?.sent(call) ?? fate;
        continue;
      }
      const call = unanswered.shift();
      if (call === undefined) continue;
      call.reply = text;
      // Without a known protocol, any reply may acknowledge a write.
      call.isCommitted = write === undefined || (write !== false && !write.isEmpty);
      fate = observer?.answered(call) ?? fate;
    }
    if (isSettled) unanswered.length = 0;
    return fate;
  };
}
