/** Adds a job for the node's own runner of Graphile Worker, and answers when that has done it. */
import { EventEmitter, once } from 'node:events';
import { alias, load, log, sleep } from './library.mjs';

let runner;
let task;
const done = new EventEmitter();
// Without batches, version 0.17 leaves the error of a release unhandled. Earlier versions ignore these settings.
const preset = { worker: { completeJobBatchDelay: 0, failJobBatchDelay: 0 } };

export async function start({ id, db: { url: connectionString } }) {
  task = `node${id}`;
  const taskList = { [task]: (payload) => void done.emit(`${payload.id}`) };
  async function open() {
    runner = await load(alias).run({ connectionString, taskList, preset });
  }
  // The README awaits the runner's promise and then exits. A new runner stands for the restart.
  async function supervise() {
    for (;;) {
      await runner.promise.catch(log);
      await sleep(1000);
      await open().catch(log);
    }
  }
  await open();
  void supervise();
}

export async function work(id) {
  // The job of a dead worker stays locked for four hours, so the wait for it has an end.
  const end = once(done, `${id}`, { signal: AbortSignal.timeout(3000) });
  await Promise.all([end, runner.addJob(task, { id })]);
}
