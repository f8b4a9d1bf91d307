/** The shell scripts that install, start and open a server of MySQL or MariaDB. */
import { PRELOAD } from '../../harness/interfaces/group.ts';
import { packageAdvice } from '../../harness/support/install-advice.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { COPY_DATA } from './description.ts';
import { APP } from './mysql-accounts.ts';

const PACKAGES = {
  apt: 'mariadb-server',
  dnf: 'mariadb-server',
  brew: 'mariadb',
  conda: 'mysql-server mysql-client',
};

/** Where servers lie that are not in the PATH: Debian, Red Hat, Homebrew, Oracle's packages and conda. */
const USUAL_FOLDERS = [
  '/usr/sbin:/usr/libexec:/usr/local/bin:/opt/homebrew/bin:/home/linuxbrew/.linuxbrew/bin:/usr/local/mysql/bin',
  '$HOME/miniforge3/bin:$HOME/miniconda3/bin:$HOME/micromamba/bin',
].join(':');

/** Sets `server` to the first server in the PATH, and `flavor` to the name of its client. */
const FIND = `set -e
folders=$PATH:${USUAL_FOLDERS}:
until folder=\${folders%%:*} && { server=$folder/mariadbd; [ -x "$server" ] || { server=$folder/mysqld; [ -x "$server" ]; }; }; do
  folders=\${folders#*:}
  [ -z "$folders" ] || continue
  echo 'error: neither MySQL nor MariaDB is installed. Give mysql() an image, or ${packageAdvice('MariaDB', PACKAGES)}' >&2
  exit 1
done
PATH=$folder:$PATH
case $server in *mariadbd) flavor=mariadb ;; *) flavor=mysql ;; esac`;

/** A thread of MySQL stays busy at its start, so that the simulated time stands still. */
export const VERSION_SCRIPT = `${FIND}
"$server" --version
[ $flavor = mariadb ] || { echo 'error: only MariaDB can be simulated, and the first server in the PATH is MySQL' >&2; exit 1; }`;

/** A MariaDB server that finds this file in its data keeps a binary log. */
export const BINLOG_INDEX = 'binlog.index';
export const FIRST_STATEMENTS = 'first.sql';

/** The log is then flushed at each commit, as MySQL's is. Without that, a power loss would lose commits that a stock server keeps. */
const WITH_BINLOG = `[ ! -e "$data/${BINLOG_INDEX}" ] || set -- --log-bin=binlog --sync-binlog=1 --log-bin-trust-function-creators=1 "$@"`;

/**
 * At each start MySQL renames the index of its binary log, and does not flush that name. A file system does so within seconds, but the
 * disk of a run only with a later name. Without this table, a power loss at any later time could hide the log, and with it commits.
 */
const FLUSH_NAMES = `SET sql_log_bin = 0;
DROP TABLE IF EXISTS mysql.umpire_flush;
CREATE TABLE mysql.umpire_flush (n INT PRIMARY KEY) TABLESPACE = innodb_file_per_table;
DROP TABLE mysql.umpire_flush;`;

/** The flags of the settings that cannot change after the installation. */
const fixedOf = (flags: readonly string[]): string =>
  flags
    .filter((flag) => /^--(lower.case.table.names|innodb.page.size)=/.test(flag))
    .map(shellWord)
    .join(' ');

/** A server removes the temporary files that it finds at its start, so each has a folder of its own. */
export const installScript = (flags: readonly string[]): string => `${FIND}
home=\${UMPIRE_FOLDER:-$PWD}
data=$home/data/main
mkdir -p "$home/tmp" "$home/data"
if [ ! -e "$data" ]; then
  install() {
    if [ $flavor = mysql ]; then "$server" --no-defaults --initialize-insecure --auto-generate-certs=OFF "$@"
    else mariadb-install-db --no-defaults --skip-test-db --skip-name-resolve --cross-bootstrap --auth-root-authentication-method=normal "$@"
    fi
  }
  said=$(install --datadir="$data" --tmpdir="$home/tmp" ${fixedOf(flags)} 2>&1) || { echo "$said" >&2; exit 1; }
  rm -f "$data/auto.cnf"
fi`;

/**
 * Its arguments are flags of the server, and override those that it adds. MySQL would offer TLS, which most of its clients prefer, and
 * which would hide their statements. A thread of InnoDB may wait in a busy loop for another that allocates memory.
 */
export const startScript = (flags: readonly string[]): string => `${installScript(flags)}
[ -e "$data/${APP}" ] || set -- --init-file="$home/${FIRST_STATEMENTS}" "$@"
if [ $flavor = mysql ]; then
  echo '${FLUSH_NAMES}' >"$home/later.sql"
  set -- --init-file="$home/later.sql" --mysqlx=OFF --relay-log-recovery --log-replica-updates=OFF "$@"
  [ -n "$UMPIRE_TLS" ] || set -- --tls-version= --auto-generate-certs=OFF "$@"
else
  [ -z "$UMPIRE_REPLICAS" ] || : >>"$data/${BINLOG_INDEX}"
  ${WITH_BINLOG}
  [ ! -e "$data/master.info" ] || set -- --read-only "$@"
fi
set -- --no-defaults --datadir="$data" --tmpdir="$home/tmp" --socket= --pid-file=server.pid --relay-log=relay --skip-name-resolve "$@"
[ -z "$${PRELOAD}" ] || UMPIRE_BUSY_WAITS=1 LD_PRELOAD=$${PRELOAD} exec "$server" "$@"
exec "$server" "$@"`;

export const openScript = (
  database: string | undefined,
  flags: readonly string[] = [],
): string => `# Opens the kept data with the client mariadb or mysql, which gets the arguments of this script.
${FIND}
stop() { kill -9 $pid; wait; }
${COPY_DATA}
data=$copy/data/main
serve() {
  if [ $flavor = mysql ]; then set -- --mysqlx=OFF --skip-replica-start --skip-log-bin; else set -- --skip-slave-start; ${WITH_BINLOG}; fi
  exec "$server" --no-defaults --user="$(id -un)" --datadir="$data" --tmpdir="$copy" --socket="$copy/socket" --skip-networking --skip-grant-tables ${fixedOf(flags)} "$@"
}
command -v $flavor >/dev/null || { echo "The client $flavor is not installed." >&2; exit 1; }
serve >"$copy/log" 2>&1 &
pid=$!
until $flavor --no-defaults -S "$copy/socket" -e 'DO 0' 2>/dev/null; do
  kill -0 $pid 2>/dev/null || { cat "$copy/log" >&2; exit 1; }
  sleep 0.1
done
$flavor --no-defaults -S "$copy/socket" ${database === undefined ? '' : `-D ${shellWord(database)} `}"$@"`;
