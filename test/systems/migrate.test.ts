/** `migrate` of `postgres()`, and directives of `redis()` that are given several times. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';

const QUICK = '--nodes 1 --nemesis none --time-limit 200ms --seed 1 --shrink-budget 0'.split(' ');
const MIGRATION = `import { appendFileSync, readFileSync } from 'node:fs';
import pg from 'pg';
export async function migrate(url) {
  appendFileSync(new URL('../count', import.meta.url), '.');
  // The pool stays open.
  await new pg.Pool({ connectionString: url }).query(readFileSync(new URL('store/1.sql', import.meta.url), 'utf8'));
}`;
const TABLE = `CREATE SCHEMA shop;
CREATE TABLE shop.pets (name TEXT, born TIMESTAMPTZ DEFAULT now());
CREATE TABLE shop.applied AS SELECT gen_random_uuid();
INSERT INTO shop.pets SELECT 'é' || n FROM generate_series(1, 500) n;
ALTER DATABASE postgres SET search_path = shop;`;
const COUNT_PETS = `import pg from 'pg';
let pool;
export const start = ({ db }) => void (pool = new pg.Pool({ connectionString: db.url }));
export const read = async () => (await pool.query("SELECT * FROM pets WHERE name LIKE 'é%'")).rowCount;`;

/** The test passes if each call of `read` returns `expected`. */
function project(service, app, expected, more = '') {
  const outer = scratchFolder();
  const folder = join(outer, 'project');
  mkdirSync(join(folder, 'store'), { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../node_modules'), join(folder, 'node_modules'));
  const write = (name, text) => writeFileSync(join(folder, name), text);
  write('.git', '');
  write('store/1.sql', TABLE);
  write('migration.mjs', MIGRATION);
  write(
    'run.mjs',
    "await (await import('./migration.mjs')).migrate(process.env.DATABASE_URL); process.exit();",
  );
  write('app.mjs', app);
  write(
    'umpire.mjs',
    `import assert from 'node:assert';
    import { checkStats } from 'umpire/checker';
    import { defineSystem, defineWorkload } from 'umpire/harness';
    import { postgres, redis } from 'umpire/services';
    import { migrate } from './migration.mjs';
    const system = defineSystem({ module: './app.mjs', uses: { db: ${service} }, ${more} });
    const read = async (node, op) => assert.equal(await node.invoke(op), ${JSON.stringify(expected)});
    export const workload = defineWorkload(system, {
      name: 'pets', pauseMs: 50, draw: () => ({ f: 'read' }), operations: { read }, check: checkStats,
    });`,
  );
  const argv = ['test', 'umpire.mjs', ...QUICK, '--out', 'results', '--world'];
  return {
    write,
    read: (name) => readFileSync(join(folder, name), 'utf8'),
    run: async (world, variables) => (await runUmpire(folder, [...argv, world], variables)).output,
    traceHash: () => new RunDirectory(join(folder, 'results/latest')).readResult().traceHash,
    migrations: () => readFileSync(join(outer, 'count')).length,
  };
}

test('a command runs again only after something that it has read has changed', async () => {
  const service = `postgres({ migrate: 'node run.mjs', schema: "INSERT INTO pets VALUES ('é')" })`;
  const { run, write, read, migrations } = project(service, COUNT_PETS, 501);
  expect(await run('process')).toContain('PASS');
  write('notes.txt', 'The migration does not read this file.');
  write('umpire.mjs', `${read('umpire.mjs')}\n// edited`);
  expect(await run('process')).toContain('PASS');
  expect(migrations()).toBe(1);

  write('store/1.sql', TABLE.replace('500', '400'));
  expect(await run('process')).toMatch(/VIOLATION.*401/s);
  expect(migrations()).toBe(2);

  write(
    'umpire.mjs',
    read('umpire.mjs').replace('uses:', "allowedAddresses: ['localhost:9'], uses:"),
  );
  await run('process');
  expect(migrations()).toBe(3);
}, 180_000);

test('with `migrateInputs`, only those files count, and the nodes get the files that it has generated', async () => {
  const service = `postgres({ migrate: 'node run.mjs && cp store/1.sql generated.sql', migrateInputs: ['store'] })`;
  const app = `import { readFileSync } from 'node:fs';
  export const read = () => readFileSync(new URL('generated.sql', import.meta.url), 'utf8');`;
  const { run, write, read, migrations } = project(service, app, TABLE);
  expect(await run('simulation')).toContain('PASS');
  write('run.mjs', `${read('run.mjs')}\n// edited`);
  expect(await run('simulation')).toContain('PASS');
  expect(migrations()).toBe(1);
  expect(JSON.parse(read('results/latest/result.json')).verdict).toBe('pass');
  expect(() => read('generated.sql')).toThrow('ENOENT');
  write('store/2.sql', '');
  expect(await run('simulation')).toContain('PASS');
  expect(migrations()).toBe(2);
  expect(await run('process')).toContain('PASS');
}, 180_000);

test('a simulation shares its clock with the migration, and repeats with an empty cache', async () => {
  const app = COUNT_PETS.replace('WHERE', "WHERE now() - born BETWEEN '0' AND '1 minute' AND");
  const { run, traceHash, migrations } = project("postgres({ migrate: 'node run.mjs' })", app, 500);
  expect(await run('simulation')).toContain('PASS');
  const first = traceHash();
  // Another variable makes the cache miss, as another machine does.
  expect(await run('simulation', { VIRTUAL_ENV: '/nonexistent' })).toContain('PASS');
  expect([migrations(), traceHash()]).toEqual([2, first]);
}, 180_000);

test('a command gets the variables of the nodes, and its result has the settings and the grants that pg_dumpall leaves out', async () => {
  const app = `${COUNT_PETS.split('export const read')[0]}
  export const read = async () => (await pool.query(\`SELECT concat_ws(' ', current_setting('work_mem'),
    current_setting('lock_timeout'), has_database_privilege('ann', 'postgres', 'CREATE'), count(*)) AS text FROM pets\`)).rows[0].text;`;
  const command = [
    'DATABASE_URL=$OWN_URL node run.mjs',
    'test $CACHE_PORT = 0',
    'psql -c "ALTER SYSTEM SET work_mem = 7168"',
  ].join(' && ');
  const service = `postgres({ migrate: '${command}' }), cache: redis()`;
  const environment = `environment: ({ db, cache }) => ({ OWN_URL: db.url, CACHE_PORT: String(cache.port) })`;
  const { run, write } = project(service, app, '7MB 9s t 500', environment);
  write(
    'store/1.sql',
    `${TABLE} ALTER ROLE ALL SET lock_timeout = 9000; CREATE ROLE ann; GRANT CREATE ON DATABASE postgres TO ann`,
  );
  expect(await run('simulation')).toContain('PASS');
}, 90_000);

test('a function gets the address of the server', async () => {
  const service = 'postgres({ migrate: ({ url }) => migrate(url) })';
  const { run, migrations } = project(service, COUNT_PETS, 500);
  expect(await run('simulation')).toContain('PASS');
  expect(migrations()).toBe(1);
}, 90_000);

test.for([
  ['fails', "['sh', '-c', 'echo no table $PGUSER >&2; exit 3']", /exit code 3.*no table postgres/s],
  ['creates nothing', "'true'", /It created nothing/],
])('a migration that %s ends the command', { timeout: 90_000 }, async ([, command, why]) => {
  const output = await project(`postgres({ migrate: ${command} })`, COUNT_PETS, 0).run(
    'simulation',
  );
  expect(output).toContain('`migrate` of postgres() failed');
  expect(output).toMatch(why);
});

test('a directive of Redis can be given several times', async () => {
  const app = `import Redis from 'ioredis';
  let redis;
  export const start = ({ db }) => void (redis = new Redis(db.url));
  export const read = async () => (await redis.acl('USERS')).join();`;
  const service = "redis({ settings: { user: ['ann on', 'bob on'] } })";
  expect(await project(service, app, 'ann,bob,default').run('simulation')).toContain('PASS');
}, 90_000);
