/**
 * The part of the third table of controls that is about web applications. Each rule has a correct and a broken application. A row has:
 *
 *   app        the settings of orders-app.mjs
 *   schema     that of PostgreSQL. Without it, each node keeps its orders in memory
 *   invariant  by default, each order is stored once
 *   isSet      a final read and `checkSetFull` check the orders
 *   expected   the pattern of the verdict, its sentence and its reasons
 */
const PASS = /^pass/;
const TABLE = 'CREATE TABLE orders (id INT)';
const KEYED = 'CREATE TABLE orders (id INT PRIMARY KEY)';
const SEEDS = 'INSERT INTO orders SELECT generate_series(1, 1500)';
const LOST = /^violation: Acknowledged write lost.*idle time, between \d s and 16 minutes after/s;
const DUPLICATE = /^violation: Duplicate.*idle time, between \d s and \d+ minutes after/s;
const FIVE_MINUTES = 300_000;
const pause = [{ fault: 'pause', target: 1, afterMs: 1000, forMs: 1000 }];
const kills = { nemesis: ['kill'], timeLimitMs: 10_000 };

const serverErrorRows = [
  {
    title: 'status 500 without a fault',
    app: { isFlaky: true },
    expected:
      /^violation: Server error: .*status 500.*logged: TypeError: order \d+ has no.*`outcome`/s,
  },
  {
    title: 'status 500 that the test expects',
    app: { isFlaky: true },
    expects500: true,
    expected: PASS,
  },
  { title: 'status 503 while a node warms up', app: { warmUpMs: 1000 }, expected: PASS },
  {
    title: 'status 500 for good after a fault',
    app: { afterPause: 'is flaky' },
    script: pause,
    expected: /^violation: Server error: .*long after the last fault/,
  },
  {
    title: 'status 500 for some seconds after a fault',
    app: { afterPause: 'recovers' },
    script: pause,
    expected: PASS,
  },
];

const refusalRows = [
  {
    title: 'one node refuses for good after a fault',
    app: { afterPause: 'refuses' },
    expected: /^violation: Unavailable: node 1 has refused every add/,
  },
  { title: "the quota of one node's only client is used up", app: { quota: 5 }, expected: PASS },
  {
    title: 'the item sells out',
    app: { soldOutMs: 2500 },
    expected: /^not-exercised: .*If it may be refused permanently/,
  },
].map((row) => ({ nodes: 2, concurrency: 2, script: pause, ...row }));

const lateRows = [
  { title: 'a job stores the orders', app: { late: 'stores' }, schema: TABLE, expected: PASS },
  ...[{ schema: TABLE }, { isSet: true }].flatMap((check) => {
    const by = check.isSet ? 'a final read' : 'an invariant';
    return [
      { title: `${by}: a sweep repeats an order`, app: { late: 'repeats' }, expected: DUPLICATE },
      { title: `${by}: a sweep removes an order`, app: { late: 'removes' }, expected: LOST },
      { title: `${by}: all orders expire`, app: { late: 'expires' }, expected: PASS },
    ].map((row) => ({ ...row, ...check }));
  }),
].map((row) => ({
  ...row,
  title: `${row.title} after five minutes`,
  app: { ...row.app, lateMs: FIVE_MINUTES },
}));

const busyRows = [
  {
    title: 'a busy application gets less idle time',
    app: { pollMs: 2 },
    isSet: true,
    expected: /^pass.*watched for \d\d s/s,
  },
];

const dataRows = [
  {
    title: 'rows that no operation sent',
    app: { addsRow: true },
    schema: `${TABLE}; INSERT INTO orders VALUES (NULL)`,
    expected: /^violation: Invariant broken: .*new rows that no operation sent/,
  },
  {
    title: 'rows that a timer of the application writes',
    app: { heartbeatMs: 100_000 },
    schema: TABLE,
    expected: /^pass.*ignored \d+ rows that no operation sent/s,
  },
  {
    title: 'lost orders beside existing rows',
    app: { drops: 5 },
    schema: `${TABLE}; ${SEEDS}`,
    expected: /^violation: Acknowledged write lost: 5 of.*not seen within 1\d minutes.*`settleMs`/s,
  },
  {
    title: 'existing keys that the query does not return',
    schema: `${KEYED}; ${SEEDS}; CREATE TABLE old AS TABLE orders`,
    invariant: { exactlyOnce: 'TABLE orders EXCEPT TABLE old' },
    expected: PASS,
  },
  {
    title: 'a query that returns another column',
    schema: TABLE,
    invariant: { exactlyOnce: "SELECT 'row ' || id FROM orders" },
    expected: /^harness-error: .*no first column is the value of an operation/,
  },
  {
    title: 'a value that existed before is stored again',
    schema: `${TABLE}; INSERT INTO orders VALUES (0)`,
    invariant: { atMostOnce: 'SELECT 0 FROM orders' },
    expected: /^violation: Invariant broken: rule: its query returns 0 in \d+ rows/,
  },
  {
    title: 'a query that fails while the data is wrong',
    schema: TABLE,
    invariant: { alwaysEmpty: 'SELECT WHERE (SELECT id FROM orders) < 0' },
    expected: /^harness-error: .*"rule" failed at [0-2]\.\d+ s: ERROR 21000/,
  },
  {
    title: 'data that is wrong only between two statements, in a long row',
    app: { hasGap: true },
    schema: TABLE,
    concurrency: 1,
    timeLimitMs: 5000,
    invariant: { alwaysEmpty: "SELECT repeat('x', 9000) AS note, -1 AS total FROM orders" },
    expected: /^violation: Invariant broken: .*total=-1/s,
  },
  {
    title: 'a final read that consumes the data',
    app: { consumes: true },
    isSet: true,
    expected: /^harness-error: .*If it consumes the data/,
  },
];

const writeRows = [
  { title: 'writes succeed between the faults', expected: PASS },
  {
    title: 'no write succeeds between the faults',
    app: { soldOutMs: 1500 },
    expected: /^not-exercised.*never reached: writes succeeded between the faults/s,
  },
].map((row) => ({
  script: Array(12).fill({ fault: 'pause', afterMs: 300, forMs: 200 }),
  members: { progressMs: 'never' },
  ...row,
}));

export const slowStartRow = { app: { startMs: 10_000 }, ...kills };

export const orderRows = [
  ...serverErrorRows,
  ...refusalRows,
  ...lateRows,
  ...busyRows,
  ...dataRows,
  ...writeRows,
];

/** Adds the usual settings to a row. */
export const orderRow = (row) => ({
  source: 'orders.mjs',
  nodes: 1,
  timeLimitMs: 2000,
  hasNoFaults: row.script === undefined && row.nemesis === undefined,
  ...row,
});
