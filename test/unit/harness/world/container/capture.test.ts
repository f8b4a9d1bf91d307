/** Captured packets: out of order, sent twice, with a hole, cut short. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { PcapReader, type Segment } from '../../../../../src/harness/messages/wire-tap/pcap.ts';
import { Reassembly } from '../../../../../src/harness/messages/wire-tap/reassembly.ts';
import { mergeRecordings } from '../../../../../src/harness/messages/wire-tap/wire-tap.ts';
import { Capture } from '../../../../../src/harness/world/container/capture.ts';
import { translator, wasSetBack } from '../../../../../src/harness/world/container/engine-clock.ts';
import { decodeZooKeeper } from '../../../../../src/systems/zookeeper/nodes/wire-tap/decode.ts';
import type {
  TapEvent,
  TapRecording,
} from '../../../../../src/systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { goodExchange } from './exchange.ts';

const LEARNER = '172.18.0.2:40000';
const LEADER = '172.18.0.3:2888';

interface Packet {
  readonly from: string;
  readonly to: string;
  readonly sequence: number;
  /** FIN 1, SYN 2, RST 4, ACK 16. */
  readonly flags: number;
  readonly text?: string;
}

function frameOf({ from, to, sequence, flags, text = '' }: Packet): Uint8Array {
  const frame = new Uint8Array(14 + 20 + 32 + text.length);
  const view = new DataView(frame.buffer);
  view.setUint16(12, 0x0800);
  frame[14] = 0x45;
  view.setUint16(16, frame.length - 14);
  frame[14 + 9] = 6;
  for (const [at, end] of [from, to].entries()) {
    const [address = '', port] = end.split(':');
    frame.set(address.split('.').map(Number), 14 + 12 + 4 * at);
    view.setUint16(34 + 2 * at, Number(port));
  }
  view.setUint32(38, sequence);
  // Eight words: options follow.
  frame[46] = 0x80;
  frame[47] = flags;
  frame.set(new TextEncoder().encode(text), 66);
  return frame;
}

/** As tcpdump writes it on a little-endian host, with nanoseconds. */
function captureOf(packets: readonly Packet[], cutBytes = 0): Uint8Array {
  const words: number[] = [0xa1b23c4d, 2 + (4 << 16), 0, 0, 262_144, 1];
  const chunks: Uint8Array[] = [new Uint8Array(new Uint32Array(words).buffer)];
  for (const [index, packet] of packets.entries()) {
    const frame = frameOf(packet);
    const kept = frame.length - cutBytes;
    chunks.push(new Uint8Array(new Uint32Array([5, index, kept, frame.length]).buffer));
    chunks.push(frame.subarray(0, kept));
  }
  return Uint8Array.from(chunks.flatMap((chunk) => [...chunk]));
}

function segmentsOf(bytes: Uint8Array, chunkBytes: number): Segment[] {
  const segments: Segment[] = [];
  const reader = new PcapReader((segment) => segments.push(segment));
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    reader.push(bytes.subarray(at, at + chunkBytes));
  }
  return segments;
}

/** The calls that a tap of these packets gets. */
function linesOf(packets: readonly Packet[]): string[] {
  const lines: string[] = [];
  const reassembly = new Reassembly((from, to) => {
    lines.push(`opened ${from} ${to}`);
    return {
      bytes: (direction, chunk) => lines.push(`${direction} ${new TextDecoder().decode(chunk)}`),
      gap: (direction) => lines.push(`${direction} gap`),
      closed: () => lines.push('closed'),
    };
  });
  for (const segment of segmentsOf(captureOf(packets), 1000)) reassembly.push(segment);
  reassembly.end();
  return lines;
}

const up = (sequence: number, flags: number, text?: string): Packet => ({
  ...{ from: LEARNER, to: LEADER, sequence: sequence >>> 0, flags },
  ...(text === undefined ? {} : { text }),
});
const down = (sequence: number, flags: number, text?: string): Packet => ({
  ...up(sequence, flags, text),
  ...{ from: LEADER, to: LEARNER },
});
const opened = `opened ${LEARNER} ${LEADER}`;
/** Sequence numbers that pass 2^32. */
const BEGIN = -3;
const handshake = [up(BEGIN, 2), down(900, 18)];

describe('a capture', () => {
  test('is read in chunks of any size', () => {
    const bytes = captureOf([...handshake, up(BEGIN + 1, 16, 'hello')]);
    const whole = segmentsOf(bytes, bytes.length);
    expect(whole.map(({ payload }) => payload.length)).toEqual([0, 0, 5]);
    expect(whole[2]).toMatchObject({ from: LEARNER, to: LEADER, timeNs: 5_000_000_002n });
    for (const size of [1, 7, 64]) expect(segmentsOf(bytes, size)).toEqual(whole);
  });

  test('that is none, or that lacks bytes, is refused', () => {
    expect(() => segmentsOf(new Uint8Array(64), 64)).toThrow(
      'a capture must begin with 0xa1b2c3d4 or 0xa1b23c4d, but this one begins with 0x0',
    );
    expect(() => segmentsOf(captureOf([up(1, 16, 'hello')], 2), 512)).toThrow('cut short');
  });
});

