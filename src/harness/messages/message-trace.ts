/**
 * The messages of a simulated run, and the recorder that every simulated world fills. The report and the playground play
 * this one format. Times are microseconds since the run began.
 */

/** A node by its number, a client of the plan as `client 3`, the test file as `test`, or a service's machine by its name. */
export type Endpoint = number | string;

export const TEST_ENDPOINT = 'test';

export const clientEndpoint = (client: number): Endpoint => `client ${client}`;

/** Returns undefined for an endpoint that is not a client of the plan. */
export function clientNumber(endpoint: Endpoint): number | undefined {
  const isClient = typeof endpoint === 'string' && endpoint.startsWith('client ');
  return isClient ? Number(endpoint.slice('client '.length)) : undefined;
}

export interface Link {
  readonly from: Endpoint;
  readonly to: Endpoint;
}

/** Both directions of a link have the same key. */
export const linkKey = ({ from, to }: Link): string => [from, to].sort().join('\n');

export interface MessageText {
  /** The text is empty if the system's decoder skips the bytes, as it does with heartbeats. */
  readonly text: string;
  readonly detail?: string;
}

export interface TracedMessage extends Link, MessageText {
  readonly sentUs: number;
  /** The message arrives at this time unless a fault holds it up. */
  dueUs: number;
  /** This is null until the message arrives. A lost message keeps null. */
  arrivedUs: number | null;
}

/** A time in which a link was cut in at least one direction. */
export interface TracedCut extends Link {
  readonly fromUs: number;
  toUs: number | null;
}

/** A statement that a node sent to a service. */
export interface TracedQuery {
  readonly request: TracedMessage;
  reply?: TracedMessage;
  /** The queries of one connection share this object. `end` is such as `connection reset`. */
  readonly connection: { end?: string };
}

export interface Traffic {
  /** The messages are in the order of sending. */
  readonly messages: readonly TracedMessage[];
  readonly cuts: readonly TracedCut[];
}

export interface MessageTrace extends Traffic {
  readonly fromUs: number;
  readonly toUs: number;
  /** The first name is that of node 1. */
  readonly nodeNames: readonly string[];
  /** The number of messages that were left out. */
  readonly omitted: number;
  /** Lines about the few statements behind the example of the violation. */
  readonly queries?: readonly string[];
}

export class MessageRecorder implements Traffic {
  readonly nodeNames: string[] = [];
  readonly messages: TracedMessage[] = [];
  readonly cuts: TracedCut[] = [];
  readonly queries: TracedQuery[] = [];
  readonly #openCuts = new Map<string, TracedCut>();

  /** The caller sets `arrivedUs` of the returned message when it arrives. */
  add({ from, to }: Link, text: MessageText, sentUs: number, dueUs: number): TracedMessage {
    const message = { from, to, ...text, sentUs, dueUs, arrivedUs: null };
    this.messages.push(message);
    return message;
  }

  setCut({ from, to }: Link, isCut: boolean, nowUs: number): void {
    const key = linkKey({ from, to });
    const open = this.#openCuts.get(key);
    if (isCut && open === undefined) {
      const cut = { from, to, fromUs: nowUs, toUs: null };
      this.cuts.push(cut);
      this.#openCuts.set(key, cut);
    } else if (!isCut && open !== undefined) {
      open.toUs = nowUs;
      this.#openCuts.delete(key);
    }
  }
}

/** Returns the messages that are on their links at a moment. A message that never arrives stays while a cut holds it. */
export function messagesUnderWay(
  { messages, cuts }: Traffic,
  atUs: number,
): { readonly message: TracedMessage; readonly isHeld: boolean }[] {
  const found = [];
  for (const message of messages) {
    const { from, to, sentUs, dueUs, arrivedUs } = message;
    if (sentUs > atUs) break;
    if (arrivedUs !== null && arrivedUs <= atUs) continue;
    const cut = cuts.find(
      (one) =>
        one.fromUs <= Math.min(dueUs, atUs) &&
        dueUs < (one.toUs ?? Infinity) &&
        (one.from === from ? one.to === to : one.from === to && one.to === from),
    );
    const endUs = arrivedUs ?? (cut === undefined ? dueUs : (cut.toUs ?? Infinity));
    if (atUs < endUs) found.push({ message, isHeld: cut !== undefined && endUs > dueUs });
  }
  return found;
}
