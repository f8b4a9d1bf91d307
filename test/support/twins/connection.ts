/** One session at one server, with every frame that the server sends. */
import { connect, type Socket } from 'node:net';
import { ConnectRequest, ConnectResponse, encodeFrame, Xid } from '../../../src/wire/client.ts';
import { FrameReader } from '../../../src/wire/frame-reader.ts';
import { JuteReader } from '../../../src/wire/jute.ts';
import { type Received, receive } from './messages.ts';

/** Longer than a run, so that no session expires by chance. */
const SESSION_TIMEOUT_MS = 3_600_000;
const ANSWER_TIMEOUT_MS = 60_000;

export class Connection {
  readonly sessionId: bigint;
  readonly #password: Uint8Array | null;
  readonly #port: number;
  readonly #socket: Socket;
  readonly #frames: FrameReader;
  #received: Received[] = [];
  #replyCount = 0;
  #isClosed = false;
  #wake: () => void = () => undefined;
  /** The last zxid in a reply. */
  lastSeen: bigint;

  private constructor(
    port: number,
    socket: Socket,
    frames: FrameReader,
    session: ConnectResponse,
    lastSeen: bigint,
  ) {
    this.#port = port;
    this.#socket = socket;
    this.#frames = frames;
    this.sessionId = session.sessionId;
    this.#password = session.password;
    this.lastSeen = lastSeen;
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('close', () => {
      this.#isClosed = true;
      this.#wake();
    });
    this.#take(new Uint8Array(0));
  }

  /** Opens a new session, or `old` again. */
  static open(port: number, old?: Connection): Promise<Connection> {
    const request = encodeFrame((writer) =>
      ConnectRequest.write(writer, {
        protocolVersion: 0,
        lastZxidSeen: old?.lastSeen ?? 0n,
        timeoutMs: SESSION_TIMEOUT_MS,
        sessionId: old?.sessionId ?? 0n,
        password: old === undefined ? new Uint8Array(16) : old.#password,
        readOnly: false,
      }),
    );
    return new Promise((resolve, reject) => {
      const frames = new FrameReader(1 << 26);
      const socket = connect({ host: '127.0.0.1', port, noDelay: true });
      socket.setTimeout(ANSWER_TIMEOUT_MS, () =>
        socket.destroy(new Error(`port ${port} does not answer`)),
      );
      socket.on('error', reject);
      const closed = (): void => reject(new Error(`port ${port} refuses a session`));
      socket.once('close', closed);
      const first = (chunk: Uint8Array): void => {
        frames.push(chunk);
        const frame = frames.next();
        if (frame === undefined) return;
        const response = ConnectResponse.read(new JuteReader(frame));
        if (response.timeoutMs <= 0) {
          socket.destroy();
          return;
        }
        socket.setTimeout(0);
        socket.off('data', first);
        socket.off('close', closed);
        resolve(new Connection(port, socket, frames, response, old?.lastSeen ?? 0n));
      };
      socket.on('data', first);
      socket.write(request);
    });
  }

  reopen(): Promise<Connection> {
    this.destroy();
    return Connection.open(this.#port, this);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  #take(chunk: Uint8Array): void {
    this.#frames.push(chunk);
    for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
      const received = receive(frame);
      this.#received.push(received);
      const { xid, zxid } = received.header;
      if (xid === Xid.notification) continue;
      this.#replyCount++;
      if (zxid > this.lastSeen) this.lastSeen = zxid;
    }
    this.#wake();
  }

  /**
   * Sends requests at once and returns every frame that arrives until the last of them is answered, or until the server
   * closes the connection. Events that arrived since the last call are first.
   */
  async ask(requests: readonly Uint8Array[]): Promise<readonly Received[]> {
    this.#socket.write(Buffer.concat(requests));
    const deadline = performance.now() + ANSWER_TIMEOUT_MS;
    while (this.#replyCount < requests.length && !this.#isClosed) {
      const leftMs = deadline - performance.now();
      if (leftMs <= 0) {
        throw new Error(
          `port ${this.#port} answered ${this.#replyCount} of ${requests.length} requests`,
        );
      }
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    const received = this.#received;
    this.#received = [];
    this.#replyCount = 0;
    return received;
  }

  /** Waits until the server has closed the connection. */
  async closed(): Promise<boolean> {
    const deadline = performance.now() + 5000;
    while (!this.#isClosed && performance.now() < deadline) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, 100);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return this.#isClosed;
  }
}
