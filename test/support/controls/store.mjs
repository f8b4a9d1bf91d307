// A service with a queue of jobs, a set of finished jobs, and a lock. `startMs` delays each start after the first.
// With a fourth argument, it keeps its state only in memory.
import { existsSync } from 'node:fs';
import { append, recover } from './journal.mjs';
import { serve } from './link.mjs';

const [host, port, startMs, isInMemory] = process.argv.slice(2);
const delayMs = existsSync('data/journal') ? Number(startMs) : 0;
const [queue, done] = [[], []];
let holder;

const changes = {
  push: (job) => void queue.push(job),
  finish: () => void done.push(queue.shift()),
  acquire: (owner) => void (holder = owner),
  release: () => void (holder = undefined),
};
for (const [f, value] of isInMemory ? [] : recover()) changes[f](value);

function changeIf(isAllowed, f, value) {
  if (!isAllowed) return false;
  if (!isInMemory) append([f, value]);
  changes[f](value);
  return true;
}

setTimeout(serve, delayMs, host, port, {
  push: (job) => changeIf(true, 'push', job),
  peek: () => queue[0],
  finish: (job) => changeIf(queue[0] === job, 'finish', job),
  done: () => done,
  acquire: (owner) => changeIf(holder === undefined, 'acquire', owner),
  release: (owner) => changeIf(holder === owner, 'release', owner),
});
