/** Sends requests one behind the other over a connection of its own, and returns what can be compared between servers. */
import { connect } from 'node:net';
import { ZkError, type ZkRequest } from '../../../src/client/core/program.ts';
import { decodeZkReply, encodeZkRequest } from '../../../src/client/core/request-codec.ts';
import { ConnectRequest, encodeFrame, readReply } from '../../../src/wire/client.ts';
import { FrameReader } from '../../../src/wire/frame-reader.ts';

/** Without the times of its stat, and with data as text. An error is its name. */
export type Answer = string | Readonly<Record<string, unknown>>;

export function askInOrder(port: number, requests: readonly ZkRequest[]): Promise<Answer[]> {
  return new Promise((resolve, reject) => {
    const frames = new FrameReader(1 << 24);
    const answers: Answer[] = [];
    const socket = connect({ host: '127.0.0.1', port, timeout: 30_000 });
    const handshake = encodeFrame((writer) =>
      ConnectRequest.write(writer, {
        protocolVersion: 0,
        lastZxidSeen: 0n,
        timeoutMs: 10_000,
        sessionId: 0n,
        password: new Uint8Array(16),
        readOnly: false,
      }),
    );
    const all = [...requests, { op: 'close' } as const];
    socket.write(Buffer.concat([handshake, ...all.map((one, at) => encodeZkRequest(at + 1, one))]));
    let isConnected = false;
    socket.on('data', (chunk) => {
      frames.push(chunk);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        if (isConnected) answers.push(answerOf(all[answers.length] as ZkRequest, frame));
        isConnected = true;
      }
    });
    socket.on('timeout', () => socket.destroy(new Error(`port ${port} does not answer`)));
    socket.on('error', reject);
    socket.on('close', () => resolve(answers.slice(0, requests.length)));
  });
}

function answerOf(request: ZkRequest, frame: Uint8Array): Answer {
  const { header, body } = readReply(frame);
  const answer = decodeZkReply(request, header, body);
  return answer instanceof ZkError ? answer.code : (comparable(answer) as Answer);
}

function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([name]) => name !== 'ctime' && name !== 'mtime');
  return Object.fromEntries(
    entries.map(([name, one]) => {
      // Each server has its own session ids. Upstream's children have no order.
      if (name === 'ephemeralOwner') return [name, one === 0n ? 'none' : 'session'];
      if (name === 'children') return [name, [...(one as string[])].sort()];
      return [name, comparable(one)];
    }),
  );
}

/** Every node with its data and stat, by path. */
export async function treeOf(port: number): Promise<Map<string, Answer>> {
  const tree = new Map<string, Answer>();
  for (let paths = ['/']; paths.length > 0;) {
    const requests = paths.flatMap((path): ZkRequest[] => [
      { op: 'getData', path },
      { op: 'getChildren', path },
    ]);
    const answers = await askInOrder(port, requests);
    const next: string[] = [];
    for (const [index, path] of paths.entries()) {
      const node = answers[2 * index] as Answer;
      const below = answers[2 * index + 1] as Answer;
      // A node may be deleted meanwhile.
      if (typeof node === 'string' || typeof below === 'string') continue;
      const { zxid: _, ...rest } = node;
      tree.set(path, rest);
      const prefix = path === '/' ? '' : path;
      for (const name of below.children as string[]) next.push(`${prefix}/${name}`);
    }
    paths = next;
  }
  return tree;
}
