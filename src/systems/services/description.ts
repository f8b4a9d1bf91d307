/** What `service`, `postgres` and `redis` each say about their server. */

import type { HostAndPort, NodeProgram, Parser } from '../../harness/doors/basics.ts';

/** Receives what the parsers of one connection read. */
export interface Listener {
  message(text: string, fields?: object): void;
  /** The server has answered a request that is not certainly a read. Requests of one `kind` differ only in their values. */
  acknowledged(write: string, kind: string): void;
}

/** So many requests may wait for their replies, or have names. This bounds the memory of a connection. */
export const MOST_REQUESTS = 10_000;

/** The parser of replies returns if it can no longer match them with their requests. Any reply then counts as a write. */
export type Protocol = (listener: Listener) => readonly [requests: Parser, replies: Parser];

export interface ServiceDescription {
  /** Its port where it has an address of its own. */
  readonly port: number;
  readonly image: string | undefined;
  /** A simulation may try to run its program. */
  readonly mayBeSimulated?: true;
  readonly protocol?: Protocol;
  program(self: HostAndPort): NodeProgram;
  urlOf(at: HostAndPort): string;
  /** Rejects while the server does not serve. Default: its port has to accept connections. */
  ping?(at: HostAndPort): Promise<unknown>;
  /** Runs once, before the nodes start. */
  prepare?(at: HostAndPort): Promise<unknown>;
}
