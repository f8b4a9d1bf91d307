/** The controls of invariants that are functions. The client of Redis repeats a command whose reply is lost. */
const PASS = /^pass/;
const lostReplies = [{ fault: 'db-lose-reply', afterMs: 300, forMs: 1000 }];
const outages = ['db-pause', 'db-kill'].map((fault) => ({ fault, afterMs: 300, forMs: 1000 }));

export const functionRows = [
  { rule: 'at least once', script: lostReplies, expected: PASS },
  { rule: 'at least once', script: outages, expected: PASS },
  { rule: 'at least once', bug: 'has no worker', expected: /^violation: Acknowledged write lost/ },
  { rule: 'exactly once', script: lostReplies, expected: /^violation: Duplicate: add \d+/ },
  { rule: 'at most once', expected: PASS },
  {
    rule: 'at most once',
    script: lostReplies,
    expected: /^violation: .*in \d rows.*from add \d+/s,
  },
  { rule: 'at most once', bug: 'has no worker', expected: /^not-exercised/ },
  { rule: 'drained', expected: PASS },
  { rule: 'drained', bug: 'has no worker', expected: /^violation: .*such as \(value=\d+\)/ },
  { rule: 'wrong type', expected: /^harness-error: .*WRONGTYPE/ },
  { rule: 'no list', expected: /^harness-error: .*has to return a list of rows, but returned 0/ },
  { rule: 'no such service', expected: /^harness-error: .*no service named cache, but only to db/ },
].map((row) => ({
  ...row,
  title: `a function on Redis: ${[row.rule, row.bug, row.script?.[0].fault].filter(Boolean).join(', ')}`,
  source: 'function-invariants.mjs',
  nodes: 1,
  timeLimitMs: 1500,
  hasNoFaults: row.script === undefined,
}));
