/** The words of a message trace for the bytes of a client's connection. */
import { expect, test } from 'vitest';
import { zooKeeperNarrator } from '../../../../src/systems/zookeeper/service/narrator.ts';
import {
  encodeReply,
  encodeRequest,
  MultiRequest,
  OpCode,
  WatcherEvent,
  Xid,
} from '../../../../src/wire/client.ts';

const frameOfZeros = (length: number): Uint8Array =>
  Uint8Array.of(0, 0, 0, length, ...new Uint8Array(length));

test('names handshakes, multis and watch events, wherever the bytes are split', () => {
  const narrate = zooKeeperNarrator();
  const told = (isRequest: boolean, ...frames: Uint8Array[]): string[] =>
    [...Buffer.concat(frames)].flatMap((byte) => narrate(Uint8Array.of(byte), isRequest));
  const multi = encodeRequest({ xid: 1, type: OpCode.multi }, MultiRequest, [
    { type: OpCode.delete, request: { path: '/a', version: -1 } },
  ]);
  const event = encodeReply({ xid: Xid.notification, zxid: -1n, err: 0 }, WatcherEvent, {
    type: 2,
    state: 3,
    path: '/a',
  });
  expect(told(true, frameOfZeros(28), multi)).toEqual(['open a session', 'multi (delete /a)']);
  expect(told(false, frameOfZeros(20), event, encodeReply({ xid: 1, zxid: 1n, err: 0 }))).toEqual([
    'session expired',
    'watch event nodeDeleted /a',
    'multi (delete /a): answered',
  ]);
});

test('counts bytes that do not follow the protocol', () => {
  const narrate = zooKeeperNarrator();
  expect(narrate(Buffer.from('ruok'), true)).toEqual(['4 B']);
  expect(narrate(frameOfZeros(1), false)).toEqual(['5 B']);
  expect(narrate(frameOfZeros(20), false)).toEqual(['24 B']);
});
