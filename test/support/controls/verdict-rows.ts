/**
 * The third table of controls: cases in which a default setting decides the verdict. Most come in pairs of a correct and a
 * broken system. A row has:
 *
 *   test       a name in cases.mjs
 *   module     the file that each node runs, by default app.mjs
 *   app        the settings of app.mjs
 *   settings   those of a PostgreSQL server, if the module uses one
 *   mayCrash   that of the system
 *   expected   the pattern of the verdict and its sentence. For the command line, the reasons follow
 *   argv       further options of `umpire test`, if the row needs the command line
 */
const PASS = /^pass/;
const LOST = /^violation: Acknowledged write lost/;
const ASSERTION = /^violation: Assertion broken: the assertion "the balance is negative" failed/;
const NO_FAULT = /^not-exercised: .*No fault affected/;
const STUCK =
  /^violation: .*keeps the locks.*tcp_keepalives_idle.*idle_in_transaction_session_timeout/s;
const seeded = [-1, -2, 4, 7];
/** Some of these faults hit a node while it holds its lease. */
const stops = (fault) =>
  Array.from({ length: 12 }, (_, turn) => ({
    fault,
    target: 1,
    afterMs: 700 + 110 * turn,
    forMs: 2500,
  }));
const killsAll = [{ fault: 'kill-all', forMs: 100 }];

const crashRows = [
  { title: 'a crash', expected: /^violation: Crash: \w+ 1 crashed at [\d.]+ s: .*out of luck/ },
  { title: 'an allowed crash', mayCrash: true, expected: PASS },
  { title: 'a crash that loses a write', app: { isLossy: true }, expected: LOST },
  {
    title: 'an allowed crash that loses a write',
    mayCrash: true,
    app: { isLossy: true },
    expected: LOST,
  },
  {
    title: 'an allowed crash in the final read',
    mayCrash: true,
    app: { lives: 0, crashesInRead: true },
    expected: PASS,
  },
  {
    title: 'allowed crashes, and starts that fail for some seconds',
    mayCrash: true,
    app: { failedStarts: 6 },
    expected: PASS,
  },
  {
    title: 'allowed crashes under the default faults',
    mayCrash: true,
    app: { lives: 1000, lastCall: 40 },
    members: { pauseMs: 400 },
    hasNoFaults: false,
    timeLimitMs: 40_000,
    expected: PASS,
  },
  ...[false, true].map((mayCrash) => ({
    title: `a loop of crashes, with mayCrash: ${mayCrash}`,
    mayCrash,
    app: { failedStarts: 1000 },
    expected: /^violation: Crash: .*stayed down after \d+ crashes in a row/,
  })),
].map((row) => ({ test: 'set', module: 'crashing.mjs', timeLimitMs: 3000, ...row }));

const RACE = /^violation: Crash: .*while all nodes started at once.*already exists/;
const firstStartRows = [
  { title: 'first starts that race', expected: RACE },
  {
    title: 'first starts that race, on real nodes',
    world: 'process',
    app: { gapMs: 3000 },
    expected: RACE,
  },
  { title: 'first starts under a lock', app: { hasLock: true }, expected: PASS },
  {
    title: 'first starts that race, and may crash',
    mayCrash: true,
    expected: /^pass.*mayCrash allowed/s,
  },
  {
    title: 'a start that fails also alone',
    app: { table: 'idz' },
    expected: /^harness-error: .*exited during startup.*"idz"/,
  },
].map((row) => ({
  test: 'ids',
  module: 'first-start.mjs',
  settings: {},
  hasNoFaults: true,
  timeLimitMs: 1000,
  argv: ['--nodes', '3'],
  ...row,
}));

