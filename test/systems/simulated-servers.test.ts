/** PostgreSQL and Redis on the simulated clock answer as the real ones do, and the same way each time. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { simulate } from '../../src/api/harness.ts';
import { postgres, redis, service } from '../../src/api/services.ts';
import { Stepper } from '../../src/harness/world/stepped/stepper.ts';
import { startLoneServices } from '../../src/systems/services/lone-services.ts';
import { sized } from '../support/setup/size.ts';

const [CASES, QUERY, WRITER, SESSIONS] = ['cases', 'query', 'writer', 'sessions'].map((name) =>
  join(import.meta.dirname, `../support/servers/${name}.mjs`),
);
const OF_SNAPSHOTS = [
  'write skew',
  'ids that commit out of order',
  'two single statements',
  'two single statements without a flush',
];
const servers = [
  {
    make: postgres,
    answers: {
      'read committed': [
        'lost update',
        'read skew',
        'read skew within a function',
        ...OF_SNAPSHOTS,
      ],
      'repeatable read': OF_SNAPSHOTS,
      serializable: ['ids that commit out of order'],
      deadlock: ['40P01', 'done'],
      timeout: '57014',
      cancel: '57014',
      'large values': [true, true],
      'back pressure': 200,
      notify: 'hello',
      'parallel workers': [2, 20],
      clock: [true, true],
    },
  },
  {
    make: redis,
    answers: {
      'redis races': ['lost update', 'a short lease ends', 'the later pop wins'],
      'redis pipeline': [2000, true],
      'redis half close': '+PONG\r\n',
      'redis rewrite': 'ok',
    },
  },
].map((one) => ({ ...one, name: one.make.name }));

async function printed(sim, file, args, environment = {}) {
  const program = sim.spawn(file, args, { environment });
  await sim.until(() => program.exit ?? (file === WRITER && program.output[0]), 3_000_000);
  return program.output.map((line) => JSON.parse(line));
}

const simulated = (make, names, options = {}, environment = {}) =>
  simulate(options, async (sim) =>
    printed(sim, CASES, [(await sim.use(make())).url, ...names], environment),
  );

const byName = (names, answers) => Object.fromEntries(names.map((name, at) => [name, answers[at]]));

test.each(servers)(
  'simulated, $name has the known answers and anomalies',
  async ({ make, answers }) => {
    const names = Object.keys(answers);
    for (const { value } of await simulated(make, names, { runs: sized(1, 10) }))
      expect(byName(names, value)).toEqual(answers);
  },
);

// Whether real processes meet in a narrow race depends on the host. The large size gives them enough rounds.
test.each(servers)('real, $name has the same ones', async ({ make, answers }) => {
  const { services: used } = await startLoneServices({ db: make() }, { nodes: 1 });
  onTestFinished(() => used.stop());
  const names = Object.keys(answers);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [CASES, used.get('db').accessOf(1).directUrl, ...names],
    {
      env: { ROUNDS: sized('20', '2000') },
    },
  );
  const found = byName(
    names,
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  );
  for (const [name, expected] of Object.entries(answers)) {
    const isOfRaces = /^(read committed|repeatable read|serializable|redis races)$/.test(name);
    const due =
      isOfRaces && sized(true, false)
        ? expected.filter((one) => found[name].includes(one))
        : expected;
    expect(found[name], name).toEqual(due);
  }
});

test.each(servers)('a seed repeats on $name, and another one differs', async ({ make, name }) => {
  const names = [
    'random values',
    ...(name === 'redis' ? ['redis races', 'redis rewrite'] : ['read committed', 'deadlock']),
  ];
  const runs = () => simulated(make, names, { runs: sized(2, 100) }, { ROUNDS: '3' });
  const first = await runs();
  expect(await runs()).toEqual(first);
  expect(new Set(first.map(({ value }) => JSON.stringify(value[0]))).size).toBe(first.length);
  expect(first[0].versions.servers).toMatch(/(PostgreSQL|Redis|Valkey).*\d+\.\d+/);
});

const schema = 'CREATE TABLE numbers (n INT)';

test.each([
  ['postgres', {}, 'losePower', false],
  ['postgres', { wal_sync_method: 'open_datasync' }, 'losePower', false],
  ['postgres', { synchronous_commit: 'off' }, 'losePower', true],
  ['redis', {}, 'losePower', false],
  ['redis', { appendfsync: 'everysec' }, 'kill', false],
  ['redis', { appendfsync: 'everysec' }, 'losePower', true],
])(
  '%s with %j: at %s, acknowledged writes may be lost: %s',
  async (name, settings, fault, mayLose) => {
    const runs = await simulate({ runs: sized(3, 30) }, async (sim) => {
      const server = await sim.use(
        name === 'redis' ? redis({ settings }) : postgres({ schema, settings }),
      );
      const acknowledged = printed(sim, WRITER, [server.url, 'add']);
      await sim.sleep(sim.random.int(1200, 1700));
      await server[fault]();
      await server.start();
      return {
        sent: (await acknowledged)[0],
        kept: (await printed(sim, WRITER, [server.url, 'count']))[0],
      };
    });
    const counts = runs.map(({ value }) => value);
    expect(
      counts.some(({ sent, kept }) => kept < sent),
      JSON.stringify(counts),
    ).toBe(mayLose);
    // Flushed writes stay, and only the last one may be there without its answer.
    for (const { sent, kept } of counts)
      expect(kept > 50 && kept <= sent + 1, `${kept} of ${sent}`).toBe(true);
  },
);

const queried = (server, sql) =>
  simulate({}, async (sim) => {
    const { url } = await sim.use(server);
    const startMs = Date.now();
    const [rows] = await printed(sim, QUERY, [url, sql]);
    return { rows, startMs };
  }).then(([{ value }]) => value);

test('uuid_generate_v1 works without the daemon and the clock file of the host', async () => {
  const server = postgres({ schema: 'CREATE EXTENSION "uuid-ossp"' });
  const { rows } = await queried(server, 'SELECT uuid_generate_v1() AS id');
  expect(rows).toEqual([{ id: expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-1/) }]);
});

test('a log line that is longer than the pipe of the logging collector does not block', async () => {
  const server = postgres({ settings: { logging_collector: 'on' } });
  const sql = "DO $$ BEGIN RAISE LOG '%', repeat('x', 500000); END $$";
  expect((await queried(server, sql)).rows).toEqual([]);
});

test('a new data directory is the same each time', async () => {
  const sql = 'SELECT system_identifier, stats_reset FROM pg_control_system(), pg_stat_bgwriter';
  const first = await queried(postgres(), sql);
  const cache = mkdtempSync(join(tmpdir(), 'umpire-cache-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(cache, { recursive: true });
  });
  vi.stubEnv('XDG_CACHE_HOME', cache);
  // A process remembers the installation for each PATH.
  vi.stubEnv('PATH', `${process.env.PATH}:${cache}`);
  expect(await queried(postgres(), sql)).toEqual(first);
});

test('a long schema takes no more simulated time than a short one', async () => {
  const inserts = Array.from({ length: 2000 }, (_, n) => `INSERT INTO numbers VALUES (${n});`);
  const sql = 'SELECT count(*)::int FROM numbers';
  const short = await queried(postgres({ schema }), sql);
  const long = await queried(postgres({ schema: [`${schema};`, ...inserts].join('\n') }), sql);
  expect(long.rows).toEqual([{ count: 2000 }]);
  expect(long.startMs - short.startMs).toBeLessThan(200);
});

/** Each turn of a server's process switches away from the scheduler, which is the only child of the stepper's process. */
function switchesOf(stepper) {
  const [, , pid] = stepper.folder.split('/');
  const scheduler = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
  const counts = readFileSync(`/proc/${scheduler}/status`, 'utf8').match(/(?<=switches:\s)\d+/g);
  return Number(counts[0]) + Number(counts[1]);
}

