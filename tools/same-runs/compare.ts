/** Lists the differences between the simulated runs of two commits. */
import { isDeepStrictEqual } from 'node:util';
import type { Records, RunRecord } from './record.ts';

/** One line for each run that only one side has, and for each field that differs. */
export function differences(before: Records, after: Records): string[] {
  const lines: string[] = [];
  for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const earlier = before[name];
    const later = after[name];
    if (earlier === undefined || later === undefined) {
      lines.push(`${name}: this run is ${earlier === undefined ? 'new' : 'gone'}`);
      continue;
    }
    for (const field of Object.keys(earlier) as (keyof RunRecord)[]) {
      if (isDeepStrictEqual(earlier[field], later[field])) continue;
      const change = `${JSON.stringify(earlier[field])} → ${JSON.stringify(later[field])}`;
      lines.push(`${name}: ${field} ${change}`);
    }
  }
  return lines;
}
