/** The accounts of a server of `mysql()`. */
import { quotedName, type Session } from './mysql-session.ts';

/** The name of the application's user, and of its database. */
export const APP = 'app';
/** A server refuses the writes of this user while it is read-only, as a managed database does those of its main user. */
const RIGHTS = `SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, REPLICATION SLAVE, REPLICATION CLIENT, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, CREATE USER, EVENT, TRIGGER`;
/** The end of a query that lists the accounts that a schema or a migration has made. */
export const OWN_ACCOUNTS = `mysql.user WHERE User NOT IN ('root', '${APP}', 'PUBLIC') AND User NOT LIKE 'mysql.%' AND User NOT LIKE 'mariadb.%'`;

/** The server runs this at its first start, before it accepts connections. MySQL wants each statement on one line. */
export const firstStatements = (password: string, hasAllRights: boolean): string =>
  `SET sql_log_bin = 0;
ALTER USER root@localhost IDENTIFIED BY '${password}';
DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
CREATE USER IF NOT EXISTS root@'%' IDENTIFIED BY '${password}', ${APP}@'%' IDENTIFIED BY '${password}';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
GRANT ${hasAllRights ? 'ALL' : RIGHTS} ON *.* TO ${APP}@'%' WITH GRANT OPTION;
CREATE DATABASE IF NOT EXISTS ${APP};
`;

/** A dump names the owners of its views and triggers, which fail at their use unless those accounts exist. */
export async function addDefiners(session: Session, script: string): Promise<void> {
  const named = script.match(/(?<=\bDEFINER=)`[^`]+`@`[^`]+`/g) ?? [];
  const known = await session.rows('SELECT User, Host FROM mysql.user');
  const existing = new Set(known.map((parts) => parts.map(quotedName).join('@')));
  for (const account of new Set(named).difference(existing))
    await session.results(`CREATE USER ${account} ACCOUNT LOCK; GRANT ALL ON *.* TO ${account}`);
}

/** Anybody on this host could log in as a user that the schema has made without a password. */
export async function sharePassword(session: Session, password: string): Promise<void> {
  const open = await session.rows(
    `SELECT User, Host FROM ${OWN_ACCOUNTS} AND authentication_string = '' AND plugin LIKE '%password' AND Host <> ''`,
  );
  for (const parts of open)
    await session.results(
      `ALTER USER ${parts.map(quotedName).join('@')} IDENTIFIED BY '${password}'`,
    );
}
