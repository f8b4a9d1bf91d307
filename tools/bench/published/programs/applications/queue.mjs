/** A job queue in Redis that runs each job at least once. */
import { nodeId } from '../serve.mjs';
import { connectRedis, repeat } from './stores.mjs';

/** Starts this node's worker, and returns the function that queues a job. */
export function startQueue(perform) {
  const producer = connectRedis();
  const consumer = connectRedis();
  // A job stays in this list until it is done, so the worker finds it again after an error or a restart.
  const working = `working:${nodeId}`;
  void repeat(async () => {
    const unfinished = await consumer.lindex(working, 0);
    const job = unfinished ?? (await consumer.blmove('jobs', working, 'LEFT', 'RIGHT', 1));
    if (job === null) return;
    await perform(Number(job));
    await consumer.lrem(working, 1, job);
  });
  return (job) => producer.rpush('jobs', job);
}
