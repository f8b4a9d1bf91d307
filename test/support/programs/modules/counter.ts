// A node that is a module. MODE chooses its bug.
import { always, reachable, sometimes, unreachable } from 'umpire/assert';

type Start = { id: number; nodes: unknown[] };
class Overdrawn extends RangeError {
  code = 'E_OVERDRAWN';
}
class Refused extends Error {}

const { MODE } = process.env;
const done: number[] = [];
let own: Start;

export function start(given: Start): void {
  own = given;
}

export function add(value: number): void {
  const count: number = done.length;
  always(MODE !== 'assert' || count < 5, 'the list is short', { count });
  sometimes(count > 1e6, 'the list is huge');
  sometimes(count > 2, 'the list has grown');
  reachable('a value is added');
  if (value < 0) unreachable('a negative value');
  if (count === 3) console.log(`node ${own.id} has three`);
  if (MODE === 'crash' && count === 5) setImmediate(() => JSON.parse('{'));
  if (MODE === 'lag') setTimeout(() => done.push(value), 40_000);
  else if (MODE !== 'lose' || value !== 1) done.push(value);
}

export const read = (): number[] => done;
export const hang = async (value: number) => (value === 1 ? new Promise(() => {}) : value);
export const who = (_: unknown, key: string) =>
  new Map([[key, [own.id, own.nodes.length, 2n ** 70n]]]);
export const nan = () => Number.NaN;
export function refuse(): never {
  throw new Refused('not now');
}
export function overdraw(): never {
  throw new Overdrawn('too much', { cause: new TypeError('inner') });
}
