// A module whose ids begin again after a restart. With FIXED=1 they have the number of the start.
import { appendFileSync, statSync } from 'node:fs';

let last = 0;

export function start() {
  appendFileSync('data/starts', '.');
  if (process.env.FIXED) last = statSync('data/starts').size * 1e6;
}

export const generate = () => ++last;