test('a session that begins or ends does not wake the idle sessions', async () => {
  const [idle, visits] = [80, 80];
  const { close } = Stepper.prototype;
  let switches = 0;
  const spy = vi.spyOn(Stepper.prototype, 'close').mockImplementation(function () {
    switches = switchesOf(this);
    close.call(this);
  });
  onTestFinished(() => spy.mockRestore());
  await simulate({}, async (sim) =>
    printed(sim, SESSIONS, [(await sim.use(postgres())).url, `${idle}`, `${visits}`]),
  );
  expect(switches).toBeGreaterThan(idle + visits);
  expect(switches).toBeLessThan(idle * visits);
});

const TEN_MINUTES = {
  tcp_keepalives_idle: 540,
  tcp_keepalives_interval: 20,
  tcp_keepalives_count: 3,
};

test.each([
  [TEN_MINUTES, false, 600],
  [{ tcp_keepalives_idle: 10, tcp_keepalives_interval: 10 }, true, 30],
  [{ ...TEN_MINUTES, tcp_user_timeout: 560_000 }, false, 560],
])(
  'keep-alive with %j frees the lock of a machine without power; it comes back: %s',
  async (settings, comesBack, seconds) => {
    const [{ value }] = await simulate({}, async (sim) => {
      const { url } = await sim.use(postgres({ settings }));
      const holder = sim.spawn(WRITER, [url, 'lock']);
      await sim.until(() => holder.output[0]);
      await holder.losePower();
      const startMs = Date.now();
      if (comesBack) setTimeout(() => holder.start(), 25_000);
      await printed(sim, WRITER, [url, 'lock']);
      return Math.round((Date.now() - startMs) / 1000);
    });
    expect(value).toBe(seconds);
  },
);

test.each([
  [postgres({ schema: 'SELEC 1' }), /its `schema` failed at line 1 with ERROR 42601/],
  [
    postgres({ settings: { misspelt: 1 } }),
    /ended with exit code 1\n.*unrecognized configuration parameter "misspelt"/,
  ],
  [
    postgres({ schema: "COPY (SELECT 1) TO PROGRAM 'cat >/usr/rows'" }),
    /the service s1 writes to \/usr\/rows, a real file outside .* so it cannot be simulated/,
  ],
  [
    redis({ settings: { replicaof: '127.100.9.9 1' } }),
    /the service s1 connects to port 1 of 127.100.9.9, an address outside of the simulation/,
  ],
  [redis({ settings: { 'io-threads': 4 } }), /the setting `io-threads` cannot be simulated/],
  [redis({ image: 'redis:7' }), /an `image` cannot be simulated/],
  [service({ program: () => ({ command: ['bank'] }) }), /exit code 127.*bank.*No such file/s],
])('a server that cannot run is named as the cause: %#', async (used, sentence) => {
  await expect(simulate({}, (sim) => sim.use(used))).rejects.toThrow(sentence);
});
