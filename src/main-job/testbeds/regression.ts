/** Writes a shrunk plan as a regression test. */

import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { zooEntries } from '../../systems/zookeeper/zoo.ts';

/**
 * A file for `test/regressions`. Its test fails until the bug is fixed. A bug of the zoo is put into the file, because its text
 * is known.
 */
export function regressionOf({ zoo = [], ...plan }: Plan, { sentence }: RunResult): string {
  const [first, ...also] = zooEntries(zoo)
    .flatMap((entry) => [entry, ...(entry.also ?? [])])
    .map(({ file, find, replace }) => ({ file, find, replace }));
  const bug = also.length === 0 ? first : { ...first, also };
  return formatRegression({ why: sentence, bug }, plan);
}

/** The plan takes one line, because only programs read it. */
export function formatRegression(description: object, plan: Plan): string {
  return `${toJson(description, 2).slice(0, -2)},\n  "plan": ${toJson(plan)}\n}\n`;
}
