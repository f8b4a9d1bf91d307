/** One good exchange between a leader and two learners of a new ensemble of three servers, as tap events. */

import type { Endpoint } from '../../../../../src/harness/messages/wire-tap/wire-tap.ts';
import type {
  TapEvent,
  TapLink,
  TapMessage,
} from '../../../../../src/systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { formatHex, zxidOf } from '../../../../../src/wire/zxid.ts';

/** Appends events with their numbers. */
export class Exchange {
  readonly events: TapEvent[];

  constructor(before: readonly TapEvent[] = []) {
    this.events = [...before];
  }

  say(link: TapLink, connection: number, from: Endpoint, to: Endpoint, message: TapMessage): void {
    const n = this.events.length + 1;
    this.events.push({ ...message, n, time: n * 1e6, link, connection, from, to });
  }

  /** To leader 3. */
  up(sid: number, message: TapMessage): void {
    this.say('quorum', sid, sid, 3, message);
  }

  /** From leader 3. */
  down(sid: number, message: TapMessage): void {
    this.say('quorum', sid, 3, sid, message);
  }

  /** A learner of epoch 1 meets the leader of epoch 2, up to UPTODATE. */
  join(connection: number, sid: number, leader: number, zxid: string, sync: TapMessage): void {
    const up = (message: TapMessage): void => this.say('quorum', connection, sid, leader, message);
    const down = (message: TapMessage): void =>
      this.say('quorum', connection, leader, sid, message);
    up({ message: 'FOLLOWERINFO', acceptedEpoch: 1, sid });
    down({ message: 'LEADERINFO', epoch: 2 });
    up({ message: 'ACKEPOCH', zxid, currentEpoch: 1 });
    down(sync);
    down({ message: 'NEWLEADER', epoch: 2 });
    up({ message: 'ACK', zxid: hex(2, 0) });
    down({ message: 'UPTODATE' });
  }
}

export const hex = (epoch: number, counter: number): string => formatHex(zxidOf(epoch, counter));

export function proposal(epoch: number, counter: number): TapMessage {
  return {
    message: 'PROPOSAL',
    zxid: hex(epoch, counter),
    session: '0x77',
    cxid: counter,
    op: 'setData',
  };
}

/** Discovery, synchronization, and `writes` writes of a client of leader 3, each acknowledged by both. */
export function goodExchange(writes = 3): TapEvent[] {
  const exchange = new Exchange();
  for (const sid of [1, 2]) exchange.up(sid, { message: 'FOLLOWERINFO', acceptedEpoch: 0, sid });
  for (const sid of [1, 2]) exchange.down(sid, { message: 'LEADERINFO', epoch: 1 });
  for (const sid of [1, 2]) {
    exchange.up(sid, { message: 'ACKEPOCH', zxid: '0x0', currentEpoch: 0 });
  }
  for (const sid of [1, 2]) {
    exchange.down(sid, { message: 'DIFF', zxid: '0x0' });
    exchange.down(sid, { message: 'NEWLEADER', epoch: 1 });
  }
  for (const sid of [1, 2]) exchange.up(sid, { message: 'ACK', zxid: hex(1, 0) });
  for (const sid of [1, 2]) {
    exchange.down(sid, { message: 'UPTODATE' });
    exchange.up(sid, { message: 'ACK', zxid: hex(1, 0) });
  }
  for (let counter = 1; counter <= writes; counter++) {
    exchange.say('client', 9, 'client 1', 3, { message: 'request', xid: counter, op: 'setData' });
    for (const sid of [1, 2]) exchange.down(sid, proposal(1, counter));
    for (const sid of [1, 2]) exchange.up(sid, { message: 'ACK', zxid: hex(1, counter) });
    for (const sid of [1, 2]) exchange.down(sid, { message: 'COMMIT', zxid: hex(1, counter) });
    const reply = { message: 'reply', xid: counter, zxid: hex(1, counter), err: 0 } as const;
    exchange.say('client', 9, 3, 'client 1', reply);
  }
  return exchange.events;
}
