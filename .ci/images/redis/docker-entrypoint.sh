#!/bin/sh
# Like the official images of Redis and Valkey, passes options or a configuration file to the server.
set -eu
case "${1:-}" in
"" | -* | *.conf) set -- "$SERVER" "$@" ;;
esac
if [ "${1:-}" = "$SERVER" ]; then
    set -- "$@" --protected-mode no
fi
exec "$@"
