/** The service `mongodb()`: its rows of the tables of controls, and an application in both worlds. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { beforeEach, expect, test } from 'vitest';
import { brokenRows, correctRows } from '../support/controls/mongodb-rows.ts';
import { simulateRow } from '../support/controls/run.ts';
import { mongodMissing } from '../support/setup/mongod.ts';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/stacks/mongodb/umpire.mjs');

beforeEach(({ skip }) => skip(mongodMissing !== undefined, mongodMissing));

test.for(correctRows.map((row) => [row.title, row]))(
  'a correct program passes %s',
  async ([, row]) => {
    const { verdict, sentence, faults } = await simulateRow(row);
    expect(verdict, sentence).toBe('pass');
    expect(faults.filter(({ isMissed }) => !isMissed)).toHaveLength(row.script.length);
  },
);

test.for(brokenRows.map((row) => [row.title, row]))('a bug is found under %s', async ([, row]) => {
  const { sentence, reasons } = await simulateRow(row);
  expect(sentence).toMatch(row.sentence ?? /^Acknowledged write lost/);
  if (row.reason) expect(reasons.join('\n')).toMatch(row.reason);
});

const JOIN = [
  { $lookup: { from: 'numbres', localField: 'n', foreignField: 'n', as: 'copies' } },
  { $unwind: '$copies' },
];

test.for([
  ['a join', { alwaysEmpty: { collection: 'numbers', pipeline: JOIN } }, 'not-exercised'],
  ['a pipeline', { alwaysEmpty: { collection: 'numbres', pipeline: [] } }, 'not-exercised'],
  ['a count', { exactlyOnce: { collection: 'numbres', pipeline: [] } }, 'harness-error'],
  ['a function', 'misspelt', 'not-exercised'],
])(
  '%s on a collection that never exists gives no verdict on the program',
  async ([, rule, expected]) => {
    const quiet = { script: undefined, hasNoFaults: true, members: { catchUpMs: 500 } };
    const { verdict, sentence } = await simulateRow({ ...correctRows[0], ...quiet, rule });
    expect([verdict, sentence]).toEqual([expected, expect.stringContaining('collection numbres')]);
  },
);

test('a case finds a lost update without an invariant, and the data can be opened', async () => {
  const options =
    '--world process --shrink-budget 0 --nodes 1 --time-limit 20s --without kill,db-reset,db-lose-reply';
  const { output } = await runStack(FILE, options, { ATOMIC: '1', CI: '' });
  expect(output).toMatch(/VIOLATION +Not atomic: place races on totals/);
  expect(output).toContain('waits before update totals');

  const script = /open +sh (\S+)/.exec(output)[1];
  // Without mongosh, the script prints a URL and waits for Enter.
  const opened = spawn('sh', [script, '--eval', 'print(db.getMongo()._uri); sleep(5000)']);
  const exit = once(opened, 'exit');
  try {
    const [url] = await once(opened.stdout, 'data');
    await using client = new MongoClient(`${url}`.trim());
    expect(await client.db().collection('orders').countDocuments()).toBeGreaterThan(1);
  } finally {
    opened.stdin.end();
    await exit;
  }
});

test('real members reach each other only through their links, and elect another primary', async () => {
  const options = '--world process --nodes 1 --nemesis db-failover --time-limit 1s';
  const { output, verified } = await runStack(FILE, options, { FIXED: '1', REPLICAS: '2' });
  expect(output).toContain('✓ PASS');
  expect(verified()[0].evidence).toMatch(/db has elected db-[23]/);
});

test('a simulated run repeats exactly', async () => {
  const options =
    '--world simulation --nodes 1 --nemesis db-conflict --time-limit 1s --runs 1 --twice 100';
  const { output } = await runStack(FILE, options, { FIXED: '1' });
  expect(output).toContain('✓ PASS');
});
