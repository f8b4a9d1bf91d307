/** Attacks the ports of one server with malformed frames, while a good client uses it. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ZooKeeper } from '../../../src/api/client.ts';
import { prngStream } from '../../../src/base/prng.ts';
import { messageOf } from '../../../src/base/thrown.ts';
import { freePorts } from '../real-servers/apache.ts';
import { startUmpire, type UmpireServer, untilMode } from '../real-servers/umpire.ts';
import { type Attack, drawAttack, type PortName } from './attacks.ts';

/** Connections that attack at the same time. */
const ATTACKERS = 10;
/** Connections that send one byte now and then. */
const SLOW_SENDERS = 10;
const SLOW_BYTE_MS = 250;
const CLOSE_TIMEOUT_MS = 60_000;

export interface FuzzOptions {
  /** Attacked one after the other. */
  readonly ports: readonly PortName[];
  /** Hex. */
  readonly seed: string;
  /** At each port. */
  readonly frames: number;
  /** Frames in one connection. */
  readonly framesPerConnection: number;
  readonly report?: (line: string) => void;
}

export interface FuzzResult {
  readonly port: PortName;
  readonly frames: number;
  readonly connections: number;
  /** Of the server process: after a tenth of the frames, and the median of the last tenth. Undefined in a short run, and without /proc. */
  readonly memory?: { readonly earlyBytes: number; readonly lateBytes: number };
  readonly logBytes: number;
  /** Requests of the good client, all of which succeeded. */
  readonly served: number;
  readonly slowestMs: number;
}

/** More than this is a leak: the server needs some more memory while its code gets compiled and its pools fill. */
const MEMORY_GROWTH = { factor: 1.25, bytes: 30e6 };
/** A shorter run ends while the memory still grows for those reasons. */
const MEMORY_MIN_FRAMES = 100_000;
const LOG_MAX_BYTES = 2e6;
/** Half of the good client's session. A quiet host needs a tenth of a second. */
const ANSWER_MAX_MS = 30_000;

export function problemsOf({ memory, logBytes, slowestMs }: FuzzResult): string[] {
  const maxBytes = (memory?.earlyBytes ?? 0) * MEMORY_GROWTH.factor + MEMORY_GROWTH.bytes;
  return [
    ...(memory !== undefined && memory.lateBytes > maxBytes ? ['its memory grows'] : []),
    ...(logBytes > LOG_MAX_BYTES ? ['its log grows'] : []),
    ...(slowestMs > ANSWER_MAX_MS ? ['a good client had to wait for half a minute'] : []),
  ];
}

