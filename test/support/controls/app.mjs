// A module on one node, whose functions the cases of cases.mjs combine. It keeps its data in a flushed file.
import assert from 'node:assert';
import { randomUUID } from 'node:crypto';
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Refused } from 'umpire/harness';

const { seeded = [], lateMs = 0, warmUpMs = 0, isLossy, hasPhantom, losesSeeded, skipsFsync } = JSON.parse(process.env.CONTROL);
const file = openSync('data/rows', 'a');
fsyncSync(openSync('data', 'r'));
const stored = [...readFileSync('data/rows', 'utf8').matchAll(/<(\d+)>/g)].map(([, row]) => Number(row));
const rows = [...seeded, ...stored];
const loadedMs = Date.now();
let [calls, drained, value] = [0, 0, seeded[0] ?? null];

/** The tenth call is late or wrong. */
export function add(row) {
  const isTenth = ++calls === 10;
  if (isTenth && isLossy) return;
  if (isTenth && hasPhantom) rows.push(-99);
  if (isTenth && losesSeeded) rows.shift();
  appendFileSync(file, `<${row}>`);
  if (!skipsFsync) fsyncSync(file);
  if (isTenth && lateMs > 0) setTimeout(() => rows.push(row), lateMs);
  else rows.push(row);
}
export const enqueue = (value) => add(value);
export const read = () => rows;
export const drain = () => rows.slice(drained, (drained = rows.length));
export function get(_, key = 'last') {
  if (Date.now() < loadedMs + warmUpMs) throw new Error('it is warming up');
  return key === 'last' ? value : null;
}
export const write = (next) => void (value = isLossy ? value : next);

export const generate = () => randomUUID();
export const balance = () => (++calls % 3 === 0 ? -5 : 10);
export const checked = () => assert(balance() >= 0, 'the balance is negative');
export const slowBalance = () => sleep(++calls === 10 ? 7000 : 0, calls === 10 ? -5 : 10);
export const hangOnce = () => (++calls === 10 ? new Promise(() => {}) : randomUUID());
export function misspelt() {
  throw new Error('there is no column rowz');
}
export function rarely() {
  if (++calls % 100 !== 1) throw new Refused('HTTP 503');
  return randomUUID();
}
export function confirm() {
  if (calls % 4 === 0) throw new Refused('busy');
}

let [id, queue] = [0, Promise.resolve()];
const print = (event) => console.log(JSON.stringify({ event }));
export function start(node) {
  id = node.id;
  print('started');
}
/** Each node holds the lock whenever it likes. */
export const hold = () => (queue = queue.then(() => print('acquire')).then(() => sleep(200)).then(() => print('release')));
/** Each node has a lease of its own second out of three. */
export async function holdInTurn() {
  const isOwn = () => Math.floor(Date.now() / 1000) % 3 === id - 1 && Date.now() % 1000 < 700;
  if (isOwn()) await (queue = queue.then(() => isOwn() && (print('acquire'), sleep(200).then(() => print('release')))));
  return true;
}
