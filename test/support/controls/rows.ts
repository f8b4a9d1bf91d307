/**
 * The two tables of controls. A row has the name of a system of control.mjs, and may have:
 *
 *   sabotage        `how` and `when` the operation `f`, or each one, goes wrong on `node`, or on each one
 *   sentence        the pattern of the verdict's sentence under that sabotage
 *   script          the faults. Without it and `hasNoFaults` they are those of a default run of `timeLimitMs`
 *   members         further members of the workload
 *   startMs         a node needs so long for each restart; `serviceStartMs` is the same for the service
 *   workMs          the worker needs so long for each job
 *   leader          only node 1 takes writes, and after a restart only node 2. `role` says so if this is `stated`
 *   isWriteOnly     the set is read only at the end
 *   stallMs         the harness stands still once for so long
 *   hangingOpens    so many calls of `open` for node 2 never end
 *   callLimitMs     a node closes a connection whose call has had no answer for so long
 *   bug             see database.mjs, cursor.mjs and lease.mjs
 *   mayMiss         on real nodes the fault may end before it meets an operation, and the verdict has to say so
 */
import { prngStream } from '../../../src/base/prng.ts';
import { faultKinds } from '../../../src/harness/nemesis/faults.ts';
import { sized } from '../setup/size.ts';
import { REFUSALS, SERVICE_FAULTS } from './service-faults.ts';

const FAILURES = ['throws', 'hangs'];
const OF_READS = [...FAILURES, 'returns nothing', 'returns an old value'];
const OF_WRITES = [...FAILURES, 'drops its effect', 'repeats its effect'];
/** A second `acquire` by its holder is refused, and a second `release` too. So they cannot repeat an effect. */
const OF_LOCKS = [...FAILURES, 'drops its effect'];
const operations = {
  register: { read: OF_READS, write: OF_WRITES },
  set: { read: OF_READS, add: OF_WRITES },
  lock: { acquire: OF_LOCKS, release: OF_LOCKS },
};
const modes = {
  'the default run': {},
  'a quick look': { timeLimitMs: 10_000 },
  'a script': { script: [{ fault: 'kill', target: 2, forMs: 500 }], timeLimitMs: 10_000 },
  'no faults': { hasNoFaults: true, timeLimitMs: 10_000 },
};
const WHENS = ['from the start', 'from some call on', 'after a restart'];

function* sabotages(system) {
  for (const how of FAILURES) yield { node: 2, how };
  for (const [f, ways] of Object.entries(operations[system]))
    for (const how of ways)
      yield* [
        { node: 2, f, how },
        { f, how },
      ];
}

/** No history can tell this from a replica, which is in the other table. */
const isLikeReplica = ({ node, f, how, when }) =>
  node && f && f !== 'read' && how === 'throws' && when === WHENS[0];

/** The verdict has to name what the sabotage broke. An operation that never succeeds may also be a mistake of the test. */
function sentenceFor(system, { f, how, when }) {
  if (FAILURES.includes(how)) {
    const mayNeverSucceed = f && (when === WHENS[0] || (f === 'release' && when === WHENS[2]));
    return mayNeverSucceed
      ? /^Unavailable|^The run did not test|^The run proves nothing: (none of|the (final )?operation)/
      : /^Unavailable/;
  }
  if (system !== 'set') return /^Not linearizable/;
  if (how === 'returns nothing') return /^Undecided: .*returns a list, not nothing/;
  return how === 'repeats its effect' ? /^Duplicate/ : /^Acknowledged write lost/;
}

export const sabotageRows = Object.keys(operations).flatMap((system) =>
  [...sabotages(system)].flatMap((kind) =>
    WHENS.flatMap((when) =>
      Object.entries(modes).flatMap(([mode, run]) => {
        const sabotage = { ...kind, when };
        if (when === WHENS[2] && mode === 'no faults') return [];
        if (isLikeReplica(sabotage)) return [];
        const { node, f, how } = kind;
        const subject = [f, node ? `node ${node}` : 'each node'].filter(Boolean).join(' of ');
        const traits = [system, mode, `${node && 'node'} ${f && 'operation'} ${when}`, how];
        return {
          title: `${system}: ${subject} ${how} ${when}, with ${mode}`,
          traits,
          system,
          sabotage,
          sentence: sentenceFor(system, sabotage),
          ...run,
        };
      }),
    ),
  ),
);

