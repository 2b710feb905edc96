#!/bin/sh
# Like the official image, the first start creates the user POSTGRES_USER with POSTGRES_PASSWORD, and the database POSTGRES_DB.
# POSTGRES_INITDB_ARGS has more options for initdb.
# Then it runs the scripts in /docker-entrypoint-initdb.d, before the server accepts connections by TCP.
set -eu
case "${1:-}" in
-*) set -- postgres "$@" ;;
postgres) ;;
*) exec "$@" ;;
esac
# The official images have their data in these directories.
if [ "$PG_MAJOR" -ge 18 ]; then
    export PGDATA="${PGDATA:-/var/lib/postgresql/$PG_MAJOR/docker}"
else
    export PGDATA="${PGDATA:-/var/lib/postgresql/data}"
fi
if [ "$(id -u)" = 0 ]; then
    install -d -o postgres -g postgres -m 700 "$PGDATA"
    exec setpriv --reuid=postgres --regid=postgres --init-groups "$0" "$@"
fi

if ! [ -s "$PGDATA/PG_VERSION" ]; then
    user=${POSTGRES_USER:-postgres}
    password=$(mktemp)
    printf '%s\n' "${POSTGRES_PASSWORD:?must be set, because the database is new}" >"$password"
    # shellcheck disable=SC2086 # one word for each option
    initdb --username="$user" --pwfile="$password" --auth-local=trust ${POSTGRES_INITDB_ARGS-} >/dev/null
    rm "$password"
    echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
    echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
    database=${POSTGRES_DB:-$user}
    if [ "$database" != postgres ]; then
        echo "CREATE DATABASE \"$database\"" | postgres --single -j postgres >/dev/null
    fi
    pg_ctl --wait --silent --options="-c listen_addresses=''" start >/dev/null
    for script in /docker-entrypoint-initdb.d/*.sql; do
        if [ -f "$script" ]; then
            psql --quiet --set=ON_ERROR_STOP=1 --username="$user" --dbname="$database" --file="$script"
        fi
    done
    pg_ctl --wait --silent --mode=fast stop
fi
exec "$@"
