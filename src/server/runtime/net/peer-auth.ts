/**
 * Servers that prove to each other that they know a password (SASL, DIGEST-MD5), before anything else passes between
 * them. At the election port the initial message comes first. Upstream: SaslQuorumAuthLearner, SaslQuorumAuthServer.
 *
 * packet = long magic · int status (0 in progress, 1 success, -1 error) · int length · token
 */
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { encodeInitialMessage } from '../../../wire/election.ts';
import { answerChallenge, SaslDigestExchange } from '../../../wire/sasl-digest.ts';
import type { ServerAddress } from '../../core/context/config.ts';
import { Listener } from '../../core/context/seam.ts';
import { formatHost } from '../../core/quorum/quorum-verifier.ts';
import type { ServerLog } from '../logging/log.ts';

export interface PeerAuthSettings {
  /** Names and passwords of servers that may call. */
  readonly users: ReadonlyMap<string, string>;
  /** A server that calls must authenticate. */
  readonly isRequired: boolean;
  /** How this server authenticates where it calls. Undefined: it does not. */
  readonly login?: { readonly user: string; readonly password: string };
  readonly own: ServerAddress;
  readonly servers: readonly ServerAddress[];
}

const MAGIC = Buffer.from('5f2435013501edcc', 'hex');
const REALM = 'zk-quorum-sasl-md5';
const Status = { inProgress: 0, success: 1, error: -1 } as const;
/** Of the initial message: version, sid and the length of the address. */
const HEAD_BYTES = 20;
const TOKEN_LIMIT_BYTES = 4096;
const TIMEOUT_MS = 10_000;

export class PeerAuth {
  readonly #settings: PeerAuthSettings;
  readonly #log: ServerLog;
  readonly #users = new WeakMap<Socket, string>();

  constructor(settings: PeerAuthSettings, log: ServerLog) {
    this.#settings = settings;
    this.#log = log;
  }

  /** The user that the caller of an accepted connection has proved to be. */
  userOf(socket: Socket): string | undefined {
    return this.#users.get(socket);
  }

  /** Returns what takes the connections of this listener instead of `accept`; undefined for one of clients. */
  guard(
    listener: string,
    accept: (socket: Socket) => void,
  ): ((socket: Socket) => void) | undefined {
    if (listener !== Listener.quorum && listener !== Listener.election) return undefined;
    return (socket) => {
      const timer = setTimeout(() => socket.destroy(), TIMEOUT_MS);
      const failed = (): void => void socket.destroy();
      socket.on('error', failed);
      socket.once('close', () => clearTimeout(timer));
      void this.#admit(socket, listener === Listener.election).then((problem) => {
        clearTimeout(timer);
        if (problem === undefined) {
          accept(socket);
          socket.off('error', failed);
          return;
        }
        const remote = `${socket.remoteAddress}:${socket.remotePort}`;
        this.#log.write('warn', 'a server failed to authenticate', { remote, problem });
        socket.end();
        setTimeout(failed, TIMEOUT_MS).unref();
      });
    };
  }

  /**
   * Undefined if this server need not authenticate there. Else it authenticates, and calls `ready`: with true if it
   * has sent the initial message of an election connection for this.
   */
  caller(
    host: string,
    port: number,
  ):
    | ((socket: Socket, ready: (hasSent: boolean) => void, failed: (why: string) => void) => void)
    | undefined {
    const { login, servers, own } = this.#settings;
    if (login === undefined) return undefined;
    const isElection = servers.some((one) => one.host === host && one.electionPort === port);
    return (socket, ready, failed) => {
      const address = `${formatHost(own.host)}:${own.electionPort}`;
      if (isElection) socket.write(encodeInitialMessage({ sid: BigInt(own.sid), address }));
      void authenticate(socket, login).then((problem) => {
        if (problem === undefined) ready(isElection);
        else {
          this.#log.write('warn', 'a server refused to authenticate this one', {
            host,
            port,
            problem,
          });
          failed(problem);
        }
      });
    };
  }

  /** Returns why the connection is refused. */
  async #admit(socket: Socket, isElection: boolean): Promise<string | undefined> {
    let messageBytes = 0;
    if (isElection) {
      const head = await peek(socket, HEAD_BYTES);
      const length = head.length < HEAD_BYTES ? -1 : head.readInt32BE(HEAD_BYTES - 4);
      if (length < 0 || length > TOKEN_LIMIT_BYTES)
        return 'its first message is not one of a server';
      messageBytes = HEAD_BYTES + length;
    }
    // A server with a smaller id closes after the initial message, and waits for a call.
    const first = await peek(socket, messageBytes + MAGIC.length);
    if (!first.subarray(messageBytes).equals(MAGIC))
      return this.#settings.isRequired ? 'it did not try to' : undefined;
    await take(socket, first.length);
    const problem = await this.#judge(socket);
    if (problem === undefined && isElection) socket.unshift(first.subarray(0, messageBytes));
    return problem;
  }

  async #judge(socket: Socket): Promise<string | undefined> {
    const nonce = randomBytes(16).toString('base64');
    const exchange = new SaslDigestExchange(this.#settings.users, nonce, REALM);
    for (;;) {
      const { token } = await receiveRest(socket);
      const step = exchange.step(token);
      if (step.type === 'refused') {
        send(socket, Status.error, new Uint8Array());
        return step.problem;
      }
      send(socket, step.type === 'done' ? Status.success : Status.inProgress, step.token);
      if (step.type === 'done') {
        this.#users.set(socket, step.user);
        return undefined;
      }
      if (!(await take(socket, MAGIC.length)).equals(MAGIC))
        return 'its packets are not those of SASL';
    }
  }
}

