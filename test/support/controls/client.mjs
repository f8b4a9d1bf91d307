// A module on store.mjs: a set behind a queue, and a lock. Node 1 has the worker.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Refused } from 'umpire/harness';
import { link } from './link.mjs';
import { sabotaged, untilStarted } from './sabotage.mjs';

const { workMs = 0 } = JSON.parse(process.env.CONTROL);
let operations;

async function work(db) {
  for (;;) {
    const job = await db.call('peek').catch(() => undefined);
    await sleep(job === undefined ? 200 : workMs);
    if (job !== undefined) await db.call('finish', job).catch(() => {});
  }
}

export async function start({ id, db: { host, port } }) {
  await untilStarted();
  const db = link(host, port);
  const orRefused = (f) => async (value) => {
    // Damage needs a file that the workload has written. Nothing reads this one.
    appendFileSync('data/calls', `${f}\n`);
    if (!(await db.call(f, value))) throw new Refused('no');
  };
  operations = sabotaged(id, {
    add: orRefused('push'),
    read: () => db.call('done'),
    acquire: orRefused('acquire'),
    release: orRefused('release'),
  });
  if (id === 1) void work(db);
}

export const add = (value) => operations.add(value);
export const read = () => operations.read();
export const acquire = (owner) => operations.acquire(owner);
export const release = (owner) => operations.release(owner);
