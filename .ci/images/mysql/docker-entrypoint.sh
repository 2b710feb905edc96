#!/bin/sh
# Like the official image, the first start creates root for any host with MYSQL_ROOT_PASSWORD, the database MYSQL_DATABASE, and for
# that database the user MYSQL_USER with MYSQL_PASSWORD. Then it runs the scripts in /docker-entrypoint-initdb.d.
set -eu
case "${1:-}" in
-*) set -- mysqld "$@" ;;
mysqld) ;;
*) exec "$@" ;;
esac

quoted() {
    printf "'%s'" "$(printf '%s' "$1" | sed "s/\\\\/&&/g; s/'/''/g")"
}

if ! [ -d /var/lib/mysql/mysql ]; then
    : "${MYSQL_ROOT_PASSWORD:?must be set, because the database is new}"
    mysqld --initialize-insecure --user=mysql --datadir=/var/lib/mysql
    init=/var/lib/mysql-init.sql
    root=$(quoted "$MYSQL_ROOT_PASSWORD")
    {
        echo "SET sql_log_bin = 0;" # a replica has created the same accounts itself
        echo "CREATE USER 'root'@'${MYSQL_ROOT_HOST:-%}' IDENTIFIED BY $root;"
        echo "GRANT ALL ON *.* TO 'root'@'${MYSQL_ROOT_HOST:-%}' WITH GRANT OPTION;"
        if [ -n "${MYSQL_DATABASE:-}" ]; then
            echo "CREATE DATABASE IF NOT EXISTS \`$MYSQL_DATABASE\`;"
        fi
        if [ -n "${MYSQL_USER:-}" ]; then
            echo "CREATE USER $(quoted "$MYSQL_USER")@'%' IDENTIFIED BY $(quoted "${MYSQL_PASSWORD:-}");"
            if [ -n "${MYSQL_DATABASE:-}" ]; then
                echo "GRANT ALL ON \`$MYSQL_DATABASE\`.* TO $(quoted "$MYSQL_USER")@'%';"
            fi
        fi
        for script in /docker-entrypoint-initdb.d/*.sql; do
            if [ -f "$script" ]; then
                cat "$script"
            fi
        done
        echo "ALTER USER 'root'@'localhost' IDENTIFIED BY $root;"
    } >"$init"
    chown mysql "$init"
    set -- "$@" --init-file="$init"
fi
exec "$@" --user=mysql --datadir=/var/lib/mysql
