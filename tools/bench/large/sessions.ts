/**
 * Very many clients lose the leader of three servers at the same moment. Each has a session with an ephemeral node, and every
 * tenth watches a node. They have to go on with the same sessions, and nothing may be missing.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { ZkError, ZooKeeper } from '../../../src/api/client.ts';
import { bundleOnce } from '../../../src/harness/support/bundles.ts';
import type { OutageTask } from './outage.ts';
import { Ensemble, type Kind } from './servers.ts';

export interface SessionFigures {
  readonly openMs: number;
  readonly firstWriteMs: number;
  readonly allWrittenMs: number;
  readonly closeMs: number;
  /** Of all servers together, before the leader is killed. */
  readonly peakBytes: number;
  readonly lost: Readonly<Record<string, number>>;
}

interface OpenSession {
  readonly client: ZooKeeper;
  readonly path: string;
  readonly id: bigint;
}

/** What Apache's client asks for by default. */
const SESSION_TIMEOUT_MS = 30_000;
/** Sessions that are opened at the same time. */
const OPENING = 200;
const WATCHED = '/watched';
const PARENT = '/sessions';
const LIMIT_MS = 60_000;
const PAUSE_MS = 20;

/** `watchLimitMs`: a watch that has not fired after so long counts as lost. */
export async function measureSessions(
  kind: Kind,
  program: string,
  count: number,
  report: (step: string) => void,
  watchLimitMs = LIMIT_MS,
): Promise<SessionFigures> {
  const ensemble = await Ensemble.make(kind, program, Array<string>(3).fill('participant'));
  const clients: ZooKeeper[] = [];
  const hosts = ensemble.ports.map((port) => `127.0.0.1:${port}`);
  const connect = async (seed: string): Promise<ZooKeeper> => {
    const options = { sessionTimeoutMs: SESSION_TIMEOUT_MS, connectTimeoutMs: LIMIT_MS, seed };
    const client = await ZooKeeper.connect(hosts, options);
    clients.push(client);
    return client;
  };
  try {
    await Promise.all([1, 2, 3].map((number) => ensemble.start(number)));
    const first = await connect('first');
    await first.create(WATCHED);
    await first.create(PARENT);

    report(`opens ${count} sessions`);
    let startMs = performance.now();
    const sessions: OpenSession[] = [];
    /** Paths of the sessions whose watch has not fired. */
    const watching = new Set<string>();
    let begun = 0;
    const open = async (): Promise<void> => {
      while (begun < count) {
        const path = `${PARENT}/${begun}`;
        const isWatching = begun++ % 10 === 0;
        const client = await connect(path);
        await client.create(path, 'first', { mode: 'ephemeral' });
        if (isWatching) {
          watching.add(path);
          await client.getData(WATCHED, { watch: () => watching.delete(path) });
        }
        sessions.push({ client, path, id: client.session.sessionId });
      }
    };
    await Promise.all(Array.from({ length: OPENING }, open));
    const openMs = performance.now() - startMs;
    const watchCount = watching.size;
    const peakBytes = ensemble.peakBytes();

    report('kills the leader');
    const leader = await ensemble.leader();
    startMs = performance.now();
    const firstWriteMs = await killAndWrite({ hosts, path: PARENT, pid: leader.pid });
    const outcomes = await Promise.all(sessions.map(writeAgain));
    const allWrittenMs = performance.now() - startMs;
    const judge = await connect('judge');
    const { children } = await judge.getChildren(PARENT);

    report('changes the node that is watched');
    const early = watchCount - watching.size;
    await judge.setData(WATCHED, 'changed');
    for (let waited = 0; watching.size > 0 && waited < watchLimitMs; waited += PAUSE_MS) {
      await sleep(PAUSE_MS);
    }
    const missedCount = early + watching.size;

    report('closes all sessions');
    startMs = performance.now();
    await Promise.all(sessions.map(({ client }) => client.close()));
    const closeMs = performance.now() - startMs;
    const left = await judge.getChildren(PARENT);
    return {
      ...{ openMs, firstWriteMs, allWrittenMs, closeMs },
      peakBytes,
      lost: {
        sessions: outcomes.filter((outcome) => outcome !== 'same').length,
        'ephemeral nodes': count - children.length,
        watches: missedCount,
        'ephemeral nodes that stayed after their sessions': left.children.length,
      },
    };
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    await ensemble.remove();
  }
}

/** Returns the milliseconds between the two. */
async function killAndWrite(task: OutageTask): Promise<number> {
  const file = await bundleOnce({ name: 'outage', entryPoint: 'tools/bench/large/outage.ts' });
  const worker = new Worker(file, { workerData: task });
  const [firstWriteMs] = (await once(worker, 'message')) as [number];
  return firstWriteMs;
}

/** Writes to the session's own node until the write succeeds. */
async function writeAgain({ client, path, id }: OpenSession): Promise<'same' | 'lost'> {
  for (;;) {
    try {
      const { stat } = await client.setData(path, 'again');
      return stat.ephemeralOwner === id && client.session.sessionId === id ? 'same' : 'lost';
    } catch (error) {
      if (!(error instanceof ZkError)) throw error;
      if (error.code !== 'ConnectionLoss') return 'lost';
    }
  }
}
