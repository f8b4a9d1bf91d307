/**
 * Kills the leader and writes until a write succeeds. Runs in a thread of its own, because the thread of the sessions is busy then.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { ZkError, ZooKeeper } from '../../../src/api/client.ts';

export interface OutageTask {
  readonly hosts: readonly string[];
  /** A node to write to. */
  readonly path: string;
  /** Process of the leader. */
  readonly pid: number;
}

const { hosts, path, pid } = workerData as OutageTask;
const client = await ZooKeeper.connect(hosts, { connectTimeoutMs: 60_000 });
await client.setData(path, 'before');
process.kill(pid, 'SIGKILL');
const startMs = performance.now();
for (;;) {
  try {
    await client.setData(path, 'after');
    break;
  } catch (error) {
    if (!(error instanceof ZkError && error.code === 'ConnectionLoss')) throw error;
  }
}
parentPort?.postMessage(performance.now() - startMs);
await client.close();
