/** Python's frameworks in the simulation, on Debian's Python. docs/guides/python.md runs the Django example. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { RACES } from '../support/python/race-names.ts';
import { sized } from '../support/setup/size.ts';
import { runStack } from '../support/stacks/run.ts';

const subject = (name: string): string => join(import.meta.dirname, '../support/python', name);
const PYTHON = '/usr/bin/python3';
const SIMULATED = '--world simulation --shrink-budget 0';

test.each(['asyncpg', 'sqlalchemy', 'celery', 'rq'])(
  'the service with %s passes under faults, and repeats exactly',
  async (SERVICE) => {
    const faults = sized(
      '--nodes 1 --nemesis kill,db-lose-reply --time-limit 5s',
      '--time-limit 90s',
    );
    // A service enqueues a lost job again within 12 s.
    const environment = { PYTHON, SERVICE, CATCH_UP_MS: sized('15000', '') };
    const options = `${SIMULATED} ${faults}`;
    const { output, folder } = await runStack(subject('services.ts'), options, environment);
    expect(output).toContain('✓ PASS');
    const replayed = await runUmpire(folder, ['replay', 'store/latest'], environment);
    expect(replayed.output).toContain('REPLAYED bit by bit');
  },
);

// The first race shows only if a thread is preempted while it computes. Neither world finds update-around-call in so short a run.
const FOUND = sized(
  ['update-around-computing', 'write-skew'],
  RACES.filter((name) => name !== 'update-around-call'),
);

test.each(FOUND)('the race %s is found, and its fixed version passes', async (name) => {
  const options = `${SIMULATED} --nemesis none --workload ${name}`;
  const racing = await runStack(subject('races.ts'), options, { PYTHON, FIXED: '' });
  expect(racing.output).toMatch(/VIOLATION.*was handed out twice/);
  const fixed = await runStack(subject('races.ts'), options, { PYTHON, FIXED: '1' });
  expect(fixed.output).toContain('✓ PASS');
});

test.each([
  ['main', /VIOLATION.*crashed.*last words: OutOfStock: none left/],
  ['start', /HARNESS ERROR.*^source .*^ {8}failing\.OutOfStock: none left$/ms],
])('an exception of a node (%s) gives the reason and the source row', async (FAILS, reason) => {
  const options = `${SIMULATED} --nodes 1 --nemesis none`;
  const { output } = await runStack(subject('failing.ts'), options, { FAILS });
  expect(output).toMatch(reason);
  expect(output).toMatch(/^source .*failing\.py:20 {2}raise OutOfStock/m);
});
