/** The checks of what passed on the wires: each finds a wrong message, and names the server that sent it. */
import { describe, expect, test } from 'vitest';
import { zookeeperCheckers } from '../../../../../src/systems/zookeeper/checkers/checkers.ts';
import type { Evidence } from '../../../../../src/systems/zookeeper/facts/evidence.ts';
import type {
  TapEvent,
  TapMessage,
  TapRecording,
} from '../../../../../src/systems/zookeeper/nodes/wire-tap/tap-event.ts';
import {
  Exchange,
  goodExchange,
  hex,
  proposal,
} from '../../../harness/world/container/exchange.ts';

const limits = {
  tickTimeMs: 100,
  initLimit: 10,
  syncLimit: 5,
  snapCount: 500,
  commitLogCount: 500,
};

function check(
  events: readonly TapEvent[],
  servers = 3,
  links: TapRecording['links'] = ['client', 'election', 'quorum'],
) {
  const plan = { cluster: { nodes: servers, ...limits }, faults: [] };
  const evidence = { plan, wires: { links, events, dropped: 0 } } as unknown as Evidence;
  const ofWires = zookeeperCheckers.filter(({ name }) => /^(wire|tap)-/.test(name));
  return ofWires.flatMap((checker) => checker.check(evidence));
}

/** The server at fault, and why: the first sentence, or the kind of the anomaly if clients were answered. */
function found(events: readonly TapEvent[], servers = 3): string[] {
  return check(events, servers).flatMap(({ anomalies }) =>
    anomalies.map(
      ({ kind, nodes = [], story, message }) =>
        `${nodes.join(' ')}: ${story === undefined ? kind : /^at \d\.\d+ s (.*)/.exec(message)?.[1]}`,
    ),
  );
}

/** Index of the nth event that has all these fields. */
function at(events: readonly TapEvent[], fields: Partial<TapEvent>, nth = 0): number {
  const places = events.flatMap((event, index) =>
    Object.entries(fields).every(([name, value]) => Reflect.get(event, name) === value)
      ? [index]
      : [],
  );
  const place = places[nth];
  if (place === undefined) throw new Error(`no such event: ${JSON.stringify(fields)}`);
  return place;
}

const replaced = (events: readonly TapEvent[], index: number, message: TapMessage): TapEvent[] =>
  events.with(index, { ...(events[index] as TapEvent), ...message } as TapEvent);

const without = (events: readonly TapEvent[], ...indices: readonly number[]): TapEvent[] =>
  events.filter((_, index) => !indices.includes(index));

const notCommitted = (counter: number): string =>
  `3: server 3 sent COMMIT of ${hex(1, counter)} to server 1, before a quorum had acknowledged it`;