describe('connections', () => {
  test('begin with a SYN and end when both ends have', () => {
    const packets = [
      ...handshake,
      up(BEGIN + 1, 16, 'ab'),
      down(901, 16, 'xy'),
      up(BEGIN + 3, 17, 'cd'),
      down(903, 17),
    ];
    const lines = [opened, 'forward ab', 'backward xy', 'forward cd', 'closed'];
    expect(linesOf(packets)).toEqual(lines);
    expect(linesOf(packets.slice(2))).toEqual([]);
  });

  test('deliver each byte once, in order', () => {
    const packets = [
      ...[up(BEGIN, 2), ...handshake, up(BEGIN + 3, 16, 'cd'), up(BEGIN + 1, 16, 'ab')],
      ...[up(BEGIN + 1, 16, 'abcd'), up(BEGIN + 3, 16, 'cdef'), up(BEGIN + 7, 20)],
    ];
    expect(linesOf(packets)).toEqual([opened, 'forward ab', 'forward cd', 'forward ef', 'closed']);
  });

  test('of the same ports are distinguished', () => {
    const again = [up(5000, 2), down(77, 18), up(5001, 16, 'new')];
    const packets = [...handshake, up(BEGIN + 1, 16, 'old'), ...again];
    expect(linesOf(packets)).toEqual([opened, 'forward old', 'closed', opened, 'forward new']);
  });

  test('begin with a SYN that is sent again when the refusal of the first was lost', () => {
    const packets = [up(BEGIN, 2), down(0, 20), ...handshake, up(BEGIN + 1, 16, 'ab')];
    expect(linesOf(packets)).toEqual([opened, 'closed', opened, 'forward ab']);
  });

  test('with a hole that is never filled have a gap', () => {
    const packets = [...handshake, up(BEGIN + 1, 16, 'ab'), up(BEGIN + 9, 16, 'no')];
    expect(linesOf(packets)).toEqual([opened, 'forward ab', 'forward gap', 'closed']);
    expect(linesOf([up(BEGIN, 2), down(901, 16, 'xy')])).toEqual([
      opened,
      'backward gap',
      'closed',
    ]);
  });
});

describe("the engine's clock", () => {
  const ns = (ms) => BigInt(Math.round(ms * 1e6));

  test('gives no packet a later time than its own, however far it is off or set forward', async () => {
    const within = (min, max) => fc.integer({ min, max });
    const property = fc.property(
      within(-1e6, 1e6),
      within(0, 1000),
      within(0, 5000),
      within(0, 20),
      (offset, jumpAt, jump, lag) => {
        const wall = (ms) => 1e7 + 0.25 + offset + ms + (ms >= jumpAt ? jump : 0);
        const comparisons = [-250, 0, 250, 500, 750, 1000, 1250].map((ms) => ({
          askedNs: ns(ms),
          answeredNs: ns(ms + 2 * lag + 1),
          wallMs: Math.floor(wall(ms + lag + 0.5)),
        }));
        expect(wasSetBack(comparisons)).toBe(false);
        const translate = translator(comparisons);
        let last = ns(-250);
        for (let ms = 0; ms < 1000; ms += 31.25) {
          const time = translate(ns(wall(ms)));
          const isBeforeJump = ms < jumpAt && jumpAt - ms <= 250;
          expect(time).toBeLessThanOrEqual(ns(ms));
          expect(time).toBeGreaterThanOrEqual(ns(ms - lag - 2 - (isBeforeJump ? 250 : 0)));
          expect(time).toBeGreaterThanOrEqual(last);
          last = time;
        }
      },
    );
    await fc.assert(property);
  });

  test.each([
    [60_000, undefined, []],
    [-60_000, undefined, ["the clock of the engine's host was set back"]],
    [60_000, '3 packets dropped by kernel', ['3 packets dropped by kernel']],
  ])('moved by %i ms, with the loss %s, leaves the gaps %j', async (stepMs, loss, reasons) => {
    let wallMs = 1e9;
    const agent = {
      capture: async () => {},
      endCapture: async () => loss,
      clocks: async () => {
        wallMs += stepMs;
        return { wallMs };
      },
    };
    const capture = await Capture.start(
      new Map([[1, agent]]),
      new Map([[2888, 'quorum']]),
      decodeZooKeeper,
    );
    const { events } = await capture.recording(Number);
    expect(events.flatMap(({ reason }) => reason ?? [])).toEqual(reasons);
  });
});

test('two recordings become one, by time', () => {
  const events = goodExchange(1);
  const [clients, peers] = [true, false].map(
    (isClient): TapRecording => ({
      links: isClient ? ['client'] : ['quorum'],
      events: events.filter(({ link }) => (link === 'client') === isClient),
      dropped: 1,
    }),
  ) as [TapRecording, TapRecording];
  const merged = mergeRecordings(clients, peers);
  expect(merged).toMatchObject({ links: ['client', 'quorum'], dropped: 2 });
  const bare = (all: readonly TapEvent[]) => all.map((event) => ({ ...event, connection: 0 }));
  expect(bare(merged.events as readonly TapEvent[])).toEqual(bare(events));
  expect(new Set(merged.events.map(({ connection }) => connection)).size).toBe(3);
});