const rows = [
  ...[undefined, ['kill']].map((serviceFaults) => ({
    title: `a service keeps its state in memory, and ${serviceFaults ? 'lists' : 'does not list'} its faults`,
    system: 'set',
    isInMemory: true,
    serviceFaults,
    hasNoFaults: false,
    timeLimitMs: 20_000,
    expected: serviceFaults ? LOST : PASS,
  })),
  ...['leader', 'follower'].map((target) => ({
    title: `a step for a ${target}, if the only node leads`,
    system: 'register',
    leader: 'stated',
    script: [{ fault: 'pause', target, afterMs: 500, forMs: 500 }],
    expected: target === 'leader' ? PASS : /^not-exercised: .*was a follower/,
  })),
  ...[undefined, ['hangOnce']].map((mayHang) => ({
    title: `a call ${mayHang ? 'that may hang ' : ''}never returns, with a short timeout`,
    test: 'one call hangs',
    members: { timeoutMs: 500, progressMs: 5000, mayHang },
    timeLimitMs: 8000,
    expected: mayHang ? PASS : /^violation: .*never returned/,
  })),
  ...crashRows,
  ...['in an operation', 'in the module', 'after the timeout', 'in a trial read'].map((where) => ({
    title: `a failed assertion ${where}`,
    test: `assertion ${where}`,
    timeLimitMs: 10_000,
    expected: ASSERTION,
  })),
  {
    title: 'an assertion fails before the first write',
    test: 'assertion on an empty system',
    expected: PASS,
  },
  { title: 'no lock', test: 'no lock', nodes: 3, expected: /^violation: Differs from the model/ },
  ...['pause', 'kill'].map((fault) => ({
    title: `a lease whose holder gets a ${fault}`,
    test: 'leases',
    nodes: 3,
    script: stops(fault),
    expected: PASS,
  })),
  {
    title: '99 % of the calls are refused',
    test: 'mostly refused',
    timeLimitMs: 20_000,
    expected: /^not-exercised: .*5 % of the operations succeeded/,
  },
  {
    title: '99 % of the calls are refused by design',
    test: 'mostly refused',
    members: { minSuccessPercent: 0.5 },
    timeLimitMs: 20_000,
    expected: PASS,
  },
  { title: 'the second call is refused', test: 'two calls', expected: PASS },
  { title: 'two calls, and a loss', test: 'two calls', app: { isLossy: true }, expected: LOST },
  ...['set', 'queue'].flatMap((test) => [
    { title: `${test}: a retry after 45 s`, test, app: { lateMs: 45_000 }, expected: PASS },
    { title: `${test}: a job is lost`, test, app: { isLossy: true }, expected: LOST },
  ]),
  {
    title: 'a retry after 45 s, and no final read',
    test: 'set without a final read',
    app: { lateMs: 45_000 },
    expected: /^unknown: .*may only be late/,
  },
  ...['set', 'linearizable set', 'register'].flatMap((test) => [
    { title: `${test}: data from before the run`, test, app: { seeded }, expected: PASS },
    {
      title: `${test}: data from before the run, and a lost write`,
      test,
      app: { seeded, isLossy: true },
      expected: /^violation/,
    },
  ]),
  {
    title: 'data from before the run, on a node that warms up',
    test: 'many registers',
    app: { seeded, warmUpMs: 300 },
    timeLimitMs: 5000,
    expected: PASS,
  },
  {
    title: 'data from before the run, in the last of many keys',
    test: 'many registers',
    app: { seeded },
    timeLimitMs: 5000,
    expected: PASS,
  },
  {
    title: 'data from before the run, and a row from nowhere',
    test: 'set',
    app: { seeded, hasPhantom: true },
    expected: /^violation: .*-99, which was not added/,
  },
  {
    title: 'data from before the run is lost',
    test: 'set',
    app: { seeded, losesSeeded: true },
    expected: LOST,
  },
  {
    title: 'a final read that never worked',
    test: 'misspelt final read',
    expected: /^harness-error: .*read has never succeeded.*no column rowz/,
  },
  {
    title: 'each process has its own undeclared variable',
    test: 'ids',
    module: 'undeclared.cjs',
    nodes: 3,
    expected: PASS,
  },
  {
    title: 'an import that Node.js refuses',
    test: 'ids',
    module: 'missing-import.mjs',
    expected: /^harness-error: .*does not provide an export named 'newId'/,
  },
];

export const verdictRows = rows.map((row) => ({
  ...{ nodes: 1, timeLimitMs: 2000, hasNoFaults: row.script === undefined },
  ...row,
}));

export const commandRows = [
  ...firstStartRows,
  {
    title: 'a real node that keeps its state in a service loses its power',
    source: 'control.mjs',
    system: 'set',
    world: 'process',
    needsDisks: true,
    script: [{ fault: 'power-loss', afterMs: 500, forMs: 200 }],
    timeLimitMs: 2000,
    expected: /^pass.*1 fault verified/,
  },
  ...[false, true].map((isLossy) => ({
    title: `a real node may crash, and ${isLossy ? 'loses a write' : 'keeps its data'}`,
    module: 'crashing.mjs',
    world: 'process',
    mayCrash: true,
    app: { isLossy },
    members: { catchUpMs: 1000 },
    hasNoFaults: true,
    expected: isLossy ? LOST : /^pass.*mayCrash allowed 1 crash.*out of luck/s,
  })),
  {
    title: '--without leaves only faults that find no traffic',
    argv: ['--without', 'process,power,clock,shutdown'],
    expected: NO_FAULT,
  },
  {
    title: '--without leaves a script empty',
    script: killsAll,
    argv: ['--without', 'kill-all'],
    expected: NO_FAULT,
  },
  {
    title: '--without takes a step out of a script',
    test: 'register',
    script: [{ fault: 'pause', during: killsAll }],
    argv: ['--without', 'kill-all'],
    expected: /^pass: .* 1 fault verified/,
  },
  {
    title: 'real nodes without a lock',
    test: 'no lock',
    world: 'process',
    hasNoFaults: true,
    argv: ['--nodes', '3'],
    timeLimitMs: 6000,
    expected: /^violation: Differs from the model/,
  },
  {
    title: 'a duplicate because the simulation has no native addon',
    test: 'ids',
    module: 'lazy-addon.cjs',
    hasNoFaults: true,
    expected: /^harness-error: .*uses the native addon/,
  },
  ...[{}, { tcp_keepalives_idle: 10 }, { idle_in_transaction_session_timeout: '10s' }].map(
    (settings, index) => ({
      title: `a node loses its power while it has a row locked, with ${JSON.stringify(settings)}`,
      test: 'ids',
      module: 'row-lock.mjs',
      settings,
      members: { progressMs: 15_000 },
      script: [{ fault: 'power-loss', target: 1, afterMs: 3000, forMs: 500 }],
      argv: ['--concurrency', '1'],
      timeLimitMs: 20_000,
      expected: index === 0 ? STUCK : PASS,
    }),
  ),
  ...[true, false].map((skipsFsync) => ({
    title: `real nodes ${skipsFsync ? 'without' : 'with'} fsync`,
    world: 'process',
    app: { skipsFsync },
    members: { catchUpMs: 1000 },
    argv: ['--without', 'kill,kill-all,pause,sigterm'],
    timeLimitMs: 8000,
    needsDisks: true,
    expected: skipsFsync ? LOST : /^pass/,
  })),
].map((row) => ({
  test: 'set',
  world: 'simulation',
  timeLimitMs: 3000,
  ...row,
  argv: ['--nodes', '1', ...(row.argv ?? [])],
}));

export const lockRows = commandRows.filter(({ module }) => module === 'row-lock.mjs');