/** The results of the ports, of one server. */
export async function fuzz(options: FuzzOptions): Promise<FuzzResult[]> {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-fuzz-'));
  const [client = 0, quorum = 0, election = 0, admin = 0] = await freePorts(4);
  const server = startUmpire({
    dir: folder,
    clientPort: client,
    myid: 1,
    config: {
      // An ensemble of one has all ports.
      'server.1': `127.0.0.1:${quorum}:${election}`,
      standaloneEnabled: 'false',
      // A busy host may need seconds for an attack.
      maxSessionTimeout: 60_000,
      initLimit: 10,
      syncLimit: 5,
      'admin.enableServer': 'true',
      'admin.serverAddress': '127.0.0.1',
      'admin.serverPort': admin,
    },
  });
  try {
    await untilMode(client);
    const numbers = { client, quorum, election, admin };
    const results: FuzzResult[] = [];
    for (const port of options.ports) {
      results.push(await attack(server, port, numbers[port], options));
    }
    return results;
  } catch (error) {
    throw new Error(
      `${messageOf(error)}. The log of the server ends:\n${server.log().slice(-2000)}`,
    );
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function attack(
  server: UmpireServer,
  name: PortName,
  port: number,
  options: FuzzOptions,
): Promise<FuzzResult> {
  const good = await GoodClient.start(server.clientPort);
  const slow = Array.from({ length: SLOW_SENDERS }, (_, index) =>
    sendSlowly(port, drawAttack(name, prngStream(options.seed, `slow/${index}`), 10).bytes),
  );
  const memory: number[] = [];
  let [frames, connections, begun] = [0, 0, 0];
  const work = async (): Promise<void> => {
    while (frames < options.frames) {
      const prng = prngStream(options.seed, `${name}/${begun++}`);
      const drawn = drawAttack(name, prng, options.framesPerConnection);
      await deliver(port, drawn);
      frames += drawn.frames;
      connections++;
      if (frames >= (memory.length / 100) * options.frames) {
        memory.push(residentBytes(server.pid));
        if (memory.length % 10 === 0) options.report?.(`${frames} frames`);
      }
    }
  };
  try {
    await Promise.race([Promise.all(Array.from({ length: ATTACKERS }, work)), good.failed]);
  } finally {
    for (const stop of slow) stop();
  }
  const { served, slowestMs } = await good.stop();
  const tenth = Math.ceil(memory.length / 10);
  const [earlyBytes, lateBytes] = [memory.slice(tenth, 2 * tenth), memory.slice(-tenth)].map(
    median,
  );
  const isMeasured =
    frames >= MEMORY_MIN_FRAMES &&
    earlyBytes !== undefined &&
    lateBytes !== undefined &&
    earlyBytes > 0;
  return {
    port: name,
    frames,
    connections,
    ...(isMeasured ? { memory: { earlyBytes, lateBytes } } : {}),
    logBytes: server.log().length,
    served,
    slowestMs,
  };
}

/** Sends an attack. Resolves when the server has closed the connection, with the answer if there has to be one. */
function deliver(port: number, { bytes, answer, last }: Attack): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port });
    let tail = Buffer.alloc(0);
    let isAnswered = answer === undefined;
    socket.setTimeout(CLOSE_TIMEOUT_MS, () =>
      socket.destroy(new Error('the server neither answers nor closes the connection')),
    );
    socket.on('data', (chunk) => {
      if (isAnswered) return;
      const seen = Buffer.concat([tail, chunk]);
      isAnswered = seen.includes(answer as string);
      if (isAnswered && last !== undefined) socket.write(last);
      // The answer may come in two chunks.
      tail = seen.subarray(-64);
    });
    // The server may close while bytes are still on their way.
    let failure: Error | undefined;
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (!['ECONNRESET', 'EPIPE'].includes(error.code ?? '')) failure = error;
    });
    socket.on('close', () => {
      if (failure === undefined && isAnswered) resolve();
      else
        reject(failure ?? new Error(`the server closed the connection before it sent "${answer}"`));
    });
    socket.write(bytes);
  });
}

/** Repeats the bytes, one at a time, on one connection after the other. Returns what stops it. */
function sendSlowly(port: number, bytes: Uint8Array): () => void {
  let socket = connect({ host: '127.0.0.1', port });
  let sent = 0;
  const timer = setInterval(() => {
    if (socket.destroyed) {
      sent = 0;
      socket = connect({ host: '127.0.0.1', port });
      socket.on('error', () => undefined);
    }
    socket.write(bytes.subarray(sent, sent + 1));
    sent = (sent + 1) % bytes.length;
  }, SLOW_BYTE_MS);
  socket.on('error', () => undefined);
  return () => {
    clearInterval(timer);
    socket.destroy();
  };
}

/** Writes and reads back, one request after the other. */
class GoodClient {
  readonly #client: ZooKeeper;
  readonly #path: string;
  readonly #work: Promise<void>;
  #isStopping = false;
  #served = 0;
  #slowestMs = 0;

  private constructor(client: ZooKeeper, path: string) {
    this.#client = client;
    this.#path = path;
    this.#work = this.#run();
  }

  static async start(port: number): Promise<GoodClient> {
    const client = await ZooKeeper.connect(`127.0.0.1:${port}`, {
      sessionTimeoutMs: 60_000,
    });
    const { path } = await client.create('/good-', null, { mode: 'persistentSequential' });
    return new GoodClient(client, path);
  }

  /** Rejects when a request fails. */
  get failed(): Promise<void> {
    return this.#work;
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      const startedMs = performance.now();
      const text = `${this.#served}`;
      await this.#client.setData(this.#path, text);
      const { data } = await this.#client.getData(this.#path);
      if (new TextDecoder().decode(data ?? undefined) !== text) {
        throw new Error('a good client did not read what it had written');
      }
      this.#slowestMs = Math.max(this.#slowestMs, performance.now() - startedMs);
      this.#served += 2;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async stop(): Promise<{ readonly served: number; readonly slowestMs: number }> {
    this.#isStopping = true;
    await this.#work;
    await this.#client.close();
    return { served: this.#served, slowestMs: this.#slowestMs };
  }
}

function residentBytes(pid: number): number {
  try {
    const pages = readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1];
    return Number(pages) * 4096;
  } catch {
    return 0;
  }
}

function median(values: readonly number[]): number | undefined {
  return [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)];
}
