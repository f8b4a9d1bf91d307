// Wraps the operations of a node as the row in the variable CONTROL says. rows.ts describes its members.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const { sabotage, startMs = 0 } = JSON.parse(process.env.CONTROL);
const GOOD_CALLS = 5;
export const isRestarted = existsSync('data/started');

/** A slow start comes after each kill. */
export async function untilStarted() {
  await mkdir('data/started', { recursive: true });
  if (isRestarted) await sleep(startMs);
}

const ways = {
  throws: () => () => Promise.reject(new Error('sabotage')),
  hangs: () => () => new Promise(() => {}),
  'returns nothing': (operation) => async (value) => void (await operation(value)),
  'returns an old value': (operation) => {
    let first;
    return async (value) => (first ??= [await operation(value)])[0];
  },
  'drops its effect': () => async () => {},
  'repeats its effect': (operation) => async (value) => {
    await operation(value);
    sleep(300).then(() => operation(value)).catch(() => {});
  },
};

export function sabotaged(id, operations) {
  if (sabotage === undefined || (sabotage.node ?? id) !== id) return operations;
  const { how, when } = sabotage;
  let calls = existsSync('data/sabotaged') ? GOOD_CALLS : 0;
  const wrapped = Object.entries(operations).map(([f, operation]) => {
    if ((sabotage.f ?? f) !== f) return [f, operation];
    const broken = ways[how](operation);
    return [
      f,
      (value) => {
        if (++calls === GOOD_CALLS) void mkdir('data/sabotaged', { recursive: true });
        const isDue = { 'from the start': true, 'from some call on': calls > GOOD_CALLS, 'after a restart': isRestarted };
        return (isDue[when] ? broken : operation)(value);
      },
    ];
  });
  return Object.fromEntries(wrapped);
}
