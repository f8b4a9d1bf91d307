/**
 * Events of the wire tap: one per message between two peers, or between a client and a server, in the order
 * in which the senders sent them. The tap records from outside, for any implementation of the server. So a
 * server cannot report a message incorrectly; it can only send a wrong one. Zxids and session ids are hex.
 */
import type { WireEvent, WireRecording } from '../../../../harness/messages/wire-tap/wire-tap.ts';

export type TapLink = 'client' | 'election' | 'quorum';

export type TapMessage =
  | { readonly message: 'opened' | 'closed' }
  /** Bytes that could not be read. The tap skipped everything up to the next message that it could read. */
  | { readonly message: 'gap'; readonly reason: string }
  // Election port.
  | { readonly message: 'initial'; readonly sid: number }
  | {
      readonly message: 'notification';
      readonly state: 'looking' | 'following' | 'leading' | 'observing';
      readonly leader: number;
      readonly zxid: string;
      readonly round: number;
      readonly peerEpoch: number;
    }
  // Quorum port, to the leader.
  | {
      readonly message: 'FOLLOWERINFO' | 'OBSERVERINFO';
      readonly acceptedEpoch: number;
      readonly sid?: number;
    }
  /** `currentEpoch` is −1 if the epoch had been accepted before. */
  | { readonly message: 'ACKEPOCH'; readonly zxid: string; readonly currentEpoch: number }
  | { readonly message: 'ACK'; readonly zxid: string }
  | {
      readonly message: 'REQUEST';
      readonly session: string;
      readonly cxid: number;
      readonly op: string;
    }
  // Quorum port, from the leader.
  | { readonly message: 'LEADERINFO' | 'NEWLEADER'; readonly epoch: number }
  | { readonly message: 'UPTODATE' }
  | { readonly message: 'DIFF' | 'TRUNC' | 'SNAP' | 'COMMIT'; readonly zxid: string }
  | {
      readonly message: 'PROPOSAL' | 'INFORM';
      readonly zxid: string;
      readonly session: string;
      readonly cxid: number;
      readonly op: string;
    }
  // Client port.
  | { readonly message: 'connect'; readonly session: string; readonly lastZxid: string }
  | { readonly message: 'connected'; readonly session: string; readonly timeoutMs: number }
  | {
      readonly message: 'request';
      readonly xid: number;
      readonly op: string;
      readonly path?: string;
    }
  | {
      readonly message: 'reply';
      readonly xid: number;
      readonly zxid: string;
      readonly err: number;
    };

export type TapEvent = TapMessage & WireEvent & { readonly link: TapLink };

/** The messages that a world recorded on the wires of a ZooKeeper run. */
export interface TapRecording extends WireRecording {
  readonly links: readonly TapLink[];
  readonly events: readonly TapEvent[];
}
