#!/bin/sh
# Runs the Maven on the PATH, if it is 3.10 or later. Otherwise downloads Maven to ~/.m2/wrapper, once, and runs that.
# The download comes from Apache's archive, or from the Maven repository that MVNW_REPOURL names.
set -eu

if mvn=$(command -v mvn); then
    # The name of a jar usually tells the version. That saves the start of a JVM.
    for core in "$(dirname "$(readlink -f "$mvn")")"/../lib/maven-core-3.[1-9][0-9].*.jar; do
        [ ! -f "$core" ] || exec mvn "$@"
    done
    case $(mvn --batch-mode --version 2>/dev/null) in
        *'Apache Maven '[12].* | *'Apache Maven 3.'[0-9].*) ;;
        *) exec mvn "$@" ;;
    esac
fi

wrapper=$(dirname "$0")/.mvn/wrapper
# shellcheck source=.mvn/wrapper/maven.properties
. "$wrapper/maven.properties"
home="${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/apache-maven-$version"
if [ ! -x "$home/bin/mvn" ]; then
    # shellcheck disable=SC2086 # one word for each option
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" ${MAVEN_OPTS-} "$wrapper/DownloadMaven.java" "$version" "$sha256" "$home"
fi
exec "$home/bin/mvn" "$@"
