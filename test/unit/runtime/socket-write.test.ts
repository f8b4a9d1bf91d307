/** Writes to the descriptor of a socket against what its stream alone would deliver. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  descriptorOf,
  type Writable,
  writePieces,
} from '../../../src/server/runtime/socket-write.ts';

let socket: Socket;
let other: Socket;

beforeEach(async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  other = connect((server.address() as AddressInfo).port, '127.0.0.1');
  [[socket]] = (await Promise.all([once(server, 'connection'), once(other, 'connect')])) as [
    [Socket],
    unknown,
  ];
  server.close();
});

afterEach(() => {
  socket.destroy();
  other.destroy();
});

const targetOf = (fd: number | undefined, written: () => void): Writable => ({
  socket,
  fd,
  written,
  get unsentBytes() {
    return socket.writableLength;
  },
});

test.each([
  ['its descriptor', descriptorOf],
  ['its stream alone', () => undefined],
])('all bytes arrive in order through %s, while the reader falls behind', async (_, fdOf) => {
  const sent: Uint8Array[] = [];
  const received: Buffer[] = [];
  const written = vi.fn();
  const target = targetOf(fdOf(socket), written);
  let writeCount = 0;
  const write = (sizes: readonly number[]): void => {
    const pieces = sizes.map((size, index) => new Uint8Array(size).fill(sent.length + index));
    sent.push(...pieces);
    writePieces(target, pieces, Buffer.concat(pieces).length);
    writeCount++;
  };
  other.on('data', (chunk: Buffer) => {
    received.push(chunk);
    // The kernel has got room again, while the stream still has bytes.
    if (socket.writableLength > 0 && !socket.writableEnded) write([1, 2]);
  });
  for (const sizes of [[70_001, 20, 99_999], [150_001], [200_000, 3, 200_000]]) {
    for (let count = 0; count < 1000 && socket.writableLength < 1_000_000; count++) write(sizes);
    expect(socket.writableLength).toBeGreaterThan(0);
    await vi.waitFor(() => expect(socket.writableLength).toBe(0), 10_000);
  }
  socket.end();
  await once(other, 'end');
  expect(Buffer.concat(received).equals(Buffer.concat(sent))).toBe(true);
  expect(written).toHaveBeenCalledTimes(writeCount);
});

test.skipIf(process.platform === 'win32')('a small write does not pass the stream', async () => {
  const written = vi.fn();
  const write = vi.spyOn(socket, 'write');
  const pieces = [Uint8Array.of(1), Uint8Array.of(2)];
  writePieces(targetOf(descriptorOf(socket), written), pieces, 2);
  expect(written).toHaveBeenCalledOnce();
  expect(write).not.toHaveBeenCalled();
  expect(await once(other, 'data')).toEqual([Buffer.of(1, 2)]);
});

test('the stream reports a connection that was reset', async () => {
  const failed = once(socket, 'error');
  const target = targetOf(descriptorOf(socket), () => {});
  other.resetAndDestroy();
  for (let count = 0; count < 100; count++) writePieces(target, [Uint8Array.of(1)], 1);
  const [error] = (await failed) as [NodeJS.ErrnoException];
  expect(['EPIPE', 'ECONNRESET']).toContain(error.code);
});

test('a socket with TLS has no descriptor, because its bytes would not be encrypted', () => {
  const secure = new TLSSocket(socket, { isServer: true });
  expect(descriptorOf(secure)).toBeUndefined();
  secure.destroy();
});
