/** Dumps all databases and roles of a real PostgreSQL server as a script for `runScript`. */
import type { Login } from './description.ts';
import type { Migrator } from './migration-run.ts';
import { runScript } from './postgres-script.ts';
import { Session, textOf } from './postgres-session.ts';

/** In Base64, so much fits into the part of a row that a session reads. */
const PIECE_BYTES = 3000;

/**
 * The server runs the tools itself, so they have its version, also in an image. pg_dumpall leaves out the properties of the databases
 * that every server has.
 */
const DUMP = `exec 2>dump.log
export PGUSER=postgres PGPASSWORD="$UMPIRE_PASSWORD"
pg_dumpall -E UTF8 -f dump.sql || exit
for name in template1 postgres; do
  pg_dump -E UTF8 --schema-only --create -Fc -f own.dump $name &&
    pg_restore --create --list -f own.list own.dump &&
    sed -nE '/^[0-9]+; [0-9]+ [0-9]+ (DATABASE PROPERTIES -|(ACL|COMMENT|SECURITY LABEL) - DATABASE) /p' own.list >properties.list &&
    pg_restore --create --use-list properties.list -f own.sql own.dump &&
    sed -E "/^CREATE DATABASE $name /d" own.sql >>dump.sql || exit
done`;
/** These return the statements for what no dump has: the results of ALTER ROLE ALL SET and of ALTER SYSTEM. */
const UNDUMPED = [
  `SELECT format('INSERT INTO pg_catalog.pg_db_role_setting VALUES (0, 0, %L);', setconfig)
    FROM pg_db_role_setting WHERE setdatabase = 0 AND setrole = 0`,
  `SELECT format('DO $$ DECLARE id oid := lo_from_bytea(0, %L); BEGIN PERFORM lo_export(id, %L), lo_unlink(id), pg_reload_conf(); END $$;',
      pg_read_binary_file(name), name)
    FROM (VALUES ('postgresql.auto.conf')) file (name) WHERE pg_read_file(name) ~ '(?n)^[^#]'`,
];
const HAS_EFFECT = /^CREATE (?!ROLE postgres;)/m;
const OWN_ADDRESS =
  "SELECT format('export PGHOST=%s PGPORT=%s', host(inet_server_addr()), inet_server_port())";

/** The password of the temporary server and the key of `\restrict` are random, and no result of a migration. */
function withoutRandomParts(dump: string): string {
  return dump
    .replace(/^(ALTER ROLE postgres WITH .*) PASSWORD '.*?'/m, '$1')
    .replace(/^\\(un)?restrict \w+\n/gm, '');
}

async function dumpOf(at: Login): Promise<string | undefined> {
  const session = new Session(at);
  const ask = async (sql: string): Promise<string> => {
    const error = await session.query(sql);
    if (error !== undefined) throw new Error(`Its result could not be dumped: ${textOf(error)}`);
    return session.value;
  };
  try {
    await session.open('postgres');
    await ask('SET statement_timeout = 0');
    const script = `${await ask(OWN_ADDRESS)}\n${DUMP}`;
    if (await session.query(`COPY (SELECT WHERE false) TO PROGRAM $$${script}$$`))
      throw new Error(
        `Its result could not be dumped: ${await ask("SELECT pg_read_file('dump.log')")}`,
      );
    const size = Number(await ask("SELECT size FROM pg_stat_file('dump.sql')"));
    const pieces: Buffer[] = [];
    for (let offset = 0; offset < size; offset += PIECE_BYTES) {
      const bytes = `pg_read_binary_file('dump.sql', ${offset}, ${PIECE_BYTES})`;
      pieces.push(Buffer.from(await ask(`SELECT encode(${bytes}, 'base64')`), 'base64'));
    }
    for (const sql of UNDUMPED)
      pieces.push(Buffer.from(`${await ask(`SELECT coalesce((${sql}), '')`)}\n`));
    const dump = withoutRandomParts(Buffer.concat(pieces).toString());
    return HAS_EFFECT.test(dump) ? dump : undefined;
  } finally {
    session.close();
  }
}

export const postgresMigrator: Migrator = {
  caller: 'postgres()',
  variablesOf: ({ host, port, password }) => ({
    PGHOST: host,
    PGPORT: `${port}`,
    PGUSER: 'postgres',
    PGPASSWORD: password,
    PGDATABASE: 'postgres',
  }),
  dump: dumpOf,
  load: runScript,
};
