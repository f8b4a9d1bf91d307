/** The quick ways to write, gather and read quorum packets, against the plain ones. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { ConnectionId } from '../../src/base/core.ts';
import { defaultConfig } from '../../src/server/core/context/config.ts';
import type { ServerEffect } from '../../src/server/core/context/seam.ts';
import { ServerContext } from '../../src/server/core/context/server-context.ts';
import { PacketConnection } from '../../src/server/core/zab/packet-connection.ts';
import { encode, MalformedError } from '../../src/wire/jute.ts';
import { encodePacket, PacketReader, QuorumPacket, tryReadPacket } from '../../src/wire/quorum.ts';
import { anyDamage, damage } from '../arbitraries/shape.ts';
import { anyPacket } from '../arbitraries/wire.ts';

const ip = (id: string) => [{ scheme: 'ip', id }];
/** The same identities come again and again, and others differ from them in one byte. */
const usualPacket = fc
  .tuple(anyPacket, fc.constantFrom(null, [], ip('10.0.0.1'), ip('10.0.0.2'), ip('20.0.0.1')))
  .map(([packet, authinfo]) => ({ ...packet, authinfo }));
const packets = fc.array(fc.oneof({ arbitrary: usualPacket, weight: 5 }, anyPacket));

const streamOf = (sent: readonly QuorumPacket[]): Uint8Array =>
  Uint8Array.from(Buffer.concat(sent.map((packet) => encode(QuorumPacket, packet))));

/** The packets up to the first one that is incomplete or malformed. */
function drain(next: () => QuorumPacket | undefined): Array<QuorumPacket | string> {
  const read: Array<QuorumPacket | string> = [];
  try {
    for (let packet = next(); packet !== undefined; packet = next()) read.push(packet);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    read.push(error.message);
  }
  return read;
}

test('a packet has the bytes of its record', async () => {
  await fc.assert(
    fc.property(anyPacket, (packet) => {
      expect(encodePacket(packet)).toEqual(encode(QuorumPacket, packet));
    }),
  );
});

test('a reader of chunks reads what tryReadPacket reads, also from damaged bytes', async () => {
  const chunk = fc.tuple(packets, fc.option(anyDamage, { freq: 2 }), fc.nat({ max: 9 }));
  const limit = fc.oneof(fc.constant(1 << 20), fc.nat({ max: 80 }));
  await fc.assert(
    fc.property(fc.array(chunk, { maxLength: 3 }), limit, (chunks, maxSizeBytes) => {
      const reader = new PacketReader(maxSizeBytes);
      for (const [sent, how, start] of chunks) {
        const stream = how === null ? streamOf(sent) : damage(streamOf(sent), how);
        // A chunk is often a part of a larger buffer.
        const bytes = new Uint8Array(start + stream.length + 40).subarray(start, -40);
        bytes.set(stream);
        let at = 0;
        const plain = drain(() => {
          const read = tryReadPacket(bytes, at, 'view', maxSizeBytes);
          at = read?.next ?? at;
          return read?.packet;
        });
        reader.begin(bytes);
        expect(drain(() => reader.next())).toEqual(plain);
        expect(reader.unread).toEqual(bytes.subarray(at));
      }
    }),
    { numRuns: 400 },
  );
});

describe('the packets of one step', () => {
  const ID = 1 as ConnectionId;

  function effectsOf(
    isGathered: boolean,
    step: (connection: PacketConnection, context: ServerContext) => void,
  ): ServerEffect[] {
    const config = { ...defaultConfig, sid: 1, dataDir: '', dataLogDir: '', clientPort: 1 };
    const timeouts = { minSessionTimeoutMs: 1, maxSessionTimeoutMs: 1 };
    const life = { incarnation: 1, seed: 'packets' };
    const context = new ServerContext({ ...config, ...timeouts }, life, () => expect.fail());
    const effects: ServerEffect[] = [];
    if (!isGathered) context.afterStep = (then) => then();
    context.enter(0, 0, effects);
    step(new PacketConnection(context, ID), context);
    context.leave();
    return effects;
  }

  const bytesOf = (effects: readonly ServerEffect[]): Buffer =>
    Buffer.concat(effects.flatMap((effect) => (effect.type === 'send' ? [effect.bytes] : [])));

  test('are the same bytes as one by one, and need the same credit', async () => {
    const sending = fc.record({
      way: fc.constantFrom('packet', 'first', 'bytes', 'drained'),
      sizeBytes: fc.oneof(fc.nat({ max: 200 }), fc.constantFrom(5000, 13_000, 600_000)),
    });
    await fc.assert(
      fc.property(fc.array(sending, { maxLength: 20, size: 'max' }), (sendings) => {
        const step = (connection: PacketConnection): void => {
          for (const [index, { way, sizeBytes }] of sendings.entries()) {
            const data = new Uint8Array(sizeBytes).fill(index);
            const packet = { type: 2, zxid: BigInt(index), data };
            if (way === 'drained') connection.drained(sizeBytes);
            else if (way === 'first') connection.sendFirst(packet);
            else connection.send(way === 'bytes' ? encodePacket(packet) : packet);
          }
        };
        expect(bytesOf(effectsOf(true, step)).equals(bytesOf(effectsOf(false, step)))).toBe(true);
      }),
    );
  });

  test('wait when the credit is used up', () => {
    const packet = { type: 2, zxid: 1n, data: new Uint8Array(1004) };
    const effects = effectsOf(true, (connection) => {
      for (let count = 0; count < 2000; count++) connection.send(packet);
    });
    expect(bytesOf(effects).length).toBe(2 ** 20);
  });

  test.each([
    ['nothing', () => undefined, ['send']],
    ['close', (context: ServerContext) => context.close(ID), ['send', 'close']],
    ['halt', (context: ServerContext) => context.halt(0, 'the end'), ['send', 'halt']],
  ])('leave in one effect, before %s', (_, end, types) => {
    const effects = effectsOf(true, (connection, context) => {
      connection.send({ type: 4, zxid: 1n });
      connection.send({ type: 4, zxid: 2n });
      end(context);
    });
    expect(effects.map(({ type }) => type)).toEqual(types);
    expect(bytesOf(effects).length).toBe(40);
  });
});
