/** `mysql()` on a real MariaDB: its schema, its dump, its queries, and the reader of its protocol with two real clients. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { settled } from '../../src/base/task.ts';
import { QueryError } from '../../src/harness/interfaces/invariant.ts';
import { promised } from '../../src/harness/support/promised.ts';
import { readerOf } from '../../src/systems/services/description.ts';
import { startLoneServices } from '../../src/systems/services/lone-services.ts';
import { mysql } from '../../src/systems/services/mysql.ts';
import { followMysqlRows } from '../../src/systems/services/mysql-changes.ts';
import { mysqlMigrator } from '../../src/systems/services/mysql-dump.ts';
import { mysqlProtocol } from '../../src/systems/services/mysql-protocol.ts';
import { GREATEST_KEY_SQL, mysqlQueries } from '../../src/systems/services/mysql-queries.ts';
import { runScript } from '../../src/systems/services/mysql-script.ts';
import { askValue, inSession } from '../../src/systems/services/mysql-session.ts';
import { runStack } from '../support/stacks/run.ts';

const run = promisify(execFile);
const SCHEMA = `-- A comment; with a semicolon
CREATE TABLE pets (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20), photo BLOB, weight FLOAT, born DATETIME,
  old VARCHAR(5) CHARACTER SET latin1, shout VARCHAR(20) AS (UPPER(name)));
INSERT INTO pets (id, name, photo, weight, born, old) VALUES (7, 'it\\'s; 🐈', X'00ff', 1.2345678, '2020-01-02 03:04:05', 'é');
CREATE TABLE notes (n INT);
CREATE VIEW z_names AS SELECT name FROM pets;
CREATE DEFINER=\`owner\`@\`%\` VIEW a_names AS SELECT * FROM z_names;
CREATE USER reader; GRANT SELECT ON app.* TO reader;
DELIMITER //
CREATE TRIGGER noted AFTER DELETE ON pets FOR EACH ROW BEGIN INSERT INTO notes VALUES (OLD.id); END//
CREATE PROCEDURE listed() BEGIN SELECT 1; SELECT 2; END//`;
let services;
let at;
const select = mysqlQueries(() => 'app');
const write = (sql: string) => askValue(at, `USE app; ${sql}`);

beforeAll(async () => {
  ({ services } = await startLoneServices({ db: mysql({ schema: SCHEMA }) }));
  at = services.get('db').direct;
}, 120_000);
afterAll(() => services.stop());

/** A proxy that reads the connections to the server. */
async function tap() {
  vi.stubEnv('CI', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  const seen = { texts: [], writes: [], locks: [], port: 0 };
  const proxy = createServer((client) => {
    const server = connect(at.port, at.host);
    const read = readerOf(mysqlProtocol);
    for (const [from, to] of [
      [client, server],
      [server, client],
    ]) {
      from.on('error', () => to.destroy()).pipe(to);
      from.prependListener('data', (chunk: Buffer) => {
        for (const byte of chunk) {
          const {
            texts,
            write: acknowledged,
            holdsLocks,
          } = read(Uint8Array.of(byte), from === client);
          seen.texts.push(
            ...texts.map(({ text, detail }) => [text, detail ?? []].flat().join(' ')),
          );
          if (acknowledged !== false) seen.writes.push(acknowledged?.kind);
          if (texts.length > 0 && from === server) seen.locks.push(holdsLocks);
        }
      });
    }
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  seen.port = proxy.address().port;
  return seen;
}

test.for([false, true])(
  'the statements of mysql2 are read, with compress: %s',
  async (compress) => {
    const seen = await tap();
    const client = await createConnection({
      ...at,
      port: seen.port,
      user: 'app',
      database: 'app',
      compress,
    });
    await client.execute(
      'SELECT id, name, photo, born, NULL FROM pets WHERE id = ? AND ? IS NULL',
      [7, null],
    );
    await client.query('BEGIN');
    await client.execute('INSERT INTO notes VALUES (?)', ['-3']);
    await expect(client.query('INSERT INTO pets (id) VALUES (7)')).rejects.toThrow('Duplicate');
    await client.query('COMMIT');
    await client.ping();
    await client.query('BEGIN');
    await client.query('DELETE FROM notes');
    await client.query('ROLLBACK');
    await client.query('DELETE FROM notes WHERE n = 99');
    await client.query('DELETE FROM notes');
    await client.end();
    expect(seen.texts.slice(0, 8)).toEqual([
      'SELECT id, name, photo, born, NULL FROM pets WHERE id = ? AND ? IS NULL $1=7 $2=NULL',
      "ROWS 1 rows=(7, it's; 🐈, 0x00ff, 2020-01-02 03:04:05, NULL)",
      ...['BEGIN', 'OK 0', 'INSERT INTO notes VALUES (?) $1=-3', 'OK 1'],
      ...['INSERT INTO pets (id) VALUES (7)', "ERROR 1062: Duplicate entry '7' for key 'PRIMARY'"],
    ]);
    expect(seen.writes).toEqual([
      'INSERT INTO notes VALUES (?)',
      'DELETE FROM notes WHERE n = ? (no change)',
      'DELETE FROM notes',
    ]);
    expect(seen.locks.map(Number).join('')).toBe('0111011000');
  },
);

test("the statements of MariaDB's client are read, and a user of the schema has the run's password", async () => {
  const seen = await tap();
  const login = [
    '--no-defaults',
    '--default-character-set=utf8mb4',
    '--compress',
    '-h',
    at.host,
    '-P',
    `${seen.port}`,
  ];
  const sql = "CALL listed(); SELECT * FROM a_names; SELECT GET_LOCK('a', 0)";
  await run('mariadb', [...login, '-uapp', `-p${at.password}`, 'app', '-e', sql]);
  expect(seen.texts.slice(-6, -2)).toEqual([
    'CALL listed()',
    'OK 0',
    'SELECT * FROM a_names',
    "ROWS 1 rows=(it's; 🐈)",
  ]);
  expect(seen.locks.slice(-2)).toEqual([false, true]);
  expect(await askValue({ ...at, user: 'reader' }, 'SELECT id FROM app.pets')).toBe('7');
  await expect(askValue({ ...at, user: 'reader', password: '' }, 'DO 0')).rejects.toThrow('denied');
  await expect(askValue({ ...at, password: '' }, 'DO 0')).rejects.toThrow('denied');
});

test('an error of a schema has its line', async () => {
  const script = "# first\nSELECT ';\n';\n/* ; */ SELECT nothing";
  await expect(inSession(at, (session) => runScript(session, script))).rejects.toThrow(
    /^at line 4: Unknown column/,
  );
});

test('a query cannot write, and finds the greatest key', async () => {
  await expect(select(at, 'DELETE FROM pets')).rejects.toThrow(QueryError);
  expect((await select(at, GREATEST_KEY_SQL)).rows).toEqual([['7']]);
});

test('changed rows are listed, also equal rows without a key', async () => {
  const list = await promised(followMysqlRows((sql) => settled(select(at, sql))));
  await write("UPDATE pets SET old = 'ü'; INSERT INTO notes VALUES (1), (1)");
  expect(await promised(list(new Set()))).toMatchObject([
    { table: 'notes', before: undefined, after: { n: 1 } },
    { table: 'notes', before: undefined, after: { n: 1 } },
    { table: 'pets', key: '[7]', before: { old: 'é' }, after: { old: 'ü', photo: '00FF' } },
  ]);
  await write('DELETE FROM notes LIMIT 1');
  expect(await promised(list(new Set()))).toMatchObject([{ before: { n: 1 }, after: undefined }]);
});

test('a dump restores rows, views, programs and accounts', async () => {
  const rows = 'SELECT *, weight + 0e0 FROM pets, a_names';
  const before = await select(at, rows);
  const dump = await mysqlMigrator.dump(at);
  await write('DROP DATABASE app; DROP USER reader');
  await mysqlMigrator.load(at, dump);
  expect(await select(at, rows)).toEqual(before);
  expect(await askValue({ ...at, user: 'reader' }, 'SELECT id FROM app.pets')).toBe('7');
  expect(await write('CALL listed(); DELETE FROM pets; SELECT MAX(n) FROM notes')).toBe('7');
});

test('after a migration, `atomic` finds a lost update in the simulation, and open.sh shows the data', async () => {
  const file = join(import.meta.dirname, '../support/stacks/ledger/umpire.mjs');
  const options = '--world simulation --nodes 1 --shrink-budget 0';
  const { output, folder } = await runStack(file, options, { BUG: '1' });
  expect(output).toMatch(/VIOLATION .*accounts/);
  const script = join(folder, 'store/latest/services/db/open.sh');
  const { stdout } = await run('sh', [script, '-N', '-e', 'SELECT MIN(at) FROM ledger']);
  expect(stdout).toMatch(/^2026-01-01 /);
});
