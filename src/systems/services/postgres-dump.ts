/** Dumps all databases and roles of a real PostgreSQL server as a script for `runScript`. */
import type { Login } from './description.ts';
import { Session, textOf } from './postgres-session.ts';

/** In Base64, so much fits into the part of a row that a session reads. */
const PIECE_BYTES = 3000;

/**
 * The server runs the tools itself, so they have its version, also in an image. pg_dumpall leaves out the settings of the database
 * `postgres`.
 */
const DUMP = `exec 2>dump.log
export PGUSER=postgres PGPASSWORD="$UMPIRE_PASSWORD"
pg_dumpall -E UTF8 -f dump.sql &&
  pg_dump --schema-only --create -f own.sql &&
  sed -nE '/^ALTER (ROLE .* IN )?DATABASE postgres SET /p' own.sql >>dump.sql`;
const OWN_ADDRESS =
  "SELECT format('export PGHOST=%s PGPORT=%s', host(inet_server_addr()), inet_server_port())";

/** The password of the temporary server and the key of `\restrict` are random, and no result of a migration. */
function withoutRandomParts(dump: string): string {
  return dump
    .replace(/^(ALTER ROLE postgres WITH .*) PASSWORD '.*?'/m, '$1')
    .replace(/^\\(un)?restrict \w+\n/gm, '');
}

export async function dumpOf(at: Login): Promise<string> {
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
    return withoutRandomParts(Buffer.concat(pieces).toString());
  } finally {
    session.close();
  }
}
