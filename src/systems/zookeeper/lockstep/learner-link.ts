/** The connection of a learner with its leader. Each packet waits in the harness, and so does the news that one end has closed. */
import type { Sid } from '../../../../spec/models/zab/system-state.ts';
import type { HeldConnection } from '../../../harness/interfaces/held-network.ts';
import { PacketQueue, type Parcel } from './packet-queue.ts';

interface LinkEnd {
  readonly sid: Sid;
  readonly connection: HeldConnection;
}

/** The packets that one end has sent to the other. */
export class Channel {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
  /** Set once the learner has got UPTODATE. It then acknowledges NEWLEADER again, which the model leaves out. */
  isActivated = false;
  readonly #queue = new PacketQueue();

  constructor(from: LinkEnd, to: LinkEnd) {
    this.from = from;
    this.to = to;
  }

  get messages(): readonly string[] {
    return this.#queue.parcels.flatMap((parcel) =>
      this.#isRepeated(parcel) ? [] : (parcel.text ?? []),
    );
  }

  /** Takes what the sender has sent. It is lost if the other end is closed. */
  collect(): void {
    const { parcels } = this.#queue;
    for (const chunk of this.from.connection.read()) this.#queue.push(chunk);
    if (this.to.connection.state === 'closed') this.lose();
    if (parcels[0] !== undefined && this.#isRepeated(parcels[0])) this.deliver();
  }

  /** Passes on the oldest packet. */
  deliver(): void {
    const parcel = this.#queue.parcels.shift();
    if (parcel !== undefined) this.to.connection.write(parcel.bytes);
  }

  lose(): void {
    this.#queue.parcels.length = 0;
  }

  #isRepeated({ text = '' }: Parcel): boolean {
    return this.isActivated && /^ACK \d+\.0$/.test(text);
  }
}

export interface LearnerLink {
  readonly learner: LinkEnd;
  readonly leader: LinkEnd;
  readonly toLeader: Channel;
  readonly toLearner: Channel;
}

export function linkOf(learner: LinkEnd, leader: LinkEnd): LearnerLink {
  const [toLeader, toLearner] = [new Channel(learner, leader), new Channel(leader, learner)];
  return { learner, leader, toLeader, toLearner };
}
