/** Prints a number that differs in each run. `MODE` chooses a mistake. */
import { AsyncResource } from 'node:async_hooks';

export function start() {
  console.log(new AsyncResource('start').asyncId());
}

export const generate = (value) => (process.env.MODE === 'wrong' ? 1 : value);
