# Starts PostgreSQL with the variables of its official image.
set -e
for folder in /usr/lib/postgresql/*/bin; do PATH=$folder:$PATH; done
if [ ! -e "$PGDATA" ]; then
  initdb --no-sync --auth=scram-sha-256 --locale=C --username="$POSTGRES_USER" --pwfile="$POSTGRES_PASSWORD_FILE"
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  pg_ctl -o "-h '' -k /tmp -F" -w start
  PGPASSWORD=$(cat "$POSTGRES_PASSWORD_FILE") psql -h /tmp -U "$POSTGRES_USER" postgres \
    -c "CREATE DATABASE $POSTGRES_DB" -c "\\connect $POSTGRES_DB" -c 'CREATE TABLE orders (id INT); CREATE TABLE invoices (id INT)'
  pg_ctl -w stop
fi
exec postgres -h '*' -k /tmp -N 40
