# Starts MariaDB with the variables of its official image.
set -e
if [ ! -e /var/lib/mysql/mysql ]; then
  mariadb-install-db --no-defaults --datadir=/var/lib/mysql --user=root --skip-test-db --cross-bootstrap >/dev/null
  {
    echo "CREATE USER root IDENTIFIED BY '$MARIADB_ROOT_PASSWORD', $MYSQL_USER IDENTIFIED BY '$MYSQL_PASSWORD';"
    echo "CREATE DATABASE $MYSQL_DATABASE;"
    echo "USE $MYSQL_DATABASE;"
    echo "GRANT ALL ON *.* TO root;"
    echo "GRANT ALL ON $MYSQL_DATABASE.* TO $MYSQL_USER;"
    cat /app/schema.sql
  } >/tmp/first.sql
  set -- --init-file=/tmp/first.sql
fi
exec mariadbd --no-defaults --datadir=/var/lib/mysql --user=root --socket= --skip-name-resolve --max-connections=30 "$@"