/** The shortest fault of a phase, and the longest that a run draws. */
const LENGTHS_MS = [50, 60_000];
const WORLDS = ['simulation', 'process', 'namespace', 'container'];

/** The faults that a system of a test file cannot have anywhere. */
export const WITHOUT_ROW = /^(none|members|client-.*)$/;

/** docs/reference/faults.md has these limits. Modules do not run in containers. */
function hasFault(world, system, { name, family }) {
  if (world === 'container') return system === 'register' && family !== 'clock';
  if (world === 'simulation') return family !== 'links' && !/disk|damage/.test(name);
  return world === 'namespace' || name !== 'lossy-links';
}

const databasesWith = (fault) => (fault === 'stall' ? ['postgres'] : ['postgres', 'redis']);

/** A register that loses the disk of one node may forget a write. The nodes of the set keep nothing. */
const faults = [
  ...[...faultKinds.values()]
    .filter(({ name }) => !WITHOUT_ROW.test(name))
    .map((kind) => [kind.name.startsWith('damage') ? 'set' : 'register', kind]),
  ...SERVICE_FAULTS.flatMap((name) =>
    ['set', 'lock'].map((system) => [system, { name: `db-${name}` }]),
  ),
  ...REFUSALS.flatMap((name) =>
    databasesWith(name).map((system) => [system, { name: `db-${name}` }]),
  ),
  ['redis', { name: 'db-switchover' }],
];

/** The simulated servers need a C compiler, so test/systems has these rows. */
export const hasDatabase = ({ system }) => ['postgres', 'redis'].includes(system);

/** By default a simulation ends with 16 idle minutes, in which a database stays busy. The rows of order-rows.ts test that time. */
const SHORT_IDLE_TIME = sized({ catchUpMs: 10_000 }, {});

export const faultRows = WORLDS.flatMap((world) =>
  faults
    .filter(([system, kind]) => hasFault(world, system, kind))
    .flatMap(([system, { name }]) =>
      LENGTHS_MS.map((forMs) => ({
        title: `${system}: ${name} for ${forMs} ms in the world ${world}`,
        traits: [name, `${system} ${forMs}`],
        ...(name.endsWith('blackhole') && { callLimitMs: 1000 }),
        members: {
          ...(world === 'simulation' && hasDatabase({ system }) && SHORT_IDLE_TIME),
          ...(name.endsWith('blackhole') && { callLimitMs: 1000 }),
          // With short pauses, a short fault always overlaps an operation.
          ...(world === 'simulation' && forMs === LENGTHS_MS[0] && { pauseMs: 20 }),
        },
        mayMiss: forMs === LENGTHS_MS[0],
        ...{ system, world, script: [{ fault: name, forMs }], timeLimitMs: 2000 },
      })),
    ),
);

/** A program that ends at an error reply. */
export const refusalRows = REFUSALS.filter((name) => name !== 'stall')
  .flatMap((name) =>
    ['postgres', 'redis'].map((system) => ({
      ...{ title: `${system}: db-${name}`, system, bug: 'exits', timeLimitMs: 2000 },
      script: [{ fault: `db-${name}`, afterMs: 500, forMs: 500 }],
      members: SHORT_IDLE_TIME,
    })),
  )
  .filter(({ title }) => title !== 'redis: db-terminate');

