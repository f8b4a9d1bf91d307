/** The files of test/regressions: bugs that were found, each with a shrunk plan that shows it. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { messageOf } from '../../../src/base/thrown.ts';
import { projectRoot } from '../../../src/build/installation.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { parsePlan } from '../../../src/harness/store/plan-file.ts';
import { formatRegression } from '../../../src/main-job/testbeds/regression.ts';

const folder = join(projectRoot, 'test/regressions');
export const regressionFiles = readdirSync(folder).filter((name) => name.endsWith('.json'));
const place = z.strictObject({ file: z.string(), find: z.string(), replace: z.string() });
const schema = z.strictObject({
  why: z.string().min(1),
  /** Puts the bug back. It is missing until the bug is fixed. `also` takes out other code that hides the bug. */
  bug: place.extend({ also: z.array(place).optional() }).optional(),
  plan: z.looseObject({}),
});

export type Regression = Omit<z.infer<typeof schema>, 'plan'> & { readonly plan: Plan };

/** `name` is that of a file in test/regressions, or an absolute path. */
export function readRegression(name: string): Regression {
  try {
    const { plan, ...rest } = schema.parse(JSON.parse(readFileSync(resolve(folder, name), 'utf8')));
    return { ...rest, plan: parsePlan(JSON.stringify(plan), 'its plan') };
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause) : messageOf(cause);
    throw new Error(
      `${name} is not a regression: ${why}\nCompare it with the other files of test/regressions.`,
      { cause },
    );
  }
}

export function writeRegression(name: string, { plan, ...description }: Regression): void {
  writeFileSync(resolve(folder, name), formatRegression(description, plan));
}
