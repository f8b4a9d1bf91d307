/**
 * The part of the tables of controls that is about third-party APIs. A row has:
 *
 *   bug        the mistake of payments-app.mjs
 *   only       the names of the invariants in payments.mjs. An empty list means `atomic`
 *   bank       options of api()
 *   mayUse     the only faults of the default run
 *   expected   the pattern of the verdict, its sentence and its reasons
 */
const LOST = /^violation: Acknowledged write lost.*does not return its order \d+/s;
const TWICE = /^violation: Duplicate: pay \d+ by client \d.* took effect more than once/;
const UNPAID = /^violation: Invariant broken: a charged order is paid/;

/** Each fault finds a mistake that the application survives without it. */
const faultRows = [
  { fault: 'rate-limit', bug: 'ignores errors', only: ['at least'], expected: LOST },
  { fault: 'error', bug: 'ignores errors', only: ['exactly'], expected: LOST },
  { fault: 'unavailable', bug: 'ignores errors', only: ['exactly'], expected: LOST },
  {
    fault: 'timeout-before',
    bug: 'ignores errors',
    only: ['exactly'],
    timeoutMs: 50,
    expected: LOST,
  },
  { fault: 'timeout-after', bug: 'no key', only: ['exactly'], timeoutMs: 50, expected: TWICE },
  {
    fault: 'late-response',
    bug: 'no key',
    only: ['at most'],
    expected: /^violation: .*returns \d+ in \d rows.*They follow from pay \d+/s,
  },
  {
    fault: 'early-webhook',
    bug: 'unknown charge',
    only: ['a charged order is paid'],
    expected: UNPAID,
  },
  {
    fault: 'reordered-webhooks',
    bug: 'last event wins',
    only: ['a charged order is paid'],
    expected: UNPAID,
  },
  {
    fault: 'repeated-webhook',
    bug: 'no deduplication',
    only: ['an order has one parcel'],
    expected: /^violation: .*one parcel/,
  },
  {
    fault: 'late-webhook',
    bug: 'revives refunds',
    only: ['a refund lasts'],
    expected: /^violation: .*a refund lasts/,
  },
].map(({ fault, timeoutMs = 3000, ...row }) => ({
  ...row,
  title: `bank-${fault} finds an application that has the mistake "${row.bug}"`,
  bank: { timeoutMs },
  script: [{ fault: `bank-${fault}`, afterMs: 500, forMs: 3000 }],
  timeLimitMs: 4000,
  members: { catchUpMs: 3000 },
}));

const quiet = {
  hasNoFaults: true,
  timeLimitMs: 1000,
  members: { catchUpMs: 3000 },
};

const ignoringKeys = {
  ...faultRows.find(({ script }) => script[0].fault === 'bank-timeout-after'),
  bug: undefined,
  bank: { idempotencyKey: false, timeoutMs: 50 },
};

export const paymentRows = [
  ...faultRows,
  {
    title: 'the correct application passes all cases and faults',
    timeLimitMs: 20_000,
    members: { settleMs: 2000 },
    expected:
      /^pass.* bank-early-webhook.* bank-late-webhook.* bank-rate-limit.* bank-timeout-after/s,
  },
  {
    title: 'a case has the faults of a call, and `atomic` compares the calls',
    bug: 'no key',
    only: [],
    timeLimitMs: 20_000,
    mayUse: ['bank-timeout-after'],
    expected:
      /^violation: .*pay is half done in the calls of POST \/charges.*pay gets the fault bank-timeout-after at POST \/charges/s,
  },
  {
    ...ignoringKeys,
    title: 'a provider that ignores idempotency keys charges twice',
    only: ['exactly'],
    expected: TWICE,
  },
  {
    ...ignoringKeys,
    title: '`atLeastOnce` accepts that',
    only: ['at least'],
    expected: /^pass/,
  },
  {
    title: 'webhooks with a wrong signature explain the violation',
    secret: 'other',
    only: ['a charged order is paid'],
    ...quiet,
    expected:
      /^violation: .*webhooks that the application did not accept, such as POST \/hooks → 401/s,
  },
  {
    title: 'a run in which no webhook is accepted cannot pass',
    secret: 'other',
    only: ['exactly'],
    ...quiet,
    expected: /^not-exercised: .*webhooks that the application did not accept/,
  },
  {
    title: 'a call without a route',
    routes: 'missing',
    ...quiet,
    expected: /^harness-error: .*no route for POST \/charges.*'POST \/charges': \(/s,
  },
  {
    title: 'the application uses another host',
    host: 'api.other.example',
    ...quiet,
    expected:
      /^(?!pass).*blocked connections to api\.bank\.example\. If the test needs one, add a stand-in/s,
  },
  {
    title: 'a route that throws',
    routes: 'throwing',
    ...quiet,
    expected:
      /^harness-error: .*its route for POST \/charges failed: TypeError.*payments\.mjs:\d+/s,
  },
  {
    title: 'a query that returns no value of an operation',
    only: ['without by'],
    ...quiet,
    expected: /^harness-error: .*add by: 'order' to the invariant/s,
  },
].map((row) => ({ source: 'payments.mjs', nodes: 2, ...row }));