/** Each has a fault that only its kind of bug needs. Without its `bug` the program is correct. A row without a script is a default run. */
export const applicationRows = [
  {
    system: 'postgres',
    bug: 'keeps a read-only session',
    beginsReadWrite: true,
    script: [{ fault: 'db-failover', afterMs: 500, forMs: 1000 }],
    members: { progressMs: 5000 },
    timeLimitMs: 3000,
    sentence: /^Unavailable/,
  },
  {
    system: 'postgres',
    bug: 'hides the error of a standby',
    beginsReadWrite: true,
    script: [{ fault: 'db-read-only', afterMs: 500, forMs: 1000 }],
    timeLimitMs: 3000,
    sentence: /^Acknowledged write lost/,
  },
  {
    system: 'redis',
    bug: 'stays with the old primary',
    script: [{ fault: 'db-switchover', afterMs: 500, forMs: 1000 }],
    members: { progressMs: 5000 },
    timeLimitMs: 3000,
    sentence: /^Unavailable/,
  },
  {
    system: 'cursor',
    bug: 'skips a row that commits late',
    database: { settings: { synchronous_commit: 'on' } },
    script: [1, 2, 3].map(() => ({ fault: 'db-stall', afterMs: 200, forMs: 800 })),
    timeLimitMs: 4000,
    sentence: /^Acknowledged write lost/,
  },
  {
    system: 'lease',
    bug: 'takes its lease in two commands',
    timeLimitMs: 30_000,
    sentence: /no node sweeps/,
  },
].map((row) => ({ ...row, members: { ...(row.script && SHORT_IDLE_TIME), ...row.members } }));

/** A setting disables the fault. `faultRows` has each of these faults without the setting. */
export const disabledRows = [
  ['postgres', 'db-failover', { wal_level: 'minimal', max_wal_senders: 0 }],
  ['postgres', 'db-read-only', { hot_standby: 'off' }],
  ['postgres', 'db-stall', { synchronous_standby_names: '' }],
  ['redis', 'db-read-only', { 'replica-read-only': 'no' }],
  ['redis', 'db-switchover', { 'rename-command': 'CLIENT ""' }],
].map(([system, fault, settings]) => ({
  title: `${system} ${fault}`,
  system,
  database: { settings },
  script: [{ fault, forMs: 200 }],
  members: SHORT_IDLE_TIME,
  timeLimitMs: 1000,
  concurrency: 1,
}));

const QUIET = { hasNoFaults: true, timeLimitMs: 5000 };
const restart = (fault, afterMs = 1000) => ({
  script: [{ fault, afterMs, forMs: 100 }],
  timeLimitMs: 3000,
});
const replica = (f) => ({ node: 3, f, how: 'throws', when: WHENS[0] });

export const troubleRows = [
  ...Object.keys(operations).map((system) => ({ title: `${system}: the default run`, system })),
  { title: 'a slow worker', system: 'set', workMs: 400, ...QUIET },
  {
    title: 'a worker that is slower than `settleMs`',
    system: 'set',
    workMs: 400,
    members: { settleMs: 2000 },
    ...QUIET,
  },
  { title: 'a slow start of a node', system: 'register', startMs: 40_000, ...restart('kill-all') },
  {
    title: 'a start that needs a longer `progressMs`',
    system: 'lock',
    startMs: 80_000,
    members: { progressMs: 120_000 },
    ...restart('kill-all'),
  },
  {
    title: 'a slow start of the service',
    system: 'set',
    serviceStartMs: 50_000,
    ...restart('db-kill'),
  },
  ...['kill', 'power-loss'].map((fault) => ({
    title: `a ${fault} inside a write`,
    system: 'register',
    script: [1, 2, 3].map((afterChanges) => ({
      fault,
      target: 1,
      params: { afterChanges },
      forMs: 100,
    })),
    timeLimitMs: 3000,
  })),
  { title: 'an `open` that hangs', system: 'register', hangingOpens: 1, ...QUIET },
  { title: 'a replica that rejects each write', system: 'register', sabotage: replica('write') },
  {
    title: 'a replica that gets only writes before the final read',
    system: 'set',
    sabotage: replica('add'),
    isWriteOnly: true,
  },
  {
    title: 'an old leader that rejects each write',
    system: 'register',
    leader: 'stated',
    ...restart('kill-all', 5000),
  },
  { title: 'a stalled harness', system: 'register', stallMs: 1500, world: 'process', ...QUIET },
].map((row) => ({ world: 'simulation', ...row }));

/** Returns rows in which each of the `traits` occurs. The seed of the tests chooses them. */
export function shareOf(rows, traitsOf = ({ traits }) => traits) {
  const seen = new Set();
  return prngStream(`${process.env.UMPIRE_TEST_SEED}`, 'controls')
    .shuffle(rows)
    .filter((row) => {
      const before = seen.size;
      for (const trait of traitsOf(row)) seen.add(trait);
      return seen.size > before;
    });
}
