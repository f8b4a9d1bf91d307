/**
 * The messages of Maelstrom's protocol: one JSON object per line. A node reads messages from its standard input and
 * writes messages to its standard output.
 */

/** The payload. `msg_id` numbers the requests of one sender; `in_reply_to` has the number of the request. */
export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

/** A message of Maelstrom's protocol. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}
