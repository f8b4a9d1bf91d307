// A module that keeps a set in a flushed file, and crashes as its settings say. By default only its first life ends, at the tenth write.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';

const { lives = 1, lastCall = 10, isLossy, failedStarts = 0, crashesInRead } = JSON.parse(process.env.CONTROL);
appendFileSync('data/starts', '.');
const life = readFileSync('data/starts').length;
if (life > 1 && life <= 1 + failedStarts) throw new Error('the lock is held');
const file = openSync('data/rows', 'a');
fsyncSync(openSync('data', 'r'));
let calls = 0;

function crash() {
  setImmediate(() => {
    throw new Error('out of luck');
  });
  return new Promise(() => {});
}

export function add(row) {
  if (++calls === lastCall && life <= lives) return crash();
  if (calls === 9 && life === 1 && isLossy) return;
  appendFileSync(file, `<${row}>`);
  fsyncSync(file);
}

export function read() {
  if (crashesInRead && calls > 0 && !existsSync('data/read')) {
    appendFileSync('data/read', '.');
    return crash();
  }
  return [...readFileSync('data/rows', 'utf8').matchAll(/<(\d+)>/g)].map(([, row]) => Number(row));
}
