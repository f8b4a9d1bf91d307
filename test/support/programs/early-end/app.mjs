/** One node with a list on its disk. `MODE` chooses a mistake, which is made at the fifth call. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { always } from 'umpire/assert';

const { MODE } = process.env;
const WRONG = 5;

export const read = () =>
  existsSync('data/log') ? readFileSync('data/log', 'utf8').trim().split(' ').map(Number) : [];
const append = (value) => appendFileSync('data/log', `${value} `);

export function start() {
  if (MODE === 'repeats-at-start') read().forEach(append);
}

export function add(value) {
  always(MODE !== 'asserts' || value !== WRONG, 'it holds');
  if (MODE === 'lags') setTimeout(append, 3000, value);
  else if (!MODE.startsWith('loses') || value !== WRONG) append(value);
  if (MODE === 'repeats' && value === WRONG) append(value);
  if (MODE === 'loses-and-repeats' && value > WRONG) append(value);
}

/** Other writes are acknowledged while this read is under way. */
export async function slowRead() {
  const values = read();
  await new Promise((resolve) => setTimeout(resolve, 1000));
  return values;
}

export const generate = (value) => (value === WRONG ? 1 : value);