/** Returns why it failed. */
async function authenticate(
  socket: Socket,
  login: NonNullable<PeerAuthSettings['login']>,
): Promise<string | undefined> {
  const service = { cnonce: randomBytes(16).toString('base64'), uri: `zookeeper-quorum/${REALM}` };
  send(socket, Status.inProgress, new Uint8Array());
  const challenge = await receive(socket);
  const answer = answerChallenge(challenge.token, login, service);
  if (challenge.status !== Status.inProgress || answer === undefined) return 'it sent no challenge';
  send(socket, Status.inProgress, answer.token);
  const { status, token } = await receive(socket);
  if (status !== Status.success) return 'it does not accept the name and password of QuorumLearner';
  const isProven = Buffer.from(token).toString('latin1').includes(answer.proof);
  return isProven ? undefined : 'it does not know the password itself';
}

function send(socket: Socket, status: number, token: Uint8Array): void {
  const numbers = Buffer.alloc(8);
  numbers.writeInt32BE(status);
  numbers.writeInt32BE(token.length, 4);
  socket.write(Buffer.concat([MAGIC, numbers, token]));
}

async function receive(socket: Socket): Promise<{ status: number; token: Uint8Array }> {
  await take(socket, MAGIC.length);
  return receiveRest(socket);
}

async function receiveRest(socket: Socket): Promise<{ status: number; token: Uint8Array }> {
  const numbers = await take(socket, 8);
  const length = numbers.readInt32BE(4);
  if (length > TOKEN_LIMIT_BYTES) socket.destroy();
  return { status: numbers.readInt32BE(0), token: await take(socket, Math.max(0, length)) };
}

/** Never resolves if the connection ends before. */
function take(socket: Socket, sizeBytes: number): Promise<Buffer> {
  return whenReadable(socket, () => {
    const bytes = sizeBytes === 0 ? Buffer.alloc(0) : (socket.read(sizeBytes) as Buffer | null);
    return bytes?.length === sizeBytes ? bytes : null;
  });
}

/** Leaves the bytes in the socket. They are fewer if the connection ends before. */
function peek(socket: Socket, sizeBytes: number): Promise<Buffer> {
  return whenReadable(socket, () => {
    const bytes = socket.read(sizeBytes) as Buffer | null;
    if (bytes !== null) socket.unshift(bytes);
    return bytes;
  });
}

function whenReadable(socket: Socket, read: () => Buffer | null): Promise<Buffer> {
  return new Promise((resolve) => {
    const attempt = (): void => {
      const bytes = read();
      if (bytes === null) return;
      socket.off('readable', attempt);
      resolve(bytes);
    };
    socket.on('readable', attempt);
    attempt();
  });
}
