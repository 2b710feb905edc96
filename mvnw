#!/bin/sh
# Runs Maven in the version below, whatever the machine has: the one on the PATH if it is that version, else a copy
# under ~/.m2/wrapper, fetched once by its coordinates. It fetches with any Maven at hand, so that mirrors, proxies
# and credentials of the user's settings.xml apply; where there is none, it takes the copy from Maven's official image,
# if a Docker answers, or the distribution's (Debian, as root).
set -eu

version=3.8.7
image=maven:$version-eclipse-temurin-17 # .ci/images/build reads it, too
home="${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/apache-maven-$version"

is_pinned() {
    "$1" --version 2>/dev/null | grep -q "Apache Maven $version"
}

# Makes the build faster; see .mvn/SharedLinter.java. Maven would split a path with spaces, so then it does without.
project=$(cd "$(dirname "$0")" && pwd)
built=$project/.mvn/target
mkdir -p "$built"
if [ ! -e "$built/SharedLinter.class" ] || [ -n "$(find "$project/.mvn/SharedLinter.java" -newer "$built/SharedLinter.class")" ]; then
    "${JAVA_HOME:+$JAVA_HOME/bin/}javac" --release 17 -d "$built/$$" "$project/.mvn/SharedLinter.java"
    mv "$built/$$/SharedLinter.class" "$built" # another build may be reading it
    rmdir "$built/$$"
fi
case $built in
    *" "*) ;;
    *) export MAVEN_OPTS="-Xbootclasspath/a:$built ${MAVEN_OPTS:-}" ;;
esac

# Asking Maven for its version starts a JVM, so the answer is kept as long as the program is the same.
if on_path=$(command -v mvn); then
    program=$(ls -lL "$on_path")
    if [ "$program" = "$(cat "$built/maven-$version" 2>/dev/null)" ]; then
        exec mvn "$@"
    elif is_pinned mvn; then
        echo "$program" >"$built/maven-$version"
        exec mvn "$@"
    fi
fi
fetch() {
    echo "mvnw: fetching Maven $version" >&2
    (cd "$scratch" && mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack \
        -Dartifact="org.apache.maven:apache-maven:$version:zip:bin" -DoutputDirectory="$scratch") >&2
}

copy_from_image() {
    docker info >/dev/null 2>&1 || return 1
    echo "mvnw: taking Maven $version from the image $image" >&2
    if ! container=$(docker create "$image" true); then
        echo "mvnw: the image cannot be had" >&2
        return 1
    fi
    docker cp "$container:/usr/share/maven/." "$scratch/apache-maven-$version" >&2 || true
    docker rm "$container" >/dev/null
    [ -e "$scratch/apache-maven-$version/bin/mvn" ]
}

install_debians() {
    if ! command -v apt-get >/dev/null || [ "$(id -u)" != 0 ]; then
        echo "mvnw: no Maven on the PATH to fetch Maven $version with, nor a Docker to take it from; install any Maven 3.6 or later" >&2
        exit 1
    fi
    echo "mvnw: installing Debian's Maven" >&2
    apt-get update -qq >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq maven >&2
    command -v mvn >/dev/null || exit 1
}

if [ ! -x "$home/bin/mvn" ]; then
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    if command -v mvn >/dev/null; then
        fetch
    elif ! copy_from_image; then
        install_debians
        rm -rf "$scratch"
        exec "$0" "$@"
    fi
    chmod +x "$scratch/apache-maven-$version/bin/mvn"
    # All of it or nothing, for it may be fetched twice at a time, or given up in the middle.
    mkdir -p "${home%/*}"
    cp -R "$scratch/apache-maven-$version" "$home.$$"
    if [ -e "$home" ]; then
        rm -rf "$home.$$"
    else
        mv "$home.$$" "$home"
    fi
    rm -rf "$scratch"
fi
exec "$home/bin/mvn" "$@"
