/** Marks the directory of a run while its process lives, so that `clean` leaves it alone. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownerOf, ownerState } from '../support/process-owner.ts';

const MARK = '.in-use';
const marks: string[] = [];

function removeMarks(): void {
  for (const mark of marks) rmSync(mark, { force: true });
}

export function markInUse(directory: string): void {
  const mark = join(directory, MARK);
  writeFileSync(mark, ownerOf(process.pid));
  if (marks.push(mark) === 1) process.on('exit', removeMarks);
}

/** A process that was killed leaves its mark. If that process cannot be seen from here, its run is over once it has a result. */
export function isInUse(directory: string): boolean {
  const mark = join(directory, MARK);
  if (marks.includes(mark) || !existsSync(mark)) return false;
  const state = ownerState(readFileSync(mark, 'utf8'));
  return state === 'unknown' ? !existsSync(join(directory, 'result.json')) : state === 'alive';
}
