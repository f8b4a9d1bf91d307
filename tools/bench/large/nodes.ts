/**
 * Very many nodes are written to one server, which saves snapshots meanwhile. It is killed and starts again, and then an observer
 * with an empty disk gets everything from it. Both must have every node with its data.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  CreateMode,
  CreateRequest,
  encodeRequest,
  GetAllChildrenNumberResponse,
  GetDataResponse,
  OPEN_ACL,
  OpCode,
  PathRequest,
  PathWatchRequest,
  readReply,
} from '../../../src/wire/client.ts';
import { Connection } from '../../../test/support/twins/connection.ts';
import { Ensemble, type Kind } from './servers.ts';

export interface NodeFigures {
  readonly writeMs: number;
  readonly snapshotBytes: number;
  readonly restartMs: number;
  readonly readMs: number;
  readonly syncMs: number;
  /** Of the server that was written to, of the same server after its second start, and of the observer. */
  readonly peakBytes: {
    readonly written: number;
    readonly restarted: number;
    readonly observer: number;
  };
  readonly lost: Readonly<Record<string, number>>;
}

const CONNECTIONS = 4;
/** Requests that a connection sends at once. */
const BATCH = 500;
/** A fifth of all nodes is in one directory. The others are in directories at the third level. */
const WIDE = '/wide';
const DEEP = '/deep';
const FIRST_LEVEL = 20;
const SECOND_LEVEL = 200;

export async function measureNodes(
  kind: Kind,
  program: string,
  count: number,
  report: (step: string) => void,
): Promise<NodeFigures> {
  const ensemble = await Ensemble.make(kind, program, ['participant', 'observer']);
  const [port, observerPort] = ensemble.ports as [number, number];
  try {
    await ensemble.start(1);
    report(`writes ${count} nodes`);
    let startMs = performance.now();
    const directories = [...directoriesOf()];
    // One connection, because the parents have to be first.
    await request(port, directories.length, (index) => create(directories[index] as string, ''), 1);
    const refused = await request(port, count, (index) => create(pathOf(index), dataOf(index)));
    const writeMs = performance.now() - startMs;
    const written = ensemble.peakBytes();
    if (refused > 0) throw new Error(`${refused} nodes were not written`);

    report('kills the server and starts it again');
    await ensemble.kill(1);
    startMs = performance.now();
    await ensemble.start(1);
    const restartMs = performance.now() - startMs;
    startMs = performance.now();
    const afterRestart = await missingNodes(port, count);
    const readMs = performance.now() - startMs;
    const restarted = ensemble.peakBytes();

    report('starts an observer with an empty disk');
    startMs = performance.now();
    const observer = await ensemble.start(2);
    const syncMs = performance.now() - startMs;
    const snapshotBytes = snapshotSizeBytes(observer.dataDir);
    const atObserver = await missingNodes(observerPort, count);
    return {
      ...{ writeMs, snapshotBytes, restartMs, readMs, syncMs },
      peakBytes: { written, restarted, observer: ensemble.peakBytes([2]) },
      lost: { 'nodes after the restart': afterRestart, 'nodes at the observer': atObserver },
    };
  } finally {
    await ensemble.remove();
  }
}

function* directoriesOf(): Generator<string> {
  yield WIDE;
  yield DEEP;
  for (let first = 0; first < FIRST_LEVEL; first++) {
    yield `${DEEP}/${first}`;
    for (let second = 0; second < SECOND_LEVEL; second++) yield `${DEEP}/${first}/${second}`;
  }
}

function pathOf(index: number): string {
  if (index % 5 === 0) return `${WIDE}/node-${index}`;
  const second = Math.floor(index / FIRST_LEVEL) % SECOND_LEVEL;
  return `${DEEP}/${index % FIRST_LEVEL}/${second}/node-${index}`;
}

/** A hundred bytes that no other node has. */
function dataOf(index: number): string {
  return `${index}`.padStart(10, '0').repeat(10);
}

function create(path: string, data: string): (xid: number) => Uint8Array {
  const body = { path, data: Buffer.from(data), acl: OPEN_ACL, flags: CreateMode.persistent };
  return (xid) => encodeRequest({ xid, type: OpCode.create }, CreateRequest, body);
}

/** Sends many requests on several connections, and returns how many answers are not correct. */
async function request(
  port: number,
  count: number,
  requestOf: (index: number) => (xid: number) => Uint8Array,
  connections = CONNECTIONS,
  isCorrect: (frame: Uint8Array, index: number) => boolean = () => true,
): Promise<number> {
  let [next, wrong] = [0, 0];
  const work = async (): Promise<void> => {
    const connection = await Connection.open(port);
    let xid = 1;
    while (next < count) {
      const start = next;
      next = Math.min(count, start + BATCH);
      const requests = Array.from({ length: next - start }, (_, at) =>
        requestOf(start + at)(xid++),
      );
      const replies = await connection.ask(requests);
      if (replies.length < requests.length) throw new Error(`port ${port} closed a connection`);
      replies.forEach(({ header, frame }, at) => {
        if (header.err !== 0 || !isCorrect(frame, start + at)) wrong++;
      });
    }
    connection.destroy();
  };
  await Promise.all(Array.from({ length: connections }, work));
  return wrong;
}

/** Reads all nodes, and returns how many are missing, have other data, or should not be there. */
async function missingNodes(port: number, count: number): Promise<number> {
  const read = (index: number) => (xid: number) =>
    encodeRequest({ xid, type: OpCode.getData }, PathWatchRequest, {
      path: pathOf(index),
      watch: false,
    });
  const isCorrect = (frame: Uint8Array, index: number): boolean => {
    const { data } = GetDataResponse.read(readReply(frame).body);
    return data !== null && Buffer.from(data).equals(Buffer.from(dataOf(index)));
  };
  const wrong = await request(port, count, read, CONNECTIONS, isCorrect);
  const connection = await Connection.open(port);
  const numberBelow = async (path: string): Promise<number> => {
    const header = { xid: 1, type: OpCode.getAllChildrenNumber };
    const [reply] = await connection.ask([encodeRequest(header, PathRequest, { path })]);
    if (reply === undefined) throw new Error(`port ${port} closed a connection`);
    return GetAllChildrenNumberResponse.read(readReply(reply.frame).body).totalNumber;
  };
  const total = (await numberBelow(WIDE)) + (await numberBelow(DEEP)) + 2;
  connection.destroy();
  const surplus = total - count - [...directoriesOf()].length;
  return Math.max(wrong, Math.abs(surplus));
}

function snapshotSizeBytes(dataDir: string): number {
  const folder = join(dataDir, 'version-2');
  const names = readdirSync(folder).filter((name) => name.startsWith('snapshot.'));
  return Math.max(...names.map((name) => statSync(join(folder, name)).size));
}