describe('what passed on the wires is judged', () => {
  test('a good exchange passes, and each check looked at something', () => {
    for (const { verdict, looked } of check(goodExchange())) {
      expect(verdict).toBe('pass');
      expect(looked).toBeGreaterThan(0);
    }
  });

  test('nothing to look at is not a pass; no peers, or wires that are not tapped, are no matter', () => {
    expect(check([]).map(({ verdict }) => verdict)).toEqual(['not-exercised', 'not-exercised']);
    expect(check(goodExchange(), 1)).toEqual([]);
    expect(check([], 3, ['client'])).toEqual([]);
  });

  test('a commit without the acknowledgement of a quorum blames the leader', () => {
    const events = goodExchange();
    const acks = [1, 2].map((from) => at(events, { message: 'ACK', from, zxid: hex(1, 2) }));
    expect(found(without(events, ...acks))).toEqual([
      notCommitted(2),
      '3: acknowledged-without-quorum',
    ]);
    // One acknowledgement beside the leader's own is a quorum of three, and none of five.
    const [ack = 0] = acks;
    const later = at(events, { message: 'ACK', from: 1, zxid: hex(1, 3) });
    expect(found(without(events, ack, later))).toEqual([]);
    expect(found(events, 5)).toEqual([]);
    expect(found(without(events, ack), 5)).toEqual([
      notCommitted(2),
      '3: acknowledged-without-quorum',
    ]);
  });

  test('an acknowledgement that comes after the commit does not count', () => {
    const events = goodExchange();
    const commit = at(events, { message: 'COMMIT', to: 1, zxid: hex(1, 1) });
    const ack = at(events, { message: 'ACK', from: 1, zxid: hex(1, 1) });
    const early = [...events];
    const [moved] = early.splice(commit, 1);
    early.splice(ack, 0, moved as TapEvent);
    expect(found(early)).toEqual([notCommitted(1)]);
  });

  test('commits out of order, and of what was not proposed', () => {
    const events = goodExchange();
    const commit = at(events, { message: 'COMMIT', to: 1, zxid: hex(1, 1) });
    const swapped = replaced(events, commit, { message: 'COMMIT', zxid: hex(1, 2) });
    expect(found(swapped)).toEqual([
      '3: server 3 sent COMMIT of 0x100000002 to server 1, although 0x100000001 was the next one to commit',
    ]);
    const extra = events.toSpliced(commit, 0, events[commit] as TapEvent);
    expect(found(extra)).toEqual([
      '3: server 3 sent COMMIT of 0x100000001 to server 1, although it had nothing left to commit',
    ]);
  });

  test('a gap in the proposals, and another epoch, blame the leader', () => {
    const events = goodExchange();
    const second = at(events, { message: 'PROPOSAL', to: 2, zxid: hex(1, 2) });
    const rest = without(events, second).filter(
      (event) => !(event.connection === 2 && event.n > second && event.message !== 'PROPOSAL'),
    );
    const next = 'although PROPOSAL of 0x100000002 was the next one to send';
    expect(found(rest)[0]).toBe(`3: server 3 sent PROPOSAL of 0x100000003 to server 2, ${next}`);
    const foreign = replaced(events, second, proposal(2, 2));
    expect(found(foreign)[0]).toBe(`3: server 3 sent PROPOSAL of 0x200000002 to server 2, ${next}`);
  });

  test('two transactions under one zxid', () => {
    const events = goodExchange();
    const second = at(events, { message: 'PROPOSAL', to: 2, zxid: hex(1, 2) });
    const other = { ...proposal(1, 2), cxid: 99 } as TapMessage;
    expect(found(replaced(events, second, other))).toEqual([
      '3: server 3 sent PROPOSAL of 0x100000002 to server 2, but the transaction 0x100000002 was setData of session 0x77 ' +
        'with cxid 99 instead of setData of session 0x77 with cxid 2',
    ]);
  });

  test('acknowledgements of what was not proposed, or in another order, blame the learner', () => {
    const events = goodExchange();
    const [first, second] = [1, 2].map((counter) =>
      at(events, { message: 'ACK', from: 2, zxid: hex(1, counter) }),
    ) as [number, number];
    const ahead = replaced(events, first, { message: 'ACK', zxid: hex(1, 7) });
    expect(found(ahead)[0]).toBe(
      '2: server 2 sent ACK of 0x100000007 to server 3, although server 3 had not sent what it answers',
    );
    const again = replaced(events, second, { message: 'ACK', zxid: hex(1, 1) });
    expect(found(again)[0]).toBe(
      '2: server 2 sent ACK of 0x100000001 to server 3, although it had nothing left to acknowledge',
    );
  });

  test('a client that is answered too early, or for nothing', () => {
    const events = goodExchange();
    const reply = at(events, { message: 'reply', xid: 2 });
    const made = replaced(events, reply, { message: 'reply', xid: 2, zxid: hex(1, 9), err: 0 });
    expect(found(made)).toEqual(['3: acknowledged-never-proposed']);
    const early = [...events];
    const [moved] = early.splice(reply, 1);
    early.splice(at(events, { message: 'ACK', from: 1, zxid: hex(1, 2) }), 0, moved as TapEvent);
    expect(found(early)).toEqual(['3: acknowledged-without-quorum']);
    const refused = replaced(made, reply, { message: 'reply', xid: 2, zxid: hex(1, 9), err: -101 });
    expect(found(refused)).toEqual([]);
  });

  test('two leaders of one epoch, and one that no quorum has acknowledged', () => {
    const exchange = new Exchange(goodExchange());
    exchange.say('quorum', 20, 1, 2, { message: 'FOLLOWERINFO', acceptedEpoch: 1, sid: 1 });
    exchange.say('quorum', 20, 2, 1, { message: 'LEADERINFO', epoch: 1 });
    expect(found(exchange.events)[0]).toBe(
      '2: server 2 sent LEADERINFO of epoch 1 to server 1, before a quorum with lower accepted epochs had connected to it',
    );
    const events = goodExchange();
    const acks = [1, 2].map((from) => at(events, { message: 'ACK', from, zxid: hex(1, 0) }));
    expect(found(without(events, ...acks))).toEqual([
      '3: server 3 sent UPTODATE to server 1, before a quorum had acknowledged NEWLEADER',
    ]);
  });

  test('an accepted epoch that is forgotten, and a proposed one that is not above it', () => {
    const exchange = new Exchange(goodExchange());
    exchange.say('quorum', 21, 1, 3, { message: 'FOLLOWERINFO', acceptedEpoch: 0, sid: 1 });
    expect(found(exchange.events)).toEqual([
      '1: server 1 sent FOLLOWERINFO to server 3, but its accepted epoch should have been 1, not 0',
    ]);
    const events = goodExchange();
    const info = at(events, { message: 'LEADERINFO', to: 1 });
    const old = replaced(events, info, { message: 'LEADERINFO', epoch: 0 });
    expect(found(old)[0]).toBe(
      '3: server 3 sent LEADERINFO of epoch 0 to server 1, before a quorum with lower accepted epochs had connected to it',
    );
  });

  test('what was acknowledged is still there at the next leader, unless a leader took it back', () => {
    /** Server 1 alone has acknowledged a fourth write when server 2 begins to lead with server 3. */
    const moved = (): Exchange => {
      const exchange = new Exchange(goodExchange());
      exchange.down(1, proposal(1, 4));
      exchange.up(1, { message: 'ACK', zxid: hex(1, 4) });
      exchange.join(30, 3, 2, hex(1, 3), { message: 'DIFF', zxid: hex(1, 3) });
      return exchange;
    };
    const kept = moved();
    kept.join(31, 1, 2, hex(1, 4), { message: 'TRUNC', zxid: hex(1, 3) });
    kept.say('quorum', 32, 1, 3, { message: 'FOLLOWERINFO', acceptedEpoch: 2, sid: 1 });
    kept.say('quorum', 32, 3, 1, { message: 'LEADERINFO', epoch: 3 });
    kept.say('quorum', 32, 1, 3, { message: 'ACKEPOCH', zxid: hex(1, 3), currentEpoch: 2 });
    expect(found(kept.events)).toEqual([]);
    const forgotten = moved();
    forgotten.join(31, 1, 2, hex(1, 3), { message: 'DIFF', zxid: hex(1, 3) });
    expect(found(forgotten.events)).toEqual([
      '1: server 1 sent FOLLOWERINFO to server 2, but server 1 had 0x100000004 on its disk and came back with nothing ' +
        'after 0x100000003',
    ]);
  });

  test('what was in bytes that could not be read is blamed on nobody', () => {
    const events = goodExchange();
    const first = at(events, { message: 'ACK', from: 1, zxid: hex(1, 1) });
    const second = at(events, { message: 'ACK', from: 2, zxid: hex(1, 1) });
    const gap: TapMessage = { message: 'gap', reason: 'garbage' };
    const torn = replaced(replaced(events, first, gap), second, gap);
    expect(found(torn)).toEqual([]);
    for (const { findings } of check(torn)) expect(findings).toBeDefined();
  });
});
