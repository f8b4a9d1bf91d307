/** The messages between servers, as a wire tap reports them. */

/** One message on a learner's connection, as the wire tap reports it. Zxids are hex. */
export type Observation = {
  readonly n: number;
  readonly time?: number;
  readonly link?: string;
  readonly connection: number;
  readonly from: number;
  readonly to: number;
} & (
  | { readonly message: 'FOLLOWERINFO'; readonly acceptedEpoch: number; readonly sid?: number }
  | { readonly message: 'ACKEPOCH'; readonly zxid: string; readonly currentEpoch: number }
  | { readonly message: 'LEADERINFO' | 'NEWLEADER'; readonly epoch: number }
  | { readonly message: 'DIFF' | 'TRUNC' | 'SNAP' | 'COMMIT' | 'ACK'; readonly zxid: string }
  | {
      readonly message: 'PROPOSAL';
      readonly zxid: string;
      readonly session: string;
      readonly cxid: number;
      readonly op: string;
    }
  | { readonly message: 'UPTODATE' }
  /** Bytes that could not be read. */
  | { readonly message: 'gap'; readonly reason: string }
);

export type Seen<M extends Observation['message']> = Observation & { readonly message: M };
export type BlockMessage = Seen<'DIFF' | 'TRUNC' | 'SNAP' | 'PROPOSAL' | 'COMMIT'>;
