/** The real systems of examples/systems get the verdicts that their first lines promise. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { exampleSystems, nameOf, runExample, whyNot } from '../support/harness/example-systems.ts';
import { sized } from '../support/setup/size.ts';

/** These take the most processor time. Each of their faults and checkers is also used by another example. */
const ONLY_AT_LARGE_SIZE = [
  'patroni',
  'galera',
  'galera-isolation',
  'mariadb-read-skew',
  'redis-ids',
  'postgresql-ids',
];
const chosen = sized(
  exampleSystems.filter(({ file }) => !ONLY_AT_LARGE_SIZE.includes(file)),
  exampleSystems,
);

// They mostly wait, so that all can run at once.
describe.concurrent('examples/systems', () => {
  for (const example of chosen) {
    const obstacle = whyNot(example);
    if (obstacle !== undefined) console.warn(`${nameOf(example)} is not tested: ${obstacle}`);
    test.skipIf(obstacle !== undefined)(nameOf(example), async ({ expect }) => {
      const { verdict, says } = example;
      for (let turn = 0; turn < sized(1, 10); turn++) {
        const store = mkdtempSync(join(tmpdir(), 'umpire-systems-'));
        const run = await runExample(example, store);
        expect(run, `${run.sentence} (the run stays in ${store})`).toMatchObject({
          verdict,
          sentence: expect.stringMatching(says),
        });
        rmSync(store, { recursive: true, force: true });
      }
    });
  }
});
