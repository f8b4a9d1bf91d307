/** `postgres({ schema })` with a real server, and with what its own pg_dump writes. */
import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { postgres } from '../../src/api/services.ts';
import { startLoneServices } from '../../src/systems/services/lone-services.ts';
import { runScript } from '../../src/systems/services/postgres-script.ts';

const SCHEMA = `CREATE TYPE state AS ENUM ('new');
  ALTER TYPE state ADD VALUE 'paid';
  CREATE TABLE orders (id INT PRIMARY KEY, next INT REFERENCES orders INITIALLY DEFERRED, note TEXT, state state DEFAULT 'paid');
  BEGIN;
  INSERT INTO orders VALUES (1, 2, E'it''s;\\n\\\\.');
  INSERT INTO orders VALUES (2, 1, 'größer');
  COMMIT;
  CREATE INDEX CONCURRENTLY ON orders (note);
  CREATE FUNCTION total() RETURNS BIGINT LANGUAGE sql BEGIN ATOMIC SELECT count(*) FROM orders; END;
  ALTER TABLE orders OWNER TO shop;
  CREATE DATABASE other`;
let used;
const server = (name) => used.get(name);
const output = async (program, name, ...args) =>
  (await promisify(execFile)(program, [...args, server(name).accessOf(1).directUrl])).stdout;

beforeAll(async () => {
  const uses = {
    first: postgres({ schema: SCHEMA }),
    second: postgres({ schema: 'CREATE DATABASE shop;\n\\connect shop' }),
  };
  used = (await startLoneServices(uses, { nodes: 1 })).services;
});
afterAll(() => used.stop());

test('a dump gives the same database on a server that lacks its tables and its roles', async () => {
  const dumpOf = async (name, ...flags) =>
    (await output('pg_dump', name, ...flags)).replace(/(?<=^\\(un)?restrict ).*/gm, 'key');
  expect(server('second').accessOf(1).url).toMatch(/\/shop$/);
  await runScript(server('second').direct, `\\connect shop\n${await dumpOf('first', '--clean')}`);
  expect(await dumpOf('second')).toBe(await dumpOf('first'));
  expect(await output('psql', 'second', '-Atc', 'SELECT total()')).toBe('2\n');
});

test.each([
  'SET statement_timeout = 0;\nSET setting_of_a_newer_server = 0;\nDROP TABLE public.none;',
  "SELECT pg_catalog.set_config('search_path', '', false);\r\nDROP TABLE public.none;",
  'SET transaction_timeout = 0;\nCREATE SCHEMA public;',
])('the dump %j loads without its header', async (dump) => {
  const script = `${dump}\nCREATE TABLE public.loaded (id INT);`;
  await runScript(server('first').direct, script);
  expect(await output('psql', 'first', '-Atc', 'DROP TABLE loaded')).toBe('DROP TABLE\n');
});

test.each([
  ['SET misspelt = 0', 'at line 1 with ERROR 42704'],
  ['SELECT 1;\n\nSELECT\n  missing;', 'at line 4 with ERROR 42703'],
  ['CREATE TEMP TABLE a (b INT);\nCOPY a FROM stdin;\n1\nx\n\\.\n', 'at line 4 with ERROR 22P02'],
  ['\\connect other\nSELECT * FROM orders', 'at line 2 with ERROR 42P01'],
  ['\\connect none', 'at line 1: database "none" does not exist'],
  ['\n\\i other.sql', 'at line 2: \\i other.sql is a command of psql'],
  ['DROP TABLE none', 'at line 1 with ERROR 42P01'],
  ['INSERT INTO orders VALUES (3, 9)', 'at line 1 with ERROR 23503'],
  ['\\set ON_ERROR_STOP off', '\\set ON_ERROR_STOP off is a command of psql'],
  ['\\c other - example.invalid', 'is a command of psql'],
  ['\\c other \\\\ SELECT 1', 'is a command of psql'],
  ['SELECT 1 \\gexec', '\\gexec is a command of psql'],
  ['\\restrict a\n\\c other', 'is not allowed after \\restrict'],
])('%j fails %s', async (script, text) => {
  await expect(runScript(server('first').direct, script)).rejects.toThrow(text);
});

const STATE = `SELECT string_agg(relname || ':' || relowner::regrole, ' ' ORDER BY relname) FROM pg_class WHERE relnamespace = 'public'::regnamespace`;

test.each([
  'CREATE TABLE a ();\nBEGIN; CREATE TABLE b (); ROLLBACK;\nCREATE TABLE c ();',
  'CREATE TABLE a ();\nROLLBACK;\nBEGIN; CREATE TABLE b ();',
  'BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; CREATE TABLE a (); SAVEPOINT s; CREATE TABLE b (); ROLLBACK TO s; COMMIT;',
  'SET LOCAL search_path = none;\nCREATE TABLE a ();',
  'CREATE TEMP TABLE a ();\n\\c\nCREATE TABLE a ();',
  'GRANT ALL ON SCHEMA public TO shop;\n\\connect - shop;\nCREATE TABLE a ();\n\\c "compared" postgres\nCREATE TABLE b ();',
])('%j leaves what psql leaves', async (script) => {
  const url = server('first')
    .accessOf(1)
    .directUrl.replace(/postgres$/, 'compared');
  const psql = (input, ...args) =>
    `${execFileSync('psql', ['-XAtq', '-v', 'ON_ERROR_STOP=1', url, ...args], { input, stdio: 'pipe', env: { ...process.env, PGPASSWORD: server('first').direct.password } })}`;
  const reset = `DROP DATABASE IF EXISTS compared WITH (FORCE); CREATE DATABASE compared;
    ALTER ROLE shop PASSWORD '${server('first').direct.password}';`;
  await runScript(server('first').direct, reset);
  psql(script);
  const wanted = psql(STATE);
  await runScript(
    server('first').direct,
    `${reset} ALTER ROLE shop PASSWORD 'unknown';\n\\c compared;\n${script}`,
  );
  expect([wanted, psql(STATE)]).toEqual([expect.stringContaining('a:'), wanted]);
});

test('a real server needs the password of its url, also if the schema sets another', async () => {
  const { host, port } = server('first').direct;
  await runScript(server('first').direct, "ALTER ROLE postgres PASSWORD 'known'");
  await expect(runScript({ host, port, password: 'known' }, '')).rejects.toThrow(
    'password authentication failed',
  );
  expect(await output('psql', 'first', '-Atc', 'SELECT 1')).toBe('1\n');
});
