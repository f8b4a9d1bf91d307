/**
 * Stores the reports of servers, apart from the model's state. An event often refers to an earlier one.
 * `Reported` belongs to one server. All servers must agree on `SharedFacts`.
 */
import type { ProtocolAct, ProtocolEvent, ProtocolState } from '../../src/wire/protocol-event.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ZERO, type Zxid } from '../models/zab/history.ts';

export interface Candidate {
  readonly leader: number;
  readonly zxid: string;
  readonly peerEpoch: number;
  readonly round: number;
}

export interface Reported {
  readonly incarnation: number;
  /** Number of the last event in this incarnation. */
  readonly n: number;
  readonly post: ProtocolState | undefined;
  /** Memory has been read back at least once in this incarnation. */
  readonly isUp: boolean;
  /** The role has ended; memory is read back from disk. */
  readonly isEnding: boolean;
  /** The leader that it dialled never noticed the connection. */
  readonly isUnheard: boolean;
  /** The last transaction that the server reported as flushed. */
  readonly flushed: Zxid;
  /** The snapshot that is being written. */
  readonly snapshot: string | undefined;
  readonly round: number;
  /** Its vote in this round; undefined while it has none. */
  readonly vote: Candidate | undefined;
  /** Its last decision. */
  readonly elected: Candidate | undefined;
  /** The next leader, if a change of the members has ended the role and named one. */
  readonly successor: number | undefined;
  /** It has learned of other members since its election began, so it may begin another one. */
  readonly mayLookAgain: boolean;
  /** The required next event, if it is certain. */
  readonly next: Expected | undefined;
}

export interface Expected {
  readonly act: ProtocolAct;
  readonly because: string;
  matches?(event: ProtocolEvent): boolean;
}

export const NOTHING_REPORTED: Reported = {
  incarnation: 0,
  n: 0,
  post: undefined,
  isUp: false,
  isEnding: false,
  isUnheard: false,
  flushed: ZERO,
  snapshot: undefined,
  round: 0,
  vote: undefined,
  elected: undefined,
  successor: undefined,
  mayLookAgain: false,
  next: undefined,
};

/** Facts on which all servers must agree, by name, and names of things that have happened. */
export class SharedFacts {
  readonly #facts = new Map<string, string>();

  knows(name: string): boolean {
    return this.#facts.has(name);
  }

  valueOf(name: string): string | undefined {
    return this.#facts.get(name);
  }

  note(name: string, value = ''): void {
    this.#facts.set(name, value);
  }
}

/** `0x300000007` → [3, 7]. */
export class ZxidReader {
  readonly #known = new Map<string, Zxid>();

  read(text: string): Zxid {
    let zxid = this.#known.get(text);
    if (zxid === undefined) {
      const digits = text.replace(/^0x/, '').padStart(16, '0');
      zxid = [Number.parseInt(digits.slice(0, 8), 16), Number.parseInt(digits.slice(8), 16)];
      this.#known.set(text, zxid);
    }
    return zxid;
  }
}

export function showZxid([epoch, counter]: Zxid): string {
  return formatHex((BigInt(epoch) << 32n) | BigInt(counter));
}
