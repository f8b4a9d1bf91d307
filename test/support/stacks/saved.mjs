// A register in one file. It saves by a rename, unless IN_PLACE is set.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { always } from 'umpire/assert';

const text = existsSync('data/value') ? readFileSync('data/value', 'utf8') : 'null';
always(text !== '', 'the file is not empty');
let value = JSON.parse(text || 'null');

export const read = () => value;
export function write(next) {
  value = next;
  writeFileSync(process.env.IN_PLACE ? 'data/value' : 'data/new', JSON.stringify(next));
  if (!process.env.IN_PLACE) renameSync('data/new', 'data/value');
}
