// A file of records that survive a power loss.
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';

const FILE = 'data/journal';

function flush(path) {
  const file = openSync(path, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Skips a torn record. A record that was found is flushed, because it will be served. */
export function recover() {
  if (!existsSync(FILE)) appendFileSync(FILE, '');
  for (const path of [FILE, 'data']) flush(path);
  const lines = readFileSync(FILE, 'latin1').split('\n');
  return lines.filter((line) => /^\[[\w",]+\]$/.test(line)).map((line) => JSON.parse(line));
}

export function append(record) {
  appendFileSync(FILE, `\n${JSON.stringify(record)}\n`);
  flush(FILE);
}
